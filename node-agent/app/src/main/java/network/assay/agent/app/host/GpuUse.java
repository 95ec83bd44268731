package network.assay.agent.app.host;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import network.assay.agent.execute.Gpu;
import network.assay.contracts.protocol.TelemetrySample;

/** Follows which GPUs something other than a container uses, such as an attached vLLM server. */
public final class GpuUse {
  private static final long GIB = 1L << 30;

  /** The workspace and the context that the agent keeps for challenges and matrix products. */
  private static final long MATRIX_ENGINE_BYTES = 2 * GIB;

  /** Long enough for a model server to restart. */
  static final long HOLD_ROUNDS_MAX = Duration.ofMinutes(5).dividedBy(TestedHost.ROUND);

  private final Gpu gpu;
  private final Map<String, String> reserved;
  private final OptionalInt matrixCard;
  private final Supplier<Set<String>> lent;
  private final Map<String, Long> holdRounds = new ConcurrentHashMap<>();
  private volatile Set<String> lentBefore = Set.of();

  /**
   * Reads nothing yet.
   *
   * @param reserved see {@link GpuPlan#reserved}
   * @param matrixCard the number of the GPU that runs the agent's matrix engine
   * @param lent the UUIDs of the GPUs that jobs have now
   */
  public GpuUse(
      Gpu gpu, Map<String, String> reserved, OptionalInt matrixCard, Supplier<Set<String>> lent) {
    this.gpu = gpu;
    this.reserved = Map.copyOf(reserved);
    this.matrixCard = matrixCard;
    this.lent = lent;
  }

  /** A GPU is held for as many rounds as it was in use, so a brief use costs little. */
  void read() {
    List<Gpu.Card> cards = gpu.cards();
    List<TelemetrySample.Gpu> readings = gpu.read();
    Set<String> lentNow = lent.get();
    for (int index = 0; index < Math.min(cards.size(), readings.size()); index++) {
      Gpu.Card card = cards.get(index);
      // A job's own memory never counts, and the driver may need a moment to free it.
      boolean ofJob = lentNow.contains(card.uuid()) || lentBefore.contains(card.uuid());
      long usedKiB = readings.get(index).memUsedKiB();
      boolean inUse =
          !ofJob
              && usedKiB != TelemetrySample.UNKNOWN_U64
              && usedKiB > idleBytesMax(card, index) / 1024;
      long rounds = holdRounds.getOrDefault(card.uuid(), 0L) + (inUse ? 1 : -1);
      holdRounds.put(card.uuid(), Math.clamp(rounds, 0, HOLD_ROUNDS_MAX));
    }
    lentBefore = lentNow;
  }

  /** The driver's own memory and error correction count as used. */
  private long idleBytesMax(Gpu.Card card, int index) {
    long own = matrixCard.equals(OptionalInt.of(index)) ? MATRIX_ENGINE_BYTES : 0;
    return own + Math.max(GIB, card.memoryBytes() / 10);
  }

  /** As of the last {@link #read}. */
  boolean isLent(String uuid) {
    return lentBefore.contains(uuid);
  }

  Optional<String> otherUse(String uuid) {
    if (reserved.containsKey(uuid)) {
      return Optional.of(reserved.get(uuid));
    }
    return holdRounds.getOrDefault(uuid, 0L) > 0
        ? Optional.of(
            "another program uses its memory, or did in the last minutes (see nvidia-smi)")
        : Optional.empty();
  }
}
