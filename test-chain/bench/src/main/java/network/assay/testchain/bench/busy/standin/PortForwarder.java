package network.assay.testchain.bench.busy.standin;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;

/**
 * Takes the place of a server that an agent in a TEE starts itself, and passes its connections to a
 * stand-in. The first argument is the stand-in's port, and the last is the port to listen on.
 */
public final class PortForwarder {
  private static final int BACKLOG = 1_024;

  private PortForwarder() {}

  public static void main(String[] arguments) throws IOException {
    int target = Integer.parseInt(arguments[0]);
    int port = Integer.parseInt(arguments[arguments.length - 1]);
    try (ServerSocket server = new ServerSocket(port, BACKLOG, InetAddress.getLoopbackAddress())) {
      while (true) {
        Socket client = server.accept();
        Socket standIn = new Socket(InetAddress.getLoopbackAddress(), target);
        Thread.startVirtualThread(() -> copy(client, standIn));
        Thread.startVirtualThread(() -> copy(standIn, client));
      }
    }
  }

  private static void copy(Socket from, Socket to) {
    try (from;
        to) {
      to.setTcpNoDelay(true);
      from.getInputStream().transferTo(to.getOutputStream());
    } catch (IOException _) {
      // The other direction has closed both sockets.
    }
  }
}
