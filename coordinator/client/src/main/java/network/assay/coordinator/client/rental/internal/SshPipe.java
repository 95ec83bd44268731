package network.assay.coordinator.client.rental.internal;

import java.io.IOException;
import java.net.Proxy;
import java.net.ProxySelector;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import network.assay.contracts.support.PrintableText;

/** ssh's ProxyCommand: joins standard input and output to a rental, through the coordinator. */
public final class SshPipe {
  static final int CHUNK_BYTES = 256 * 1024;
  static final int CONNECT_TIMEOUT_MS = 20_000;
  static final String BROKEN = "The connection to the coordinator broke.";

  private static final int NOT_RUNNING = 409;
  private static final int OTHER_REPLICA = 421;
  private static final int TOO_MANY = 503;
  private static final int TRIES_MAX = 40;

  private final SshTarget target;

  /** Earlier coordinators and some proxies accept only a WebSocket, which costs more CPU time. */
  private boolean needsWebSocket;

  private SshPipe(SshTarget target) {
    this.target = target;
    this.needsWebSocket = !ProxySelector.getDefault().select(target.uri()).contains(Proxy.NO_PROXY);
  }

  /** Takes the path of a rental's file. */
  public static void main(String[] arguments) throws IOException {
    Path file = Path.of(arguments[0]);
    String problem =
        Files.exists(file)
            ? new SshPipe(SshTarget.read(file)).run()
            : "There is no such rental. See assay rent list.";
    if (!problem.isEmpty()) {
      System.err.println("assay: " + PrintableText.of(problem, " "));
    }
    // A thread may still be reading standard input.
    Runtime.getRuntime().halt(problem.isEmpty() ? 0 : 1);
  }

  /** Connects again until the load balancer picks the replica to which the machine reports. */
  private String run() {
    for (int tries = 1; ; tries++) {
      try {
        return relay();
      } catch (UpgradeRefusedException e) {
        if (e.status() != OTHER_REPLICA || tries == TRIES_MAX) {
          return explain(e.status());
        }
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10L * tries));
      } catch (IOException _) {
        return "The coordinator at " + target.coordinator() + " is not reachable.";
      }
    }
  }

  /** A failed upgrade has read nothing from ssh, so a WebSocket can still take its place. */
  private String relay() throws IOException {
    if (!needsWebSocket) {
      try {
        return StreamPipe.run(target);
      } catch (IOException e) {
        if (e instanceof UpgradeRefusedException refused
            && Set.of(NOT_RUNNING, OTHER_REPLICA).contains(refused.status())) {
          throw e;
        }
        needsWebSocket = true;
      }
    }
    return WebSocketPipe.run(target);
  }

  private static String explain(int status) {
    return switch (status) {
      case NOT_RUNNING ->
          "The machine is not reachable, or the rental has ended. See assay rent list.";
      case OTHER_REPLICA ->
          "The machine is not connected to a coordinator at this address. Try again.";
      case TOO_MANY -> "The relay has too many connections. A rental may have 12.";
      default -> "The coordinator answered with HTTP " + status + ".";
    };
  }
}
