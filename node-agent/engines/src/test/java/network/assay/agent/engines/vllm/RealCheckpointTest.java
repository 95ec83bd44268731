package network.assay.agent.engines.vllm;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.models.checkpoint.CheckpointSettings;
import network.assay.oracle.models.hub.Hub;
import network.assay.oracle.models.listing.EngineSetup;
import network.assay.oracle.models.listing.ListingOptions;
import network.assay.oracle.models.listing.PublishedFiles;
import network.assay.oracle.models.vllm.RendererInstallation;
import network.assay.oracle.models.vllm.VllmProcess;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** Installs and starts the renderer, and three engines on the CPU. They need 20 GB of memory. */
@Tag("integration")
@Tag("deep")
class RealCheckpointTest extends CheckpointCases {
  @TempDir static Path folder;

  private final Map<String, VllmProcess> started = new HashMap<>();

  @Override
  Map<String, String> real(LocalModel granite) {
    assumeTrue(
        RendererInstallation.obstacle().isEmpty(), RendererInstallation.obstacle().orElse(""));
    Manifest.Source source = granite.manifest().source();
    Hub hub = new Hub(System.getenv());
    Map<String, Path> files =
        PublishedFiles.of(hub, source.repository() + "@" + source.revision(), System.out::println)
            .download(hub, System.out::println);
    ListingOptions options =
        ListingOptions.defaults().running(Path.of("vllm-cpu.sh").toAbsolutePath());
    started.put(
        RENDERER,
        CheckpointSettings.of(granite.manifest())
            .rendererOf(granite)
            .start(VllmProcess.ANY_PORT, System.out::println));
    Map.of(
            HONEST,
            EngineSetup.PUBLISHED,
            REFERENCE,
            EngineSetup.FLOAT32,
            FEWER_EXPERTS,
            EngineSetup.FEWER_EXPERTS.like(EngineSetup.FLOAT32))
        .forEach((name, setup) ->
            started.put(name, setup.start(options, files, folder.resolve(name), 4_096)));
    return started.entrySet().stream()
        .collect(Collectors.toMap(Map.Entry::getKey, each -> each.getValue().url()));
  }

  @AfterAll
  void stop() {
    started.values().forEach(VllmProcess::close);
  }
}
