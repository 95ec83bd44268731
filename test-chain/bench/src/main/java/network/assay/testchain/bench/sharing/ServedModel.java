package network.assay.testchain.bench.sharing;

import java.util.List;
import network.assay.contracts.protocol.inference.TokenPrices;

/**
 * A hypothetical model that needs one GPU of 48 GB.
 *
 * @param inputPerS input tokens per second for one request, at any load
 * @param outputPerS output tokens per second for one request, at any load
 * @param floor the lowest token prices at which the model is sold
 */
public record ServedModel(
    String name, long loadMs, int slots, int inputPerS, int outputPerS, TokenPrices floor) {
  public static final List<ServedModel> ALL =
      List.of(
          small("a"),
          small("b"),
          small("c"),
          medium("a"),
          medium("b"),
          medium("c"),
          large("a"),
          large("b"));

  private static ServedModel small(String suffix) {
    return new ServedModel("8B-" + suffix, 30_000, 32, 4_000, 50, new TokenPrices(50_000, 150_000));
  }

  private static ServedModel medium(String suffix) {
    return new ServedModel(
        "14B-" + suffix, 45_000, 24, 2_500, 35, new TokenPrices(100_000, 300_000));
  }

  private static ServedModel large(String suffix) {
    return new ServedModel(
        "32B-" + suffix, 90_000, 16, 1_200, 25, new TokenPrices(200_000, 600_000));
  }

  long durationMs(Request request) {
    return 1_000L * request.inputTokens() / inputPerS
        + 1_000L * request.outputTokens() / outputPerS;
  }

  /** Returns the request's cost at the lowest prices, in token base units. */
  public long floorAmount(Request request) {
    return floor.amount(request.inputTokens(), request.outputTokens()).longValueExact();
  }
}
