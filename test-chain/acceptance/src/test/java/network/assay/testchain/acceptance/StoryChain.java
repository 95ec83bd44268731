package network.assay.testchain.acceptance;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.time.Duration;
import java.util.List;
import network.assay.contracts.client.rpc.RpcConfig;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.rpc.RpcNode;
import network.assay.testchain.devnet.Devnet;
import network.assay.testchain.devnet.TestChain;
import org.junit.jupiter.api.Assumptions;

/** The chain that stories run on: Anvil, or Besu with {@code ./assay test --chain besu}. */
public final class StoryChain {
  private static final TestChain.Kind KIND =
      TestChain.Kind.parse(System.getenv().getOrDefault("ASSAY_TEST_CHAIN", "anvil"));

  /** The most chain time that a story waits for on a chain that cannot advance its time. */
  private static final Duration MAX_WAIT = Duration.ofMinutes(5);

  private StoryChain() {}

  /** The chain to start. Skips the calling test if it is not installed. */
  public static TestChain.Kind kind() {
    KIND.unavailable().ifPresent(Assumptions::abort);
    return KIND;
  }

  public static boolean isAnvil() {
    return KIND == TestChain.Kind.ANVIL;
  }

  public static long nowS(Devnet devnet) {
    return devnet.rpc().read("the time", RpcNode::head).timestampS();
  }

  public static void passTime(Devnet devnet, long seconds) {
    passTimeUntil(devnet, nowS(devnet) + seconds);
  }

  /**
   * Returns once the latest block has at least this timestamp. Anvil jumps there. On Besu the story
   * waits, or is skipped if that would take more than five minutes.
   */
  public static void passTimeUntil(Devnet devnet, long timestampS) {
    long seconds = timestampS - nowS(devnet);
    if (seconds > 0 && devnet.chain().kind().canAdvanceTime()) {
      devnet.chain().advanceTime(seconds);
    } else {
      assumeTrue(
          seconds <= MAX_WAIT.toSeconds(),
          "Besu cannot advance its time, and this story needs " + seconds + " s to pass.");
    }
    Steps.polling("the chain's time to reach " + timestampS)
        .until(() -> nowS(devnet) >= timestampS);
  }

  /**
   * Calls a method that only Anvil has; see {@link NeedsAnvil}. The call is never retried, because
   * a second reorganisation would overlap a slow first one.
   */
  public static void anvil(Devnet devnet, String method, Object... parameters) {
    RpcConfig usual = RpcConfig.of(List.of(devnet.chain().rpc()), TestChain.CHAIN_ID);
    RpcConfig once =
        new RpcConfig(
            usual.urls(),
            usual.chainId(),
            MAX_WAIT,
            MAX_WAIT,
            1,
            usual.backoffFirst(),
            usual.backoffMax(),
            usual.answerBytesMax());
    try (RpcEndpoints rpc = RpcEndpoints.open(once)) {
      var _ =
          rpc.read(
              method, node -> node.callOptional(method, List.of(parameters), answer -> answer));
    }
  }
}
