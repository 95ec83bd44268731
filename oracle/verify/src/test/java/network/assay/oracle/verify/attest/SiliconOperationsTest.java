package network.assay.oracle.verify.attest;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import network.assay.oracle.verify.attest.bench.SiliconOperations;
import network.assay.oracle.verify.fixture.vectors.Vectors;
import org.junit.jupiter.api.Test;

/** The operations for benchmarks give their expected results. */
class SiliconOperationsTest {
  @Test
  void snp() {
    Vectors vectors = vectors();
    String folder = "snp/confidential-containers+trustee/";
    allSucceed(
        SiliconOperations.snp(
            vectors.bytes(folder + "report_v3_Genoa_227a641db25e.bin"),
            vectors.bytes(folder + "SEV-VCEK_SEV-Genoa_for_227a641db25e.der"),
            Instant.parse("2025-06-01T00:00:00Z")));
  }

  @Test
  void nitro() {
    Vectors vectors = vectors();
    Vectors.Row row =
        vectors.rows("nitro").stream()
            .filter(r -> r.expected().equals("valid"))
            .findFirst()
            .orElseThrow();
    allSucceed(SiliconOperations.nitro(vectors.bytes(row.file()), row.middle().orElseThrow()));
  }

  private static void allSucceed(List<SiliconOperations.Operation> operations) {
    assertThat(operations)
        .isNotEmpty()
        .allSatisfy(
            operation -> assertThat(operation.once().getAsBoolean()).as(operation.name()).isTrue());
  }

  private static Vectors vectors() {
    return Vectors.assume();
  }
}
