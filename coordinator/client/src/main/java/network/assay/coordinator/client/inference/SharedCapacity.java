package network.assay.coordinator.client.inference;

import java.util.HashMap;
import java.util.Map;
import network.assay.coordinator.client.keys.internal.NamedKey;

/** Open requests or buffered bytes. A named key always leaves an eighth for the others. */
final class SharedCapacity {
  private final int keyMax;
  private final Map<String, Integer> taken = new HashMap<>();
  private int free;

  SharedCapacity(int total) {
    this.free = total;
    // With the default buffer, this still fits the largest file.
    this.keyMax = Math.max(1, total - Math.ceilDiv(total, 8));
  }

  synchronized boolean tryAcquire(String key, int amount) {
    boolean exceedsShare =
        !key.equals(NamedKey.OWNER) && amount > keyMax - taken.getOrDefault(key, 0);
    if (amount > free || exceedsShare) {
      return false;
    }
    free -= amount;
    taken.merge(key, amount, Integer::sum);
    return true;
  }

  synchronized void release(String key, int amount) {
    free += amount;
    taken.merge(key, -amount, Integer::sum);
  }
}
