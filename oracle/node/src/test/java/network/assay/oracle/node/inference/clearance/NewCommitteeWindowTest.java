package network.assay.oracle.node.inference.clearance;

import static network.assay.oracle.node.inference.AuditCommittee.CERTIFIERS;
import static network.assay.oracle.node.inference.FakeAuditor.HONEST;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import network.assay.contracts.protocol.Bytes32;
import network.assay.oracle.node.inference.AnvilCommittee;
import network.assay.oracle.node.inference.market.Opening;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class NewCommitteeWindowTest {
  @Test
  void aWindowIsCertifiedAndPaidAlthoughNoOldMemberEverAnswers(@TempDir Path folder)
      throws Exception {
    AnvilCommittee committee = AnvilCommittee.replacingALostOne(folder);
    try {
      List<Opening> served = List.of(committee.openSession().serve(HONEST));
      Bytes32 window = committee.commit(CERTIFIERS, served);
      committee.openSamples(window, served);

      assertThat(committee.awaitPay(window)).isPositive();
    } finally {
      committee.close();
    }
  }
}
