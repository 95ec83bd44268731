package network.assay.contracts.protocol.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import java.util.List;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.JobSpec;
import network.assay.contracts.protocol.ModelNames;
import network.assay.contracts.protocol.Workload;
import network.assay.contracts.protocol.cluster.internal.ClusterTerms;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PurchaseTest {
  private static final Bytes32 ORDER = Bytes32.fromHex("0x" + "12".repeat(32));

  @ParameterizedTest
  @CsvSource({
    "SUBMITTED, '', 0, STARTING",
    "ASSIGNED, '', 0, STARTING",
    "CHECKPOINTED, '', 5, RUNNING",
    "COMMITTED, '', 0, CHECKING",
    "REPORTED, OK, 5, FINISHED",
    "FINAL, PARTIAL, 5, FINISHED",
    "DISPUTED, OK, 5, DISPUTED",
    "FINAL, FRAUD, 0, REFUNDED",
    "EXPIRED, '', 0, REFUNDED",
    "REFUNDED, '', 0, REFUNDED",
    "REFUNDED, '', 5, ENDED",
    "UNPLACED, '', 0, UNPLACED"
  })
  void onlyAnOrderThatCostNothingIsRefunded(
      String state, String verdict, BigInteger paid, PurchaseState expected) {
    assertThat(PurchaseState.of(state, verdict, paid)).isEqualTo(expected);
  }

  @Test
  void aJobRunsItsModelOrElseItsWorkload() {
    Bytes32 model = ModelNames.find("e5-small-v2").orElseThrow();
    JobSpec embeddings = new JobSpec(1, "embeddings", model, "fp32", ORDER, 100, 100_000);
    assertThat(PurchaseLabel.of(ORDER, embeddings.toBytes()))
        .isEqualTo(new PurchaseLabel("0x12121212", PurchaseLabel.Kind.JOB, "e5-small-v2"));
    assertThat(PurchaseLabel.of(ORDER, JobSpec.of(Workload.MATRIX, ORDER, 100, 100_000)).runs())
        .isEqualTo("matrix");
  }

  @Test
  void aClusterWithAMalformedAuthorityStillHasAName() {
    assertThat(new ClusterTerms(0, 2, "=A=", "AAAA", List.of()).clusterName())
        .matches("cluster-[0-9a-f]{8}");
  }
}
