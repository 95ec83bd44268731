package network.assay.contracts.protocol.inference;

import java.util.Comparator;
import java.util.List;
import network.assay.contracts.protocol.Bytes32;

/**
 * What the charged responses of a window add up to.
 *
 * @param busyS the seconds in which at least one response was running. Oracles cannot time a
 *     device, so this is derived from each request's time and its tokens at a reference speed.
 */
public record WindowUsage(Bytes32 window, long inputTokens, long outputTokens, long busyS) {
  private static final long INPUT_TOKEN_US = 500;
  private static final long OUTPUT_TOKEN_US = 20_000;
  private static final long SECOND_US = 1_000_000;

  /** The longest window. A provider that buys from itself chooses its requests' times. */
  private static final long BUSY_MAX_S = 3_600;

  /** One response, and the Unix time of its request. */
  public record Served(long issuedAt, InferenceResponse response) {}

  public static WindowUsage of(Bytes32 window, List<Served> served) {
    long input = 0;
    long output = 0;
    long busyUs = 0;
    long countedToUs = 0;
    for (Served each :
        served.stream().sorted(Comparator.comparingLong(Served::issuedAt)).toList()) {
      InferenceResponse response = each.response();
      long fromUs = each.issuedAt() * SECOND_US;
      long toUs =
          fromUs
              + response.inputTokens() * INPUT_TOKEN_US
              + response.outputTokens() * OUTPUT_TOKEN_US;
      busyUs += Math.max(0, toUs - Math.max(fromUs, countedToUs));
      countedToUs = Math.max(countedToUs, toUs);
      input += response.inputTokens();
      output += response.outputTokens();
    }
    return new WindowUsage(
        window, input, output, Math.min(BUSY_MAX_S, Math.ceilDiv(busyUs, SECOND_US)));
  }
}
