package network.assay.agent.app.inference;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.inference.InferenceTier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs when the sale of a model starts, stops or changes its tier. One thread at a time. */
final class SalesLog {
  private static final Logger LOG = LoggerFactory.getLogger(SalesLog.class);

  private final HostedModels models;
  private final Offers offers;
  private final PrecisionGuard guard;
  private final Map<Bytes32, InferenceTier> selling = new HashMap<>();

  SalesLog(HostedModels models, Offers offers, PrecisionGuard guard) {
    this.guard = guard;
    this.models = models;
    this.offers = offers;
  }

  void update() {
    for (HostedModels.Wanted wanted : models.wanted()) {
      Bytes32 id = wanted.listing().id();
      String name = wanted.listing().manifest().name();
      Optional<String> obstacle = offers.anyObstacle(id);
      if (obstacle.isEmpty()) {
        models.find(id).ifPresent(model -> onSale(model, name));
      } else if (selling.remove(id) != null) {
        LOG.warn("Stopped selling {}. {}", name, obstacle.get());
      }
    }
  }

  private void onSale(HostedModel model, String name) {
    InferenceTier tier = offers.rules(model).tier();
    if (selling.put(model.id(), tier) != tier) {
      LOG.info(
          "Selling {}{}.{}",
          name,
          tier == InferenceTier.NONE ? "" : " at the tier " + tier.label(),
          guard.problem(model).map(why -> " " + why).orElse(""));
    }
  }
}
