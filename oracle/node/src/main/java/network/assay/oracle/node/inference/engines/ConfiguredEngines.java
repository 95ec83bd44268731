package network.assay.oracle.node.inference.engines;

import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import network.assay.oracle.audit.AuditorFactory;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ManifestJson;
import network.assay.oracle.inference.workload.Auditor;
import network.assay.oracle.inference.workload.ChatServing;
import network.assay.oracle.models.llama.RerunOptions;
import network.assay.oracle.models.reference.ReferenceOptions;
import network.assay.oracle.node.config.OracleConfig;

/** The workers and servers of an oracle's configuration. */
record ConfiguredEngines(
    RerunWorkers workers, OracleConfig.Inference config, Consumer<String> progress)
    implements AuditorFactory.Engines {
  @Override
  public Auditor onWorkers(Function<RerunOptions, Auditor> copy) {
    return workers.open(copy);
  }

  @Override
  public Optional<ChatServing.Vllm> serverOf(Manifest manifest) {
    return config.vllm().stream()
        .filter(each ->
            each.name().equals(manifest.name())
                || each.name().equalsIgnoreCase(ManifestJson.id(manifest).hex()))
        .findFirst()
        .map(OracleConfig.Vllm::server);
  }

  @Override
  public ReferenceOptions reference() {
    return config.reference().options();
  }
}
