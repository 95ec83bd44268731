package network.assay.agent.runtime.proxy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.Socket;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import network.assay.agent.execute.container.NetworkRule;
import network.assay.contracts.support.PublicAddresses;

/**
 * Filters a container's outbound connections. Only listed hosts and ports are allowed. Names are
 * resolved on the host and each address is checked, so that DNS cannot lead to a private one.
 */
final class EgressFilter {
  private static final int CONNECT_MS = 10_000;
  private static final int NOTED_MAX = 5;
  private static final int SHOWN_MAX = 80;

  private final Set<String> targets;
  private final EgressPolicy policy;
  private final Set<String> refused = new LinkedHashSet<>();
  private int refusals;

  EgressFilter(NetworkRule.Egress rule, EgressPolicy policy) {
    this.targets = Set.copyOf(rule.targets());
    this.policy = policy;
  }

  /** Thrown when a destination is not allowed. The message is shown to the container. */
  static final class RefusedException extends Exception {
    private static final long serialVersionUID = 1L;

    RefusedException(String message) {
      super(message);
    }
  }

  /** Connects to an allowed destination from the host's network namespace. */
  Socket connect(String host, int port) throws RefusedException, IOException {
    String name = host.toLowerCase(Locale.ROOT);
    if (!targets.contains(name + ":" + port)) {
      throw refuse(name, port, "not listed by the job");
    }
    List<InetAddress> good = new ArrayList<>();
    for (InetAddress address : addresses(name)) {
      if (mayReach(address, port)) {
        good.add(address);
      }
    }
    if (good.isEmpty()) {
      throw refuse(name, port, "its addresses are private, or this machine's own");
    }
    return connect(good, port);
  }

  private List<InetAddress> addresses(String name) throws IOException {
    try {
      return policy.resolver().resolve(name);
    } catch (UnknownHostException e) {
      throw new IOException("no address of " + name + " is known", e);
    }
  }

  private boolean mayReach(InetAddress address, int port) throws SocketException {
    return policy.inside().contains(address.getHostAddress() + ":" + port)
        || (PublicAddresses.isPublic(address)
            && NetworkInterface.getByInetAddress(address) == null);
  }

  private static Socket connect(List<InetAddress> addresses, int port) throws IOException {
    IOException last = new IOException("no address");
    for (InetAddress address : addresses) {
      Socket socket = new Socket();
      try {
        socket.connect(new InetSocketAddress(address, port), CONNECT_MS);
        return socket;
      } catch (IOException e) {
        socket.close();
        last = e;
      }
    }
    throw last;
  }

  private synchronized RefusedException refuse(String host, int port, String why) {
    refusals++;
    String shown = host.length() > SHOWN_MAX ? host.substring(0, SHOWN_MAX) + "…" : host;
    String line = shown.replaceAll("[^!-~…]", "?") + ":" + port + " (" + why + ")";
    if (refused.size() < NOTED_MAX) {
      refused.add(line);
    }
    return new RefusedException(line);
  }

  /** Returns a summary of the refused connections, or an empty string if there were none. */
  synchronized String complaint() {
    return refusals == 0
        ? ""
        : "%d connections were refused: %s".formatted(refusals, String.join(", ", refused));
  }
}
