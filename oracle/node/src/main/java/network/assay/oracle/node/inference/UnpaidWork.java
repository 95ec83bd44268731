package network.assay.oracle.node.inference;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import org.jspecify.annotations.Nullable;

/**
 * Remembers who has lately made this oracle run the model without pay. Their further work waits for
 * idle time, so it cannot keep other questions from being answered. Thread-safe.
 */
final class UnpaidWork {
  private static final Duration MEMORY = Duration.ofHours(1);

  private final InstantSource clock;

  /** Each has a bond, so there are few. */
  private final Map<Address, Instant> failedProviders = new ConcurrentHashMap<>();

  private final Map<Bytes32, Instant> modelsWithoutQuorum = new ConcurrentHashMap<>();

  UnpaidWork(InstantSource clock) {
    this.clock = clock;
  }

  /** A response that this provider's device signed was refused after its audit. */
  void providerFailed(Address provider) {
    failedProviders.put(provider, clock.instant());
  }

  boolean hasFailed(Address provider) {
    return isRecent(failedProviders.get(provider));
  }

  /** Too many peers cannot answer with this model. */
  void quorumMissing(Bytes32 model) {
    modelsWithoutQuorum.put(model, clock.instant());
  }

  void quorumFound(Bytes32 model) {
    modelsWithoutQuorum.remove(model);
  }

  boolean lacksQuorum(Bytes32 model) {
    return isRecent(modelsWithoutQuorum.get(model));
  }

  private boolean isRecent(@Nullable Instant time) {
    return time != null && clock.instant().isBefore(time.plus(MEMORY));
  }
}
