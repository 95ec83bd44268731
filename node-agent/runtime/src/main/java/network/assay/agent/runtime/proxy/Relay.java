package network.assay.agent.runtime.proxy;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.ServerSocketChannel;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Takes connections in and joins them to others, so many at a time and so many bytes in all. One
 * side of each is hostile, or both.
 */
final class Relay implements AutoCloseable {
  private static final int CHUNK_BYTES = 32 * 1024;
  private static final Duration CLOSING = Duration.ofSeconds(5);

  private final Semaphore connections;
  private final AtomicLong bytesLeft;
  private final Set<Closeable> open = ConcurrentHashMap.newKeySet();
  private final List<Thread> listeners = new CopyOnWriteArrayList<>();
  private volatile String trouble = "";

  /** What is done with a client that was let in. */
  interface Service {
    void serve(Socket client)
        throws IOException, EgressFilter.RefusedException, InterruptedException;
  }

  Relay(int connectionsMax, long bytesMax) {
    this.connections = new Semaphore(connectionsMax);
    this.bytesLeft = new AtomicLong(bytesMax);
  }

  /** Why it works no longer; empty where it does. */
  String trouble() {
    return bytesLeft.get() > 0 ? trouble : "its traffic was used up";
  }

  /** Serves whoever comes, until this is closed. */
  void listen(ServerSocketChannel listener, Service service) {
    open.add(listener);
    listeners.add(Thread.ofVirtual().name("relay-listener").start(() -> accept(listener, service)));
  }

  private void accept(ServerSocketChannel listener, Service service) {
    try {
      while (true) {
        Socket client = listener.accept().socket();
        open.add(client);
        // Whoever comes after it waits in the kernel's queue.
        connections.acquire();
        Thread _ = Thread.ofVirtual().name("relay").start(() -> serve(client, service));
      }
    } catch (ClosedChannelException e) {
      // The run is over.
    } catch (IOException e) {
      trouble = "its connections ended: " + e.getMessage();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void serve(Socket client, Service service) {
    try {
      service.serve(client);
    } catch (IOException | EgressFilter.RefusedException e) {
      // The client hears of it by its connection; of refusals the door keeps the names.
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      drop(client);
      connections.release();
    }
  }

  /**
   * Both ways, until both have ended.
   *
   * @param in what the client says, for some of it may have been read ahead
   */
  void join(Socket client, InputStream in, Socket server) throws IOException, InterruptedException {
    open.add(server);
    try {
      Thread up = Thread.ofVirtual().name("relay-up").start(() -> pump(in, client, server));
      pump(server.getInputStream(), server, client);
      up.join();
    } finally {
      drop(server);
    }
  }

  private void pump(InputStream in, Socket from, Socket to) {
    byte[] chunk = new byte[CHUNK_BYTES];
    try {
      OutputStream out = to.getOutputStream();
      for (int read = in.read(chunk); read >= 0; read = in.read(chunk)) {
        if (bytesLeft.addAndGet(-read) < 0) {
          throw new IOException("The traffic limit is reached.");
        }
        out.write(chunk, 0, read);
      }
      to.shutdownOutput();
    } catch (IOException e) {
      // One side is gone: the other hears of it.
      drop(from);
      drop(to);
    }
  }

  private void drop(Closeable one) {
    open.remove(one);
    try {
      one.close();
    } catch (IOException e) {
      // It is gone.
    }
  }

  /** Ends all connections; then the ports are free again. */
  @Override
  public void close() {
    // What was let in meanwhile is dropped by the second look, or ends with the container.
    for (int look = 0; look < 2; look++) {
      open.forEach(this::drop);
    }
    try {
      for (Thread listener : listeners) {
        // The system's socket is closed by whoever waits in it, a moment later.
        boolean _ = listener.join(CLOSING);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
