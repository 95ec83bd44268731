package network.assay.agent.runtime.proxy;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.channels.ServerSocketChannel;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import network.assay.agent.execute.container.NetworkRule;

/**
 * The proxy for one container's outbound connections, which reaches only the listed destinations.
 * It runs inside the agent, so the container has no network access while the agent is down.
 */
public final class EgressProxy implements AutoCloseable {
  private static final int HEAD_MS = 30_000;
  private static final long LOOPBACK_TIMEOUT_NS = 5_000_000_000L;

  private final EgressFilter egressFilter;
  private final Relay relay;

  private EgressProxy(NetworkRule.Egress rule, EgressPolicy policy) {
    this.egressFilter = new EgressFilter(rule, policy);
    this.relay = new Relay(policy.connectionsMax(), policy.bytesMax());
  }

  /**
   * Starts the proxy's listeners in a container's network namespace.
   *
   * @param pid a process of the container, which is either not yet started or being resumed
   */
  public static EgressProxy open(NetworkRule.Egress rule, EgressPolicy policy, long pid)
      throws IOException, InterruptedException {
    EgressProxy proxy = new EgressProxy(rule, policy);
    try (NetNamespace inside = NetNamespace.of(pid)) {
      proxy.relay.listen(listener(inside, "127.0.0.1", EgressPlan.PROXY_PORT), proxy::forward);
      for (EgressPlan.Place place : EgressPlan.of(rule).places()) {
        proxy.relay.listen(
            listener(inside, place.address(), place.port()),
            client -> proxy.lead(client, place.host(), place.port()));
      }
      return proxy;
    } catch (IOException | InterruptedException e) {
      proxy.close();
      throw e;
    }
  }

  /** Binds a listener, with retries while the new namespace's loopback interface is still down. */
  private static ServerSocketChannel listener(NetNamespace inside, String address, int port)
      throws IOException, InterruptedException {
    long endNs = System.nanoTime() + LOOPBACK_TIMEOUT_NS;
    while (true) {
      ServerSocketChannel channel = inside.listener();
      try {
        return channel.bind(new InetSocketAddress(address, port));
      } catch (IOException e) {
        channel.close();
        if (!(e instanceof BindException) || System.nanoTime() > endNs) {
          throw e;
        }
        Thread.sleep(5);
      }
    }
  }

  /** Returns a summary of failed and refused connections, or an empty string if none. */
  public String complaint() {
    return Stream.of(relay.lastError(), egressFilter.complaint())
        .filter(part -> !part.isEmpty())
        .collect(Collectors.joining("; "));
  }

  private void forward(Socket client) throws IOException, InterruptedException {
    client.setSoTimeout(HEAD_MS);
    InputStream in = new BufferedInputStream(client.getInputStream());
    ProxyRequest request = ProxyRequest.read(in);
    client.setSoTimeout(0);
    Socket server;
    try {
      server = egressFilter.connect(request.host(), request.port());
    } catch (EgressFilter.RefusedException e) {
      answer(client, "403 Forbidden", String.valueOf(e.getMessage()));
      return;
    } catch (IOException e) {
      answer(client, "502 Bad Gateway", String.valueOf(e.getMessage()));
      return;
    }
    try (server) {
      if (request.tunnel()) {
        say(client, "HTTP/1.1 200 Connection established\r\n\r\n");
      } else {
        server.getOutputStream().write(request.head().getBytes(ISO_8859_1));
      }
      relay.join(client, in, server);
    }
  }

  private void lead(Socket client, String host, int port)
      throws IOException, EgressFilter.RefusedException, InterruptedException {
    try (Socket server = egressFilter.connect(host, port)) {
      relay.join(client, client.getInputStream(), server);
    }
  }

  private static void say(Socket client, String text) throws IOException {
    client.getOutputStream().write(text.getBytes(UTF_8));
  }

  private static void answer(Socket client, String status, String why) throws IOException {
    say(
        client,
        "HTTP/1.1 %s\r\nContent-Type: text/plain; charset=utf-8\r\nConnection: close\r\n\r\n%s\n"
            .formatted(status, why));
  }

  @Override
  public void close() {
    relay.close();
  }
}
