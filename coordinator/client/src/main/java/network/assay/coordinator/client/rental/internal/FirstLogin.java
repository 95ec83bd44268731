package network.assay.coordinator.client.rental.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * One login with the consumer's own ssh, which shows the size of a machine.
 *
 * @param output what ssh printed, for an error message
 */
record FirstLogin(Optional<MachineSize> size, String output) {
  private static final long TIMEOUT_S = 45;
  private static final int OUTPUT_BYTES_MAX = 64 << 10;
  private static final int SHOWN_CHARS_MAX = 200;

  static FirstLogin to(RentalFile rental, Path sshConfig) throws IOException {
    Process ssh =
        new ProcessBuilder(
                "ssh",
                "-F",
                sshConfig.toString(),
                "-n",
                "-oBatchMode=yes",
                rental.name(),
                MachineSize.SCRIPT)
            .redirectErrorStream(true)
            .start();
    CompletableFuture.delayedExecutor(TIMEOUT_S, TimeUnit.SECONDS).execute(() -> end(ssh));
    try (InputStream in = ssh.getInputStream()) {
      String text = new String(in.readNBytes(OUTPUT_BYTES_MAX), UTF_8);
      String shown = text.replaceAll("[\\p{Cc}\\s]+", " ").strip();
      return new FirstLogin(
          MachineSize.parse(text), shown.substring(0, Math.min(shown.length(), SHOWN_CHARS_MAX)));
    } finally {
      end(ssh);
    }
  }

  private static void end(Process ssh) {
    if (ssh.isAlive()) {
      ssh.descendants().forEach(ProcessHandle::destroy);
      ssh.toHandle().destroy();
    }
  }
}
