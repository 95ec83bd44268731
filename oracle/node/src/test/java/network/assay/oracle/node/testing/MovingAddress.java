package network.assay.oracle.node.testing;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * One port of loopback that leads to one of several processes: what an operator's balancer does, or
 * an address that moves from machine to machine.
 */
public final class MovingAddress implements AutoCloseable {
  private final ServerSocket door;
  private final Set<Socket> open = ConcurrentHashMap.newKeySet();
  private final Duration delay;
  private volatile int target;

  public MovingAddress(int target) throws IOException {
    this(target, Duration.ZERO);
  }

  /** Each connection first waits, as on a busy machine. */
  public MovingAddress(int target, Duration delay) throws IOException {
    this.delay = delay;
    this.target = target;
    this.door = new ServerSocket(0, 64, InetAddress.getLoopbackAddress());
    Thread.ofVirtual().start(this::accept);
  }

  public int port() {
    return door.getLocalPort();
  }

  /** Leads to another process from now on; connections to the old one are cut. */
  public void move(int port) throws IOException {
    target = port;
    for (Socket socket : open) {
      socket.close();
    }
  }

  private void accept() {
    while (!door.isClosed()) {
      try {
        Socket from = door.accept();
        Thread.ofVirtual().start(() -> join(from));
      } catch (IOException closed) {
        // the loop looks whether it was the door itself
      }
    }
  }

  private void join(Socket from) {
    try (from;
        Socket to = new Socket(InetAddress.getLoopbackAddress(), target)) {
      open.add(from);
      open.add(to);
      Thread.sleep(delay);
      Thread back = Thread.ofVirtual().start(() -> pipe(to, from));
      pipe(from, to);
      back.join();
    } catch (IOException refused) {
      // whoever asked meets a closed connection, as at a machine that is away
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      open.remove(from);
    }
  }

  /** Ends both directions when one ends. */
  private void pipe(Socket from, Socket to) {
    try (from;
        to) {
      from.getInputStream().transferTo(to.getOutputStream());
    } catch (IOException cut) {
      // either side has gone
    } finally {
      open.remove(from);
      open.remove(to);
    }
  }

  @Override
  public void close() throws IOException {
    door.close();
    move(0);
  }
}
