package network.assay.coordinator.client.keys.internal;

import java.math.BigInteger;
import java.time.LocalDate;
import java.util.Optional;
import java.util.function.Predicate;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.service.Amounts;
import network.assay.oracle.inference.workload.RequestRefused;

/** What each API key may spend, and what it has spent. */
public interface SpendingLedger {
  /** A key's current period. {@code held} is for requests whose cost is not known yet. */
  record Balance(NamedKey key, BigInteger spent, BigInteger held) {
    public BigInteger left() {
      return key.limit().subtract(spent).subtract(held).max(BigInteger.ZERO);
    }

    /** The refusal of a request that can cost more than is left. */
    public RequestRefused refusal(BigInteger amount) {
      return new RequestRefused(
          402,
          "insufficient_quota",
          "",
          "The key %s has %s left of its %s a %s, with %s held for requests that are open or were interrupted in the last two hours. This request can cost %s. Ask for fewer tokens, or for a higher limit."
              .formatted(
                  key.name(),
                  Amounts.dollars(left()),
                  Amounts.dollars(key.limit()),
                  key.per().label(),
                  Amounts.dollars(held),
                  Amounts.dollars(amount)));
    }
  }

  /** Empty for the proxy's owner. */
  Optional<NamedKey> limitsOf(String key);

  LocalDate today();

  Balance balance(NamedKey key);

  /** What a key has spent since a day of this month or the last. */
  BigInteger spentSince(String key, LocalDate from);

  /**
   * Refuses unless the key may spend this amount on a model, now or after its running requests.
   *
   * @param meansModel whether a name or id means that model
   */
  void require(String key, Predicate<String> meansModel, BigInteger amount);

  /** Throws {@link Occupied} or refuses, unless the amount fits now. */
  void requireRoom(String key, BigInteger amount);

  /** Holds the maximum again for a repeat, unless it is still held or its cost is known. */
  void resume(Bytes32 request, BigInteger amountMax);

  /** The request no longer runs. What it still holds is not worth waiting for. */
  default void finish(Bytes32 request) {}
}
