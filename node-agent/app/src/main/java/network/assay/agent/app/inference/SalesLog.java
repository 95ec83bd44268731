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
  private final Map<Bytes32, InferenceTier> selling = new HashMap<>();

  SalesLog(HostedModels models, Offers offers) {
    this.models = models;
    this.offers = offers;
  }

  void update() {
    for (HostedModels.Wanted wanted : models.wanted()) {
      Bytes32 id = wanted.listing().id();
      String name = wanted.listing().manifest().name();
      Optional<String> obstacle = offers.anyObstacle(id);
      if (obstacle.isEmpty()) {
        models.find(id).ifPresent(model -> onSale(id, name, offers.rules(model).tier()));
      } else if (selling.remove(id) != null) {
        LOG.warn("Stopped selling {}. {}", name, obstacle.get());
      }
    }
  }

  private void onSale(Bytes32 id, String name, InferenceTier tier) {
    if (selling.put(id, tier) != tier) {
      LOG.info(
          "Selling {}{}.", name, tier == InferenceTier.NONE ? "" : " at the tier " + tier.label());
    }
  }
}
