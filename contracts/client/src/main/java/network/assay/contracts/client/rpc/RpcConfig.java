package network.assay.contracts.client.rpc;

import java.net.URI;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import network.assay.contracts.support.EndpointList;

/**
 * The RPC endpoints of a chain, with their timeouts and retry limits.
 *
 * @param urls 1 to 8 HTTP or WebSocket endpoints in order of preference; with two or more, reads
 *     that affect payments are cross-checked
 * @param chainId the chain that every endpoint must serve
 * @param connectTimeout the timeout for opening a connection
 * @param callTimeout the timeout for a whole call, including the response body
 * @param roundsMax how often the whole list is tried before a read fails
 * @param backoffFirst the pause after the first failed round, which doubles up to backoffMax
 * @param answerBytesMax the size limit of a response, enforced while it is read
 */
public record RpcConfig(
    List<URI> urls,
    long chainId,
    Duration connectTimeout,
    Duration callTimeout,
    int roundsMax,
    Duration backoffFirst,
    Duration backoffMax,
    int answerBytesMax) {

  public static final Set<String> SCHEMES = Set.of("http", "https", "ws", "wss");

  /** More endpoints would add no safety, and would make failing reads slower. */
  private static final int URLS_MAX = 8;

  public RpcConfig {
    urls = List.copyOf(urls);
    if (urls.isEmpty() || urls.size() > URLS_MAX) {
      throw new IllegalArgumentException(
          "Specify 1 to %s RPC URLs, not %s.".formatted(URLS_MAX, urls.size()));
    }
    if (new HashSet<>(urls).size() != urls.size()) {
      throw new IllegalArgumentException(
          "The RPC URLs must differ, so that their responses can be cross-checked.");
    }
    for (URI url : urls) {
      String scheme = url.getScheme();
      if (url.getHost() == null || scheme == null || !SCHEMES.contains(scheme)) {
        throw new IllegalArgumentException(EndpointList.INVALID);
      }
    }
    positive("chainId", chainId);
    positive("roundsMax", roundsMax);
    positive("connectTimeout", connectTimeout.toMillis());
    positive("callTimeout", callTimeout.toMillis());
    positive("backoffFirst", backoffFirst.toMillis());
    if (backoffMax.compareTo(backoffFirst) < 0) {
      throw new IllegalArgumentException(
          "expected backoffMax of at least backoffFirst, got "
              + backoffMax
              + " and "
              + backoffFirst);
    }
    if (answerBytesMax < 1 << 16) {
      throw new IllegalArgumentException(
          "expected answerBytesMax of at least 65536, got " + answerBytesMax);
    }
  }

  /**
   * Returns the defaults: timeouts of 2 s to connect and 10 s per call, 3 rounds with a backoff of
   * 100 ms to 2 s, and responses of up to 32 MiB (2,000 blocks of logs).
   */
  public static RpcConfig of(List<URI> urls, long chainId) {
    return new RpcConfig(
        urls,
        chainId,
        Duration.ofSeconds(2),
        Duration.ofSeconds(10),
        3,
        Duration.ofMillis(100),
        Duration.ofSeconds(2),
        32 << 20);
  }

  /**
   * Whether the URL ends in {@code #trusted}. Such an endpoint needs no cross-check while all other
   * endpoints are down or far behind.
   */
  public static boolean isTrusted(URI url) {
    return "trusted".equals(url.getFragment());
  }

  private static void positive(String name, long value) {
    if (value <= 0) {
      throw new IllegalArgumentException("expected " + name + " above 0, got " + value);
    }
  }
}
