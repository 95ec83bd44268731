package network.assay.coordinator.app.api;

import java.util.List;
import network.assay.contracts.service.limit.ClientAddressResolver;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The section {@code limits} of coordinator.json. docs/reference/configuration.md describes each
 * key.
 */
public record HttpLimits(
    @DefaultValue("4096") int connections,
    @DefaultValue("1024") int waiting,
    @DefaultValue("64") int bufferedMb,
    @DefaultValue("0") int perMinute,
    @DefaultValue List<String> trustedProxies) {
  public HttpLimits {
    require("connections", connections, 8, 1_000_000);
    require("waiting", waiting, 0, 1_000_000);
    require("bufferedMb", bufferedMb, 4, 2_000);
    require("perMinute", perMinute, 0, 60_000);
    var _ = ClientAddressResolver.trusting(trustedProxies);
  }

  /** Inference leaves an eighth of the connections to everything else. */
  int streams() {
    return connections - connections / 8;
  }

  /** One sender's unfinished uploads in each of the three pools. */
  int uploads() {
    return connections / 4;
  }

  long bufferedBytes() {
    return bufferedMb * 1_000_000L;
  }

  /** The rest of the heap is for the answers' transcripts, the other pools and the collector. */
  long paidBytes(long heapBytes) {
    return Math.max(bufferedBytes(), heapBytes / 3);
  }

  private static void require(String key, int value, int min, int max) {
    if (value < min || value > max) {
      throw new IllegalArgumentException("'%s' must be from %d to %d.".formatted(key, min, max));
    }
  }
}
