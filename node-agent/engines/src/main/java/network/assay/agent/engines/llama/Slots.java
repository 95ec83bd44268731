package network.assay.agent.engines.llama;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import network.assay.contracts.protocol.Bytes32;

/**
 * Assigns llama-server's slots. Left to itself, the server reuses any similar prompt, which tells
 * one consumer what another has asked. There must be no more answers at once than slots.
 * Thread-safe.
 */
final class Slots {
  /** A slot that shares less of the prompt than this is not preferred, as in llama-server. */
  private static final double SHARED_MIN = 0.1;

  /**
   * A slot and what it has cached.
   *
   * @param cacheKey empty if the slot's content is unknown, and must not be reused
   */
  record Slot(int id, Optional<Bytes32> cacheKey, int[] tokens) {
    static Slot unknown(int id) {
      return new Slot(id, Optional.empty(), new int[0]);
    }

    boolean belongsTo(Bytes32 key) {
      return cacheKey.equals(Optional.of(key));
    }

    private int sharedTokens(int[] prompt) {
      int mismatch = Arrays.mismatch(tokens, prompt);
      return mismatch < 0 ? prompt.length : mismatch;
    }
  }

  /** The least recently used first. */
  private final List<Slot> idle = new ArrayList<>();

  Slots(int count) {
    IntStream.range(0, count).mapToObj(Slot::unknown).forEach(idle::add);
  }

  /** The key's own slot that shares most of the prompt, or else the least recently used one. */
  synchronized Slot take(Bytes32 cacheKey, int[] prompt) {
    Slot slot =
        idle.stream()
            .filter(each -> each.belongsTo(cacheKey))
            .filter(each -> each.sharedTokens(prompt) > SHARED_MIN * prompt.length)
            .max(Comparator.comparingInt(each -> each.sharedTokens(prompt)))
            .orElseGet(idle::getFirst);
    idle.remove(slot);
    return slot;
  }

  synchronized void release(Slot slot) {
    idle.add(slot);
  }
}
