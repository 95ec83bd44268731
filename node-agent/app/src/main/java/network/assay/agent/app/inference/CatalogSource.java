package network.assay.agent.app.inference;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import network.assay.agent.app.confidential.OwnServers;
import network.assay.oracle.inference.catalog.ListedModel;
import network.assay.oracle.inference.catalog.ModelCatalog;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.workload.Engine;
import network.assay.oracle.inference.workload.EngineOptions;
import network.assay.oracle.models.store.ModelStore;

/** Models from the catalog on chain and this machine's model store. */
public final class CatalogSource implements HostedModels.Source {
  private final ModelCatalog catalog;
  private final ModelStore store;
  private final EngineOpener engines;
  private final Optional<OwnServers> ownServers;

  public CatalogSource(
      ModelCatalog catalog,
      ModelStore store,
      EngineOpener engines,
      Optional<OwnServers> ownServers) {
    this.ownServers = ownServers;
    this.catalog = catalog;
    this.store = store;
    this.engines = engines;
  }

  @Override
  public List<ListedModel> select(String name) {
    return catalog.select(List.of(name));
  }

  @Override
  public void fetch(Manifest manifest, Consumer<String> progress) {
    var _ = store.load(manifest, progress);
  }

  @Override
  public Engine start(Manifest manifest, EngineOptions options, Consumer<String> progress) {
    if (ownServers.isPresent() && OwnServers.runs(manifest, options)) {
      return ownServers.get().start(manifest, options, progress);
    }
    return engines.open(store.load(manifest, progress), options);
  }
}
