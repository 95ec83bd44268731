package network.assay.oracle.node.inference.audit;

import static network.assay.oracle.node.inference.AuditCommittee.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import network.assay.contracts.wire.Accepted;
import network.assay.contracts.wire.JobQuery;
import network.assay.contracts.wire.OracleIngressGrpc;
import network.assay.contracts.wire.StatusQuery;
import network.assay.oracle.node.inference.AuditCommittee;
import network.assay.oracle.node.inference.TestDevice;
import network.assay.oracle.node.testing.TestChain;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class IdleOracleTest {
  @Test
  void pollsLeaveItIdleWhileAWindowWakesItAndIsLookedUpOnTime(@TempDir Path folder) {
    try (AuditCommittee committee = new AuditCommittee(folder)) {
      committee.start(List.of(0), 0, Optional.empty());
      TestChain chain = committee.nodes.chain();
      var _ = committee.ingress(0).listModels(Accepted.getDefaultInstance());
      var _ =
          OracleIngressGrpc.newBlockingStub(committee.channel(0))
              .getStatus(StatusQuery.getDefaultInstance());
      // An agent repeats this until its job is final, if the oracle has missed that job.
      var _ =
          OracleIngressGrpc.newBlockingStub(committee.channel(0))
              .getUnopened(JobQuery.getDefaultInstance());
      committee.passBlocks();
      assertThat(chain.wakes).hasValue(0);
      assertThat(chain.looksAtS).isEmpty();

      TestDevice device = committee.device(1_000_000, 500_000);
      var _ = committee.certify(0, TestDevice.propose(device.serve("An answer.")));
      assertThat(chain.wakes).hasValue(1);
      await("the time of the window's next step").until(() -> !chain.looksAtS.isEmpty());
    }
  }
}
