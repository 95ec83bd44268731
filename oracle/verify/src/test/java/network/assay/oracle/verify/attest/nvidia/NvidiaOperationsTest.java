package network.assay.oracle.verify.attest.nvidia;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.function.BooleanSupplier;
import network.assay.oracle.verify.attest.bench.NvidiaOperations;
import network.assay.oracle.verify.fixture.vectors.Vectors;
import org.junit.jupiter.api.Test;

/** The operation for benchmarks accepts a real report. */
class NvidiaOperationsTest {
  @Test
  void aReportWithARememberedChain() {
    Vectors found = Vectors.assume();
    byte[] raw = found.bytes("nvidia/NVIDIA+nvtrust/samples__hopperAttestationReport.txt");
    byte[] chain = found.bytes("nvidia/NVIDIA+nvtrust/samples__hopperCertChain.txt");
    BooleanSupplier once = NvidiaOperations.warm(raw, chain);
    assertThat(once.getAsBoolean()).as("with a new chain").isTrue();
    assertThat(once.getAsBoolean()).as("with the cached chain").isTrue();
  }
}
