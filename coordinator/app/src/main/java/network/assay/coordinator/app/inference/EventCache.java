package network.assay.coordinator.app.inference;

import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import java.util.function.LongSupplier;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.cache.BoundedMap;

/**
 * Contract state of devices or providers. An entry is read again after an event has named its
 * address, and at least once an hour in case an event was missed. Thread-safe.
 */
final class EventCache<T> {
  private static final int ENTRIES_MAX = 10_000;
  private static final long AGE_MAX_MS = 3_600_000;

  /** The first read after an event may reach a node that lacks it, so a second one follows. */
  private static final long SECOND_READ_MS = 30_000;

  private record Entry<T>(T value, long expiresAtMs) {}

  private final Function<Address, T> read;
  private final LongSupplier clockMs;
  private final Map<Address, Entry<T>> entries =
      Collections.synchronizedMap(BoundedMap.lru(ENTRIES_MAX));
  private final Set<Address> changed =
      Collections.synchronizedSet(Collections.newSetFromMap(BoundedMap.fifo(ENTRIES_MAX)));

  EventCache(Function<Address, T> read, LongSupplier clockMs) {
    this.read = read;
    this.clockMs = clockMs;
  }

  T get(Address address) {
    boolean hasChanged = changed.remove(address);
    if (hasChanged) {
      entries.remove(address);
    }
    Entry<T> entry = entries.get(address);
    long nowMs = clockMs.getAsLong();
    if (entry == null || nowMs >= entry.expiresAtMs()) {
      entry = new Entry<>(read.apply(address), nowMs + (hasChanged ? SECOND_READ_MS : ageMs()));
      entries.put(address, entry);
    }
    return entry.value();
  }

  /** Random, because all devices connect at once after a restart. */
  private static long ageMs() {
    return ThreadLocalRandom.current().nextLong(AGE_MAX_MS / 2, AGE_MAX_MS);
  }

  /** Makes no request, and never waits for one. */
  void markChanged(Address address) {
    changed.add(address);
  }

  void forget(Address address) {
    entries.remove(address);
  }

  void clear() {
    entries.clear();
  }
}
