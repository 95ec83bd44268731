package network.assay.coordinator.client.rental.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** One command in a machine, run with the consumer's own ssh. */
public final class Login {
  private static final long TIMEOUT_S = 45;
  private static final int OUTPUT_BYTES_MAX = 64 << 10;

  private Login() {}

  /** What ssh and the script have printed until their end, or until the timeout. */
  public static String run(Path sshConfig, String host, String script) throws IOException {
    Process ssh =
        new ProcessBuilder("ssh", "-F", sshConfig.toString(), "-n", "-oBatchMode=yes", host, script)
            .redirectErrorStream(true)
            .start();
    CompletableFuture.delayedExecutor(TIMEOUT_S, TimeUnit.SECONDS).execute(() -> end(ssh));
    try (InputStream in = ssh.getInputStream()) {
      return new String(in.readNBytes(OUTPUT_BYTES_MAX), UTF_8);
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
