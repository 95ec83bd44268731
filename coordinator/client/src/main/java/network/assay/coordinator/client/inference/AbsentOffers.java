package network.assay.coordinator.client.inference;

import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.cache.BoundedMap;
import network.assay.oracle.inference.routing.Router;

/**
 * Remembers the offers that this client has accepted, so that requests can wait for one whose agent
 * restarts. The wait counts from the first listing without the offer, so a provider that has left
 * delays requests only once. Thread-safe.
 */
final class AbsentOffers {
  private static final int OFFERS_MAX = 4_096;

  private record Seen(ModelOffer offer, Optional<Instant> expectedUntil) {}

  private final InferenceClient.Builder settings;
  private final Map<Router.Target, Seen> seen = BoundedMap.lru(OFFERS_MAX);

  AbsentOffers(InferenceClient.Builder settings) {
    this.settings = settings;
  }

  synchronized void accepted(ModelOffer offer) {
    seen.put(offer.target(), new Seen(offer, Optional.empty()));
  }

  /** Notes which devices offer a model now, on any terms. */
  synchronized void listed(String model, Set<Address> devices) {
    Optional<Instant> until = Optional.of(settings.clock.instant().plus(settings.restartWait));
    for (Seen each : of(model).toList()) {
      boolean isListed = devices.contains(each.offer.device());
      Optional<Instant> expected = isListed ? Optional.empty() : each.expectedUntil.or(() -> until);
      seen.put(each.offer.target(), new Seen(each.offer, expected));
    }
  }

  synchronized boolean expects(String model, Predicate<ModelOffer> allowed) {
    return of(model)
        .filter(each -> allowed.test(each.offer))
        .flatMap(each -> each.expectedUntil.stream())
        .anyMatch(settings.clock.instant()::isBefore);
  }

  private Stream<Seen> of(String model) {
    return seen.values().stream()
        .filter(each ->
            model.equalsIgnoreCase(each.offer.name())
                || model.equalsIgnoreCase(each.offer.model().hex()));
  }
}
