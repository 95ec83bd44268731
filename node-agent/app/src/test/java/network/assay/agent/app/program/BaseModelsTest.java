package network.assay.agent.app.program;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.program.ProgramManifest;
import network.assay.oracle.inference.files.FileHashes;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.models.hub.Hub;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.json.JsonMapper;

/** A base model's manifest and its files, with a hub that has only its cache. */
class BaseModelsTest {
  private static final String COMMIT = "1".repeat(40);
  private static final Map<String, Double> QUIET = Map.of("trace", 0.1, "update", 0.05);
  @TempDir Path folder;
  private Path published;
  private Manifest.Source source;

  @BeforeEach
  void publish() throws IOException {
    published =
        Files.writeString(
            Files.createDirectories(folder.resolve("hub/models--a--b/snapshots/" + COMMIT))
                .resolve("model.safetensors"),
            "weights");
    source =
        new Manifest.Source(
            "a/b", COMMIT, List.of(FileHashes.describe("model.safetensors", published)));
  }

  private BaseModels store() {
    return new BaseModels(
        folder.resolve("store"),
        new Hub(Map.of("HF_HUB_CACHE", folder.resolve("hub").toString(), "HF_HUB_OFFLINE", "1")));
  }

  private static ProgramManifest image() throws IOException {
    return ProgramManifest.parse(
        Files.readString(Path.of("../programs/lora/manifest.json"))
            .replace("@IMAGE@", "sha256:" + "0".repeat(64))
            .getBytes(UTF_8));
  }

  private ProgramManifest program(Map<String, Double> honest) throws IOException {
    return LoraManifests.checked(
        image(),
        source,
        new LoraManifests.Measured(
            52_000_000, 81, 10L << 30, true, List.of(honest), Map.of("trace", 0.9)));
  }

  @Test
  void theLimitsFollowTheMeasurementAndNoBandShrinks() throws IOException {
    ProgramManifest program = program(Map.of("trace", 0.1, "update", 0.2));

    assertThat(program.name()).isEqualTo("lora:a/b");
    assertThat(program.image()).isEqualTo(image().image());
    assertThat(program.unitBytesMax()).isEqualTo(53_000_000);
    assertThat(program.limits().memoryBytes()).isEqualTo(13L << 30);
    assertThat(program.about())
        .containsEntry("tokensPerUnit", "3000")
        .containsEntry("tokensPerJob", "56000")
        .containsEntry("tools", "yes");
    assertThat(program.bands()).containsEntry("trace", 0.3).containsEntry("update", 0.3);
    assertThat(ProgramManifest.parse(program.toBytes())).isEqualTo(program);
  }

  @Test
  void aModelWhoseNoiseHidesASkippedStepIsRefused() {
    assertThatThrownBy(() -> program(Map.of("trace", 0.7))).hasMessageContaining("too noisy");
  }

  @ParameterizedTest
  @CsvSource({
    "assay-program/2, assay-program/1",
    "model.safetensors, ../model.safetensors",
    "'\"model\":\"a/b', '\"model\":\"../b'"
  })
  void aManifestCannotHideItsModelOrLeaveItsFolder(String right, String wrong) throws IOException {
    byte[] edited =
        new String(program(QUIET).toBytes(), UTF_8).replace(right, wrong).getBytes(UTF_8);

    assertThatThrownBy(() -> ProgramManifest.parse(edited)).isInstanceOf(ProtocolException.class);
  }

  @Test
  void aManifestWithoutAModelKeepsItsBytes() throws IOException {
    assertThat(JsonMapper.shared().readTree(image().toBytes()).has("model")).isFalse();
  }

  @Test
  void aDamagedCopyIsReplacedAfterARestart() throws IOException {
    Files.writeString(store().file(program(QUIET), "model.safetensors"), "damaged");

    assertThat(store().file(program(QUIET), "model.safetensors")).hasContent("weights");
  }

  @Test
  void otherWeightsOnTheHubAreNeverMounted() throws IOException {
    ProgramManifest program = program(QUIET);
    Files.writeString(published, "cheaper");
    BaseModels models = store();

    assertThatThrownBy(() -> models.prepare(program)).hasMessageContaining("another hash");
    assertThat(models.has(program)).isFalse();
  }
}
