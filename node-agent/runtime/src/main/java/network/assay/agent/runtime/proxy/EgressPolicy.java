package network.assay.agent.runtime.proxy;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Set;

/**
 * A provider's limits on the outbound connections of containers.
 *
 * @param connectionsMax the maximum number of concurrent connections per container
 * @param bytesMax the maximum total traffic per container, in both directions
 * @param inside addresses and ports ({@code 10.0.0.5:5432}) that are allowed although they are
 *     private, local or a cloud's metadata service; a job must also list them
 * @param resolver resolves names on the host, because containers have no access to DNS
 */
public record EgressPolicy(
    int connectionsMax, long bytesMax, Set<String> inside, Resolver resolver) {
  private static final int CONNECTIONS_MAX = 64;
  private static final long BYTES_MAX = 10L << 30;

  @FunctionalInterface
  public interface Resolver {
    List<InetAddress> resolve(String host) throws UnknownHostException;
  }

  public EgressPolicy {
    inside = Set.copyOf(inside);
    if (connectionsMax < 1 || connectionsMax > 10_000 || bytesMax < 1) {
      throw new IllegalArgumentException(
          "Egress must allow 1 to 10000 connections and at least 1 byte, but allows %s and %s."
              .formatted(connectionsMax, bytesMax));
    }
  }

  /** Returns the default: 64 concurrent connections, 10 GiB, and public addresses only. */
  public static EgressPolicy defaults() {
    return new EgressPolicy(
        CONNECTIONS_MAX, BYTES_MAX, Set.of(), host -> List.of(InetAddress.getAllByName(host)));
  }

  public EgressPolicy with(int connections, long bytes, Set<String> privateTargets) {
    return new EgressPolicy(connections, bytes, privateTargets, resolver);
  }
}
