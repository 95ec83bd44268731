package network.assay.testchain.devnet;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NetworkStartTest {
  @TempDir Path folder;

  private final StringWriter printed = new StringWriter();
  private Instant now = Instant.EPOCH;

  @ParameterizedTest
  @ValueSource(strings = {"serve.log", "vllm/vllm.log"})
  void waitsForHoursWhileALogGrows(String log) throws IOException {
    Process process = start("exec cat");
    try {
      DevnetState state = await(process, () -> workForAnHour(process, folder.resolve(log)));

      assertThat(state.pid()).isEqualTo(process.pid());
    } finally {
      process.destroy();
    }
  }

  @Test
  void stopsASilentNetwork() throws IOException {
    Process process = start("exec cat");

    assertThatThrownBy(() -> await(process, this::passAnHour))
        .hasMessageContaining("20 minutes without progress");
    assertThat(process.onExit()).succeedsWithin(Duration.ofMinutes(1));
  }

  @Test
  void namesWhyTheNetworkEnded() throws IOException {
    Process process = start("printf '[ 1.0 s] Started.\\nThe disk is full.\\n\\tat a.B\\n'");

    assertThatThrownBy(() -> await(process, () -> now))
        .hasMessageStartingWith("The network failed to start. The disk is full. See");
    assertThat(printed.toString().lines()).containsExactly("[ 1.0 s] Started.");
  }

  private Process start(String script) throws IOException {
    return new ProcessBuilder("sh", "-c", script)
        .redirectOutput(folder.resolve(NetworkStart.LOG).toFile())
        .start();
  }

  private DevnetState await(Process process, InstantSource clock) throws IOException {
    return new NetworkStart(folder, new PrintWriter(printed), clock).await(process);
  }

  private Instant passAnHour() {
    now = now.plus(Duration.ofHours(1));
    return now;
  }

  /** Logs one line, and becomes ready in the third hour. */
  private Instant workForAnHour(Process process, Path log) {
    try {
      Files.createDirectories(log.getParent());
      Files.writeString(log, "[ 1.0 s] Working.\n", CREATE, APPEND);
      if (Files.readAllLines(log).size() == 3) {
        new DevnetState(process.pid(), 0, 0, "", "", "", "", "").write(folder);
      }
      return passAnHour();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
