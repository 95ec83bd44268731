package network.assay.agent.runtime.container.rental;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import network.assay.agent.execute.container.Sandbox;

/**
 * Starts a server that talks on its standard input and output.
 *
 * <p>A renter's programs can keep those open after the server has ended. The streams of {@link
 * Process} would then buffer without a limit, and closing them would not wake their reader.
 */
final class PipedServer {
  private static final Duration STOP_GRACE = Duration.ofSeconds(2);

  private PipedServer() {}

  static Sandbox.Connection start(List<String> command) throws IOException {
    try (LargePipe input = new LargePipe();
        LargePipe output = new LargePipe()) {
      Process server =
          new ProcessBuilder(command)
              .redirectInput(input.readEnd().toFile())
              .redirectOutput(output.writeEnd().toFile())
              .redirectError(ProcessBuilder.Redirect.DISCARD)
              .start();
      try {
        return connect(server, input, output);
      } catch (IOException e) {
        server.destroy();
        throw e;
      }
    }
  }

  private static Sandbox.Connection connect(Process server, LargePipe input, LargePipe output)
      throws IOException {
    FileChannel from = FileChannel.open(output.readEnd(), StandardOpenOption.READ);
    try {
      FileChannel to = FileChannel.open(input.writeEnd(), StandardOpenOption.WRITE);
      return new Sandbox.Connection(
          Channels.newInputStream(from),
          Channels.newOutputStream(to),
          () -> stop(server, from, to));
    } catch (IOException e) {
      from.close();
      throw e;
    }
  }

  private static void stop(Process server, FileChannel from, FileChannel to) {
    try (from;
        to) {
      server.destroy();
      // A renter can make its server ignore that, and the host's process would then stay for ever.
      CompletableFuture.delayedExecutor(STOP_GRACE.toMillis(), TimeUnit.MILLISECONDS)
          .execute(server::destroyForcibly);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
