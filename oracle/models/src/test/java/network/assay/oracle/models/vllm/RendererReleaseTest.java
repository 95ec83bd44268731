package network.assay.oracle.models.vllm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ModelKind;
import network.assay.oracle.models.checkpoint.CheckpointSettings;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.JsonNodeFactory;

class RendererReleaseTest {
  private static RendererSetup rendererFor(String version) {
    CheckpointSettings settings =
        new CheckpointSettings(
            version,
            "",
            "",
            "",
            LocalDate.EPOCH,
            JsonNodeFactory.instance.objectNode(),
            1,
            List.of(0),
            List.of(),
            OptionalInt.empty(),
            0);
    Manifest manifest =
        new Manifest(
            "tiny",
            ModelKind.CHECKPOINT.id(),
            "bf16",
            1,
            new Manifest.Source("", "", List.of()),
            Map.of(),
            settings.toMap(),
            Map.of(),
            Map.of());
    return CheckpointSettings.of(manifest).rendererOf(new LocalModel(manifest, Map.of()));
  }

  @Test
  void theRendererOfReleasedListingsStaysInstallable() {
    RendererRelease release = RendererRelease.named(rendererFor("0.36.0").version());

    assertThat(release.home()).hasFileName("renderer-0.36.0");
    assertThat(release.pins()).contains("transformers==5.27.1", "tokenizers==0.23.3");
  }

  /**
   * The image installs one file's requirements, and a confidential VM can install nothing later.
   */
  @Test
  void theConfidentialImageHasEveryRendererThatAListingMayName() throws IOException {
    List<String> inImage =
        Files.readAllLines(Path.of("../../node-agent/confidential/requirements.txt"));

    assertThat(RendererRelease.SUPPORTED)
        .as("A further renderer needs its own environment in node-agent/confidential/Dockerfile")
        .map(RendererReleaseTest::requirementsOf)
        .containsExactly(inImage);
  }

  private static List<String> requirementsOf(RendererRelease release) {
    return Stream.concat(Stream.of("vllm==" + release.version()), release.pins().stream()).toList();
  }

  @Test
  void anUnknownVersionCanBeAttached() {
    String url = "http://127.0.0.1:8010";
    try (var server = RendererServer.acquire(rendererFor("9.0.0"), Optional.of(url), _ -> {})) {
      assertThat(server.url()).isEqualTo(url);
    }
  }

  @Test
  void anUnknownVersionIsNeverInstalled() {
    assertThatThrownBy(() -> rendererFor("../9.0").start(VllmProcess.ANY_PORT, _ -> {}))
        .hasMessageContainingAll("vLLM ..?9.0", "0.36.0", "Update Assay");
  }
}
