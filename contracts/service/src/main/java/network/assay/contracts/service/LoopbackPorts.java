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
 * Ports of the loopback interface for servers that are told theirs: a database, a chain, the roles
 * of a development network.
 *
 * <p>Between choosing a port and listening there pass seconds, and a system that is started again
 * must find its port free. So a port is this process's until it ends: no other process of this user
 * that asks here gets it. They are below those that systems give to outgoing connections (32,768
 * and up on Linux, 49,152 elsewhere), one of which could take it in between.
 */
public final class LoopbackPorts {
  private static final int FIRST = 20_000;
  private static final int END = 32_000;
  private static final int TRIES = 200;

  /** Byte n of one file is locked for port n; never closed, since that would free them all. */
  private static @Nullable FileChannel reserved;

  private LoopbackPorts() {}

  /**
   * A port on which nobody listens, kept for this process.
   *
   * @throws ConfigProblem if none is found: something took them all
   */
  public static int reserve() {
    return reserveRange(1);
  }

  /** The first of {@code count} consecutive ports, all reserved as by {@link #reserve}. */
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
      return true; // Without a file that all see, what is free now must do.
    }
  }
}
