package network.assay.agent.runtime.proxy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.Map;
import java.util.SortedMap;

/**
 * Forwards host ports to servers on a container's loopback interface. The ports are open to anyone
 * who can reach the host, so each server must do its own authentication.
 */
public final class ServedPorts implements AutoCloseable {
  private static final int CONNECTIONS_MAX = 256;

  private final NetNamespace inside;
  private final Relay relay = new Relay(CONNECTIONS_MAX, Long.MAX_VALUE);

  private ServedPorts(NetNamespace inside) {
    this.inside = inside;
  }

  /**
   * Starts listening on the host.
   *
   * @param ports maps each container port to its host port
   * @param pid a process of the container
   */
  public static ServedPorts open(SortedMap<Integer, Integer> ports, long pid) throws IOException {
    ServedPorts served = new ServedPorts(NetNamespace.of(pid));
    try {
      for (Map.Entry<Integer, Integer> port : ports.entrySet()) {
        ServerSocketChannel listener = ServerSocketChannel.open();
        served.relay.listen(
            listener.bind(new InetSocketAddress(port.getValue())),
            client -> served.lead(client, port.getKey()));
      }
      return served;
    } catch (IOException e) {
      served.close();
      throw e;
    }
  }

  private void lead(Socket client, int port) throws IOException, InterruptedException {
    SocketChannel channel = inside.client();
    try (Socket server = channel.socket()) {
      server.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
      relay.join(client, client.getInputStream(), server);
    }
  }

  @Override
  public void close() {
    relay.close();
    inside.close();
  }
}
