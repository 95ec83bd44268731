package network.assay.testchain.devnet;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import network.assay.oracle.audit.AuditorFactory;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.workload.Auditor;
import network.assay.oracle.inference.workload.ChatServing;
import network.assay.oracle.node.inference.engines.ModelLoader;

/**
 * Gives one auditor to all oracles that name the same server for a checkpoint, or none, so its
 * self-test runs once. The first of them that stops closes the auditor, so they must stop together.
 */
final class SharedAuditors implements ModelLoader.Opener {
  private record Key(Manifest manifest, Optional<ChatServing.Vllm> server) {}

  private final ModelLoader.Opener opener;
  private final Map<Key, Auditor> auditors = new ConcurrentHashMap<>();

  SharedAuditors(ModelLoader.Opener opener) {
    this.opener = opener;
  }

  @Override
  public Auditor open(LocalModel model, AuditorFactory.Engines engines) {
    Manifest manifest = model.manifest();
    Key key = new Key(manifest, engines.serverOf(manifest));
    return key.server().isPresent() || manifest.modelKind().needsOwnEngine()
        ? auditors.computeIfAbsent(key, _ -> opener.open(model, engines))
        : opener.open(model, engines);
  }
}
