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
 * Accepts connections and relays their data, with limits on concurrent connections and total bytes.
 * Both ends of a connection are untrusted.
 */
final class Relay implements AutoCloseable {
  private static final int CHUNK_BYTES = 32 * 1024;
  private static final Duration CLOSING = Duration.ofSeconds(5);

  private final Semaphore connections;
  private final AtomicLong bytesLeft;
  private final Set<Closeable> open = ConcurrentHashMap.newKeySet();
  private final List<Thread> listeners = new CopyOnWriteArrayList<>();
  private volatile String lastError = "";

  interface Service {
    void serve(Socket client)
        throws IOException, EgressFilter.RefusedException, InterruptedException;
  }

  Relay(int connectionsMax, long bytesMax) {
    this.connections = new Semaphore(connectionsMax);
    this.bytesLeft = new AtomicLong(bytesMax);
  }

  /** Returns why the relay has stopped working, or an empty string if it works. */
  String lastError() {
    return bytesLeft.get() > 0 ? lastError : "its traffic was used up";
  }

  /** Accepts and serves connections in the background until the relay is closed. */
  void listen(ServerSocketChannel listener, Service service) {
    open.add(listener);
    listeners.add(Thread.ofVirtual().name("relay-listener").start(() -> accept(listener, service)));
  }

  private void accept(ServerSocketChannel listener, Service service) {
    try {
      while (true) {
        Socket client = listener.accept().socket();
        open.add(client);
        // At the limit, further clients wait in the kernel's accept queue.
        connections.acquire();
        Thread _ = Thread.ofVirtual().name("relay").start(() -> serve(client, service));
      }
    } catch (ClosedChannelException e) {
      // The listener was closed because the run has ended.
    } catch (IOException e) {
      lastError = "its connections ended: " + e.getMessage();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void serve(Socket client, Service service) {
    try {
      service.serve(client);
    } catch (IOException | EgressFilter.RefusedException e) {
      // Just close the client's connection. EgressFilter records refused destinations.
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      drop(client);
      connections.release();
    }
  }

  /**
   * Copies data in both directions until both have ended.
   *
   * @param in the client's input stream, which may hold data that was read ahead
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
      // One side has failed, so close both.
      drop(from);
      drop(to);
    }
  }

  private void drop(Closeable one) {
    open.remove(one);
    try {
      one.close();
    } catch (IOException e) {
      // Ignore the failure: the socket is being discarded anyway.
    }
  }

  /** Closes all connections and listeners, and waits until the ports are free. */
  @Override
  public void close() {
    // Close the connections twice, to catch those accepted during the first pass. Any later
    // connection ends with the container.
    for (int pass = 0; pass < 2; pass++) {
      open.forEach(this::drop);
    }
    try {
      for (Thread listener : listeners) {
        // The OS socket is released only when the thread blocked in accept returns.
        boolean _ = listener.join(CLOSING);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
