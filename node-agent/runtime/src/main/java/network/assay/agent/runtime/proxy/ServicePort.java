package network.assay.agent.runtime.proxy;

import java.io.FilterInputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.concurrent.TimeUnit;
import network.assay.agent.execute.container.Sandbox;
import network.assay.contracts.protocol.service.internal.RateBudget;

/** The port of a rental that the coordinator serves. Nothing listens for it on the host. */
public final class ServicePort implements AutoCloseable {
  private static final int CONNECT_TIMEOUT_MS = 5_000;

  private final NetNamespace inside;
  private final int port;
  private final RateBudget received;
  private final RateBudget sent;
  private boolean closed;

  /**
   * Holds on to the network of a container.
   *
   * @param bytesPerS of all connections together, in each direction
   */
  public ServicePort(long pid, int port, long bytesPerS) throws IOException {
    this.inside = NetNamespace.of(pid);
    this.port = port;
    this.received = new RateBudget(bytesPerS, System.nanoTime());
    this.sent = new RateBudget(bytesPerS, System.nanoTime());
  }

  public Sandbox.Connection connect() throws IOException, InterruptedException {
    Socket socket = socket();
    try {
      socket.setTcpNoDelay(true);
      socket.connect(
          new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), port), CONNECT_TIMEOUT_MS);
      return new Sandbox.Connection(
          paced(socket.getInputStream()), paced(socket.getOutputStream()), () -> drop(socket));
    } catch (IOException e) {
      socket.close();
      throw e;
    }
  }

  /** After {@link #close}, the descriptor's number could belong to another container's network. */
  private synchronized Socket socket() throws IOException, InterruptedException {
    if (closed) {
      throw new IOException("The container has ended.");
    }
    return inside.client().socket();
  }

  private InputStream paced(InputStream fromServer) {
    return new FilterInputStream(fromServer) {
      @Override
      public int read(byte[] buffer, int from, int length) throws IOException {
        int read = in.read(buffer, from, length);
        pause(sent, Math.max(0, read));
        return read;
      }
    };
  }

  private OutputStream paced(OutputStream toServer) {
    return new FilterOutputStream(toServer) {
      @Override
      public void write(byte[] buffer, int from, int length) throws IOException {
        pause(received, length);
        out.write(buffer, from, length);
      }
    };
  }

  private static void pause(RateBudget budget, int bytes) throws IOException {
    try {
      TimeUnit.NANOSECONDS.sleep(budget.reserveNs(bytes, System.nanoTime()));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("Interrupted.", e);
    }
  }

  private static void drop(Socket socket) {
    try {
      socket.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public synchronized void close() {
    if (!closed) {
      closed = true;
      inside.close();
    }
  }
}
