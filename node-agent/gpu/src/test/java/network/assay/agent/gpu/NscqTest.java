package network.assay.agent.gpu;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import network.assay.agent.execute.DeviceReports;
import network.assay.agent.execute.PortException;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Reads a compiled stand-in, whose callbacks take their structs by value as NVIDIA's do. */
@Tag("integration")
class NscqTest {
  private static final Bytes32 NONCE = Keccak.hashUtf8("nonce");
  private static final String SOURCE = "src/test/resources/network/assay/agent/gpu/nscq.c";

  @TempDir Path folder;

  private Nscq library(int switches, int modeOfThird, int code) throws InterruptedException {
    String file = folder.resolve("nscq.so").toString();
    String script =
        "cc -shared -fPIC -DSWITCHES=%d -DMODE=%d -DCODE=%d -o $0 $1"
            .formatted(switches, modeOfThird, code);
    try {
      Process compiler = new ProcessBuilder("sh", "-c", script, file, SOURCE).inheritIO().start();
      int exitCode = compiler.waitFor();
      assumeTrue(exitCode != 127, "SKIPPED: install the package gcc");
      assertThat(exitCode).isZero();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return new Nscq(file);
  }

  @Test
  void everySwitchAnswersTheNonceWithItsWholeReport() throws Exception {
    List<DeviceReports.Report> reports = library(4, 3, 0).reports(NONCE);

    assertThat(reports).map(each -> (int) each.report()[0]).containsExactly(0, 1, 2, 3);
    assertThat(reports)
        .allSatisfy(each -> {
          assertThat(each.report()).hasSize(0x2000).endsWith(NONCE.toArray());
          assertThat(each.chain()).asString().isEqualTo("chain");
        });
  }

  @ParameterizedTest
  @CsvSource({
    "4, 1, 0, Switch 2 is not locked",
    "4, -1, 0, its mode is -1",
    "0, 3, 0, no switch is visible",
    "4, 3, -7, code -7 for /SWX-0/config/attestation_report"
  })
  void aFailureIsNamed(int switches, int mode, int code, String message) throws Exception {
    Nscq nscq = library(switches, mode, code);

    assertThatThrownBy(() -> nscq.reports(NONCE))
        .isInstanceOf(PortException.class)
        .hasMessageContaining(message);
  }

  @Test
  void aMissingLibraryIsNamed() {
    assertThatThrownBy(() -> new Nscq("libnone.so").reports(NONCE))
        .hasMessageContaining("libnone.so");
  }
}
