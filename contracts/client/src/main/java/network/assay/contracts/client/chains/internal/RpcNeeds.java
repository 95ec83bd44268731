package network.assay.contracts.client.chains.internal;

import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import network.assay.contracts.client.chains.ChainPreset;
import network.assay.contracts.client.rpc.RpcConfig;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.rpc.RpcException;
import network.assay.contracts.client.rpc.RpcNode;

/**
 * What the roles need from an RPC plan on one chain. The estimates are for one endpoint, and {@code
 * bench rpc} compares them with counted calls.
 *
 * @param narrowRange the widest log range of the endpoints in blocks, if it is below 500
 */
public record RpcNeeds(Duration blockTime, OptionalInt narrowRange) {
  public static final String RANGE_REMEDY = "Use an endpoint that allows at least 500 blocks.";

  private static final Duration DAY = Duration.ofDays(1);

  /** A chain whose blocks come at least this often is read in steps. */
  private static final Duration FAST_BLOCK = Duration.ofMillis(666);

  /** Assumed where the timestamps show no interval yet. */
  private static final Duration UNKNOWN_BLOCK = Duration.ofMillis(200);

  /** A slower chain is still polled this often. */
  private static final Duration BLOCK_MAX = Duration.ofSeconds(30);

  private static final double CALLS_PER_BLOCK = 2.6;

  /** The head, and both ends of the step again after its logs. */
  private static final int HEADERS_PER_STEP = 3;

  private static final Duration IDLE_STEP = Duration.ofSeconds(20);

  /** A process that follows the chain, with the calls of its timers on a fast chain. */
  public enum Role {
    AGENT(4_000),
    COORDINATOR(10_000),
    ORACLE(10_000);

    private final long stateReadsPerDay;

    Role(long stateReadsPerDay) {
      this.stateReadsPerDay = stateReadsPerDay;
    }

    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /**
   * Measures the block time and tests the log range.
   *
   * @throws RpcException if an endpoint stops answering
   */
  public static RpcNeeds measure(RpcEndpoints rpc) {
    Duration blockTime =
        DrawDelay.measureBlockTime(rpc)
            .or(() -> ChainPreset.of(rpc.chainId()).map(ChainPreset::blockTime))
            .orElseGet(() ->
                Duration.ofMillis(rpc.read("the block interval", RpcNode::pace).intervalMs()));
    return new RpcNeeds(blockTime.isZero() ? UNKNOWN_BLOCK : blockTime, rpc.logs().narrowRange());
  }

  /**
   * The summary and any warning, as lines to print. A failure of the endpoints is a warning too.
   */
  public static List<String> advice(List<URI> urls, long chainId, Role role) {
    try (RpcEndpoints rpc = RpcEndpoints.open(RpcConfig.of(urls, chainId))) {
      RpcNeeds needs = measure(rpc);
      List<String> lines = new ArrayList<>(List.of(needs.summary(role)));
      needs.warning().ifPresent(warning -> lines.add("Warning: " + warning));
      return lines;
    } catch (RpcException e) {
      return List.of("Warning: The RPC endpoint's limits could not be tested: " + e.getMessage());
    }
  }

  /** The calls of an idle process, rounded up to thousands. */
  public long callsPerDay(Role role) {
    long calls = isFast() ? callsInSteps(IDLE_STEP) + role.stateReadsPerDay : callsByBlock();
    return Math.ceilDiv(calls, 1_000) * 1_000;
  }

  private boolean isFast() {
    return blockTime.compareTo(FAST_BLOCK) <= 0;
  }

  private long callsInSteps(Duration step) {
    int range = Math.max(1, narrowRange.orElse(Integer.MAX_VALUE));
    long logQueries = Math.ceilDiv(step.dividedBy(blockTime), range);
    return DAY.dividedBy(step) * (HEADERS_PER_STEP + logQueries);
  }

  private long callsByBlock() {
    long polls = Math.max(DAY.dividedBy(blockTime), DAY.dividedBy(BLOCK_MAX));
    return Math.round(CALLS_PER_BLOCK * (double) polls);
  }

  public String summary(Role role) {
    String idle =
        String.format(
            Locale.ROOT,
            "An idle %s needs about %,d RPC calls a day on this chain, at %,d ms a block.",
            role.label(),
            callsPerDay(role),
            blockTime.toMillis());
    return isFast() ? idle + " While it has work, it needs four or more a second." : idle;
  }

  /** What a narrow log range costs. Empty if the range is wide enough. */
  public Optional<String> rangeProblem() {
    return narrowRange.stream().mapToObj(this::describeRange).findFirst();
  }

  /** {@link #rangeProblem} with its remedy. */
  public Optional<String> warning() {
    return rangeProblem().map(problem -> problem + " " + RANGE_REMEDY);
  }

  private String describeRange(int blocks) {
    if (blocks == 0) {
      return "The RPC endpoint refuses eth_getLogs, which every role needs.";
    }
    return String.format(
        Locale.ROOT,
        "The RPC endpoint allows only %d blocks in a log query, so each day of history takes %,d calls to read.",
        blocks,
        Math.ceilDiv(DAY.dividedBy(blockTime), blocks));
  }
}
