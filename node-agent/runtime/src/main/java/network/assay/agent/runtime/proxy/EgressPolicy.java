package network.assay.agent.runtime.proxy;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Set;

/**
 * How far an operator lets containers out of his machine.
 *
 * @param connectionsMax of one container at a time
 * @param bytesMax of one container in all, both ways
 * @param inside addresses and ports ({@code 10.0.0.5:5432}) that may be reached though they are
 *     private, of this machine, or metadata of a cloud; a job must list them, too
 * @param resolver outside, for containers ask no name servers
 */
public record EgressPolicy(
    int connectionsMax, long bytesMax, Set<String> inside, Resolver resolver) {
  private static final int CONNECTIONS_MAX = 64;
  private static final long BYTES_MAX = 10L << 30;

  /** Addresses of a name. */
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

  /** 64 connections at a time and 10 GiB, to public addresses alone. */
  public static EgressPolicy standard() {
    return new EgressPolicy(
        CONNECTIONS_MAX, BYTES_MAX, Set.of(), host -> List.of(InetAddress.getAllByName(host)));
  }

  /** The same with other bounds and private targets. */
  public EgressPolicy with(int connections, long bytes, Set<String> privateTargets) {
    return new EgressPolicy(connections, bytes, privateTargets, resolver);
  }
}
