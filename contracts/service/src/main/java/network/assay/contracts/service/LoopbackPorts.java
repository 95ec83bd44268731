package network.assay.contracts.service;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Reserves loopback ports for servers that must be given a port in advance, such as a database, a
 * chain node or the roles of a devnet.
 *
 * <p>Seconds pass between choosing a port and binding it, and a restarted server needs its port
 * again. So a file lock reserves the port against this user's other Assay processes until this
 * process exits. The ports are below the ephemeral range (from 32,768 on Linux, 49,152 elsewhere),
 * so that no outgoing connection takes one.
 */
public final class LoopbackPorts {
  private static final int FIRST = 20_000;
  private static final int END = 32_000;
  private static final int TRIES = 200;

  /** The lock file, in which byte n reserves port n. Closing it would release all ports. */
  private static @Nullable FileChannel reserved;

  private LoopbackPorts() {}

  /**
   * Reserves a free port for the lifetime of this process.
   *
   * @throws ConfigProblem if no free port is found
   */
  public static int reserve() {
    return reserveRange(1);
  }

  /** Reserves {@code count} consecutive ports like {@link #reserve}, and returns the first. */
  public static int reserveRange(int count) {
    for (int i = 0; i < TRIES; i++) {
      int port = ThreadLocalRandom.current().nextInt(FIRST, END);
      if (IntStream.range(port, port + count).allMatch(each -> isOurs(each) && isFree(each))) {
        return port;
      }
    }
    throw new ConfigProblem(
        "No free loopback port between %d and %d was found in %d attempts. Free a port in that range."
            .formatted(FIRST, END, TRIES));
  }

  public static boolean isFree(int port) {
    try (ServerSocket _ = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      return true;
    } catch (IOException taken) {
      return false;
    }
  }

  private static synchronized boolean isOurs(int port) {
    try {
      FileChannel file = reserved;
      if (file == null) {
        String name = "assay-ports-" + System.getProperty("user.name") + ".lock";
        Path path = Path.of(System.getProperty("java.io.tmpdir"), name);
        file = FileChannel.open(path, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        reserved = file;
      }
      return file.tryLock(port, 1, false) != null;
    } catch (OverlappingFileLockException already) {
      return false;
    } catch (IOException e) {
      return true; // Without a lock file, rely only on the check that the port is free.
    }
  }
}
