package network.assay.testchain.acceptance.rentals;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/** Passes each connection on a loopback port to a random one of the ports that answer. */
final class LoadBalancer implements AutoCloseable {
  private final ServerSocket listener;
  private final List<Integer> targets;

  LoadBalancer(int port, List<Integer> targets) throws IOException {
    this.listener = new ServerSocket(port, 50, InetAddress.getLoopbackAddress());
    this.targets = targets;
    Thread.startVirtualThread(this::accept);
  }

  private void accept() {
    try {
      while (true) {
        Socket client = listener.accept();
        Thread.startVirtualThread(() -> pass(client));
      }
    } catch (IOException _) {
      // The listener is closed.
    }
  }

  private void pass(Socket client) {
    try (client;
        Socket server = connect()) {
      client.setTcpNoDelay(true);
      server.setTcpNoDelay(true);
      Thread.startVirtualThread(() -> copy(client, server));
      copy(server, client);
    } catch (IOException _) {
      // The client sees a closed connection.
    }
  }

  private Socket connect() throws IOException {
    int first = ThreadLocalRandom.current().nextInt(targets.size());
    try {
      return new Socket(InetAddress.getLoopbackAddress(), targets.get(first));
    } catch (IOException _) {
      return new Socket(
          InetAddress.getLoopbackAddress(), targets.get((first + 1) % targets.size()));
    }
  }

  private static void copy(Socket from, Socket to) {
    try (to) {
      from.getInputStream().transferTo(to.getOutputStream());
    } catch (IOException _) {
      // One side has closed.
    }
  }

  @Override
  public void close() throws IOException {
    listener.close();
  }
}
