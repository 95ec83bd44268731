package network.assay.agent.gpu.matrix;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * No driver gets Java's signals. Java's own check tells; the crash itself is a matter of chance.
 */
@Tag("integration")
class SignalChainingTest {
  private static final Path JDK = Path.of(System.getProperty("java.home"));

  @TempDir Path folder = Path.of("unset");

  /** Looks for cards as an agent does at its start. */
  static final class Agent {
    private Agent() {}

    public static void main(String[] none) throws InterruptedException {
      System.out.println("devices: " + !OpenCl.devices().isEmpty());
      System.out.println(
          "repeated: "
              + (OpenCl.devices().size()
                  - OpenCl.devices().stream()
                      .map(device -> device.id().address())
                      .distinct()
                      .count()));
      System.out.println(Engines.whyNoOpenClCard());
      Thread.sleep(300); // -Xcheck:jni looks at the handlers a hundred times a second
    }
  }

  @BeforeEach
  void aDriverIsThere() {
    assumeTrue(
        Files.isDirectory(Path.of("/etc/OpenCL/vendors")),
        "no OpenCL device: install pocl-opencl-icd for the processor");
  }

  private String started(String preloaded) throws IOException, InterruptedException {
    Path said = folder.resolve("said");
    ProcessBuilder java =
        new ProcessBuilder(
            JDK.resolve("bin/java").toString(),
            "-Xcheck:jni",
            "--enable-native-access=ALL-UNNAMED",
            "-cp",
            System.getProperty("java.class.path"),
            Agent.class.getName());
    java.environment().put("LD_PRELOAD", preloaded);
    java.environment().put("POCL_DEVICES", "pthread basic");
    Process process = java.redirectErrorStream(true).redirectOutput(said.toFile()).start();
    try {
      assertThat(process.waitFor(2, TimeUnit.MINUTES)).isTrue();
      assertThat(process.exitValue()).as(Files.readString(said, UTF_8)).isZero();
      return Files.readString(said, UTF_8);
    } finally {
      process.destroyForcibly();
    }
  }

  @Test
  void withoutChainingNoDriverIsLoadedAndTheAgentSaysWhy() throws Exception {
    assertThat(started(""))
        .doesNotContain("handler modified")
        .contains("devices: false", "LD_PRELOAD");
  }

  @Test
  void aPlatformWithTwoDevicesListsEachOnce() throws Exception {
    assertThat(started(JDK.resolve("lib/libjsig.so").toString())).contains("repeated: 0");
  }

  @Test
  void withItTheDriverIsUsedAndJavaKeepsItsSignals() throws Exception {
    assertThat(started(JDK.resolve("lib/libjsig.so").toString()))
        .doesNotContain("SIGSEGV handler modified")
        .contains("devices: true");
  }
}
