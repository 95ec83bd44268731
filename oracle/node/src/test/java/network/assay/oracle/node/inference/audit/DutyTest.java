package network.assay.oracle.node.inference.audit;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.inference.AuditSampling;
import network.assay.contracts.protocol.inference.InferenceRequest;
import network.assay.contracts.protocol.inference.InferenceWindow;
import network.assay.contracts.protocol.inference.Windows;
import network.assay.oracle.node.inference.AuditCommittee;
import network.assay.oracle.node.inference.FakeAuditor;
import network.assay.oracle.node.inference.TestDevice;
import network.assay.oracle.node.inference.market.Claim;
import org.junit.jupiter.api.Test;

class DutyTest {
  private static final List<Bytes32> SEEDS =
      IntStream.range(0, 9).mapToObj(n -> Keccak.hashUtf8("seed " + n)).toList();

  private final TestDevice device = new TestDevice(1_000_000, 1);

  /** The turns of all certifiers that have a duty in a window of these responses. */
  private static List<Integer> turns(BigInteger reserve, List<Claim> claims) {
    AuditSampling sampling =
        new AuditSampling(SEEDS.stream().map(AuditSampling::seedHash).toList(), reserve, false);
    InferenceWindow window =
        Windows.of(
            Address.ZERO,
            Bytes32.ZERO,
            1,
            Bytes32.ZERO,
            claims.stream().map(Claim::response).toList());
    List<Duty> duties =
        SEEDS.stream()
            .flatMap(seed -> Duty.of(window, claims, sampling, seed, _ -> false).stream())
            .toList();
    assertThat(duties).allMatch(duty -> duty.proof().holds());
    return duties.stream().map(Duty::turn).toList();
  }

  @Test
  void certifiersThatAllAuditAResponseSendOneAfterTheOther() {
    assertThat(turns(BigInteger.ZERO, List.of(device.serve(FakeAuditor.HONEST).claim())))
        .containsExactlyInAnyOrder(0, 1, 2, 3, 4, 5, 6, 7, 8);
  }

  @Test
  void aRequestedAuditFallsToTheFirstTurns() {
    Claim requested = device.serve(FakeAuditor.HONEST, InferenceRequest.AUDIT, new byte[1]).claim();
    assertThat(turns(AuditCommittee.FULL_RESERVE, List.of(requested))).contains(0, 1, 2, 3, 4);
  }

  @Test
  void theOnlyAuditorOfAResponseDoesNotWait() {
    List<Claim> claims =
        Stream.generate(() -> device.serve(FakeAuditor.HONEST).claim()).limit(600).toList();
    assertThat(turns(AuditCommittee.FULL_RESERVE, claims)).hasSizeLessThan(60).containsOnly(0);
  }
}
