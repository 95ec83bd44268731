package network.assay.agent.engines.vllm;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;

/** Installs and starts vLLM for the CPU, unless {@code ASSAY_VLLM_URL} names a running one. */
@Tag("integration")
@Tag("deep")
class RealVllmTest extends VllmCases {
  private static final int UNSUPPORTED_MACHINE = 77;

  private Process process;

  @Override
  Optional<URI> real() throws IOException {
    String running = System.getenv("ASSAY_VLLM_URL");
    if (running != null) {
      return Optional.of(URI.create(running));
    }
    int port;
    try (ServerSocket free = new ServerSocket(0, 0, InetAddress.getLoopbackAddress())) {
      port = free.getLocalPort();
    }
    Path log = Path.of("target/vllm.log");
    process =
        new ProcessBuilder("./vllm-cpu.sh", Recording.MODEL, Integer.toString(port))
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    await("vLLM")
        .atMost(Duration.ofMinutes(30))
        .pollInterval(Duration.ofSeconds(1))
        .until(() ->
            !process.isAlive()
                || new String(Files.readAllBytes(log), UTF_8).contains("startup complete"));
    assumeTrue(
        process.isAlive() || process.exitValue() != UNSUPPORTED_MACHINE,
        "vLLM needs Linux on x86-64, and micromamba");
    assertThat(process.isAlive()).as("vLLM runs; see %s", log.toAbsolutePath()).isTrue();
    return Optional.of(URI.create("http://127.0.0.1:" + port));
  }

  @AfterAll
  void stop() {
    if (process != null) {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly();
    }
  }
}
