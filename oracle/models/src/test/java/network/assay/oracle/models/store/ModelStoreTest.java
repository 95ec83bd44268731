package network.assay.oracle.models.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import network.assay.contracts.protocol.inference.Surcharge;
import network.assay.contracts.support.AtomicWriter;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ManifestJson;
import network.assay.oracle.models.hub.Hub;
import network.assay.oracle.models.hub.MockHub;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ModelStoreTest {
  @TempDir Path folder;
  private final ToyWorkload toy = new ToyWorkload();
  private MockHub hub;

  @BeforeEach
  void start() throws IOException {
    hub = new MockHub();
    publish("config.json", "{}");
    publish("model.bin", "weights");
    publish("README.md", "unused");
  }

  @AfterEach
  void stop() {
    hub.close();
  }

  private void publish(String file, String content) {
    hub.files.put(file, content.getBytes(StandardCharsets.UTF_8));
  }

  private ModelStore store(String machine) {
    Path home = folder.resolve(machine);
    return new ModelStore(home.resolve("models"), new Hub(hub.environment(home)), List.of(toy));
  }

  private Manifest add(String source) {
    return new ModelImport(store("registrar")).run(source, Optional.empty(), _ -> {}).manifest();
  }

  private Path localFolder() throws IOException {
    Path local = Files.createDirectories(folder.resolve("my model"));
    Files.writeString(local.resolve("config.json"), "{}");
    Files.writeString(local.resolve("model.bin"), "local");
    return local;
  }

  @Test
  void anotherNodeRebuildsTheFilesOnceFromTheManifest() {
    Manifest manifest = add("acme/tiny");
    assertThat(manifest.source().revision()).isEqualTo(MockHub.COMMIT);
    List<CompletableFuture<LocalModel>> roles =
        IntStream.range(0, 6)
            .mapToObj(_ ->
                CompletableFuture.supplyAsync(
                    () -> store("node").load(manifest, _ -> {}), Thread::startVirtualThread))
            .toList();
    roles.forEach(role -> assertThat(role.join().path(Manifest.WEIGHTS)).hasContent("WEIGHTS"));
    assertThat(store("node").loadTokenizer(manifest, _ -> {}).paths())
        .containsOnlyKeys(Manifest.TOKENIZER);
    assertThat(toy.conversions).hasValue(2);
    assertThat(folder.resolve("node/models/tmp")).isEmptyDirectory();
  }

  @Test
  void aSurchargeIsNoPartOfTheConversion() {
    Manifest manifest = add("acme/tiny").withSurcharge(new Surcharge(40));

    for (String node : List.of("registrar", "node")) {
      assertThat(store(node).load(manifest, _ -> {}).path(Manifest.WEIGHTS)).hasContent("WEIGHTS");
    }
    assertThat(toy.conversions).hasValue(2);
  }

  @Test
  void aRepeatedImportGivesTheSameManifestEvenOffline() {
    Manifest first = add("acme/tiny");
    hub.close();
    assertThat(add("acme/tiny@" + MockHub.COMMIT)).isEqualTo(first);
    assertThat(toy.conversions).hasValue(1);
    assertThat(
            new ModelImport(store("registrar"))
                .run("acme/tiny", Optional.of("fp32"), Optional.of("mine"), _ -> {})
                .manifest())
        .isEqualTo(first.named("mine"));
    toy.version++;
    assertThat(add("acme/tiny")).isNotEqualTo(first);
  }

  @Test
  void repairsDamagedFilesAndTheRemainsOfACrash() throws IOException {
    Manifest manifest = add("acme/tiny");
    Files.writeString(store("node").load(manifest, _ -> {}).path(Manifest.WEIGHTS), "WEIGHTZ");
    AtomicWriter.CACHE.write(
        folder.resolve(
            "node/models/tmp/" + manifest.file(Manifest.WEIGHTS).sha256() + "/target/weights"),
        new byte[1]);
    assertThat(store("node").load(manifest, _ -> {}).path(Manifest.WEIGHTS)).hasContent("WEIGHTS");
  }

  @Test
  void refusesASourceWithOtherHashesBeforeConverting() {
    Manifest manifest = add("acme/tiny");
    publish("model.bin", "swapped");
    assertThatThrownBy(() -> store("node").load(manifest, _ -> {}))
        .hasMessageContaining("source files have other hashes");
    assertThat(toy.conversions).hasValue(1);
  }

  @Test
  void refusesAResultWithAnotherHashAndDoesNotConvertAgain() {
    Manifest honest = add("acme/tiny");
    Manifest forged = edited(honest, honest.file(Manifest.WEIGHTS).sha256(), "0".repeat(64));
    ModelStore node = store("node");
    for (int attempt = 0; attempt < 2; attempt++) {
      assertThatThrownBy(() -> node.load(forged, _ -> {}))
          .hasMessageContaining("weights file has another hash");
    }
    assertThat(toy.conversions).hasValue(2);
    assertThat(folder.resolve("node/models/sha256")).doesNotExist();
  }

  @Test
  void aManifestCannotBorrowTheStoredFilesOfAnotherModel() throws IOException {
    Manifest small = add(localFolder().toString());
    Manifest large = add("acme/tiny");
    Manifest forged =
        new Manifest(
            large.name(),
            "toy",
            "fp32",
            8,
            large.source(),
            small.files(),
            Map.of(),
            large.bands(),
            Map.of());
    assertThatThrownBy(() -> store("registrar").load(forged, _ -> {}))
        .hasMessageContaining("another hash");
    Manifest otherSettings = edited(large, "\"settings\":{}", "\"settings\":{\"a\":\"b\"}");
    assertThatThrownBy(() -> store("registrar").load(otherSettings, _ -> {}))
        .hasMessageContaining("other files or settings");
  }

  @Test
  void downloadsNothingThatTheWorkloadWouldNotSelect() {
    Manifest forged = edited(add("acme/tiny"), "model.bin", "README.md");
    hub.downloads.clear();
    assertThatThrownBy(() -> store("node").load(forged, _ -> {}))
        .hasMessageContaining("not those of a model");
    assertThat(hub.downloads).isEmpty();
  }

  private static Manifest edited(Manifest manifest, String original, String replacement) {
    String text = new String(ManifestJson.write(manifest), StandardCharsets.UTF_8);
    return ManifestJson.parse(text.replace(original, replacement).getBytes(StandardCharsets.UTF_8));
  }

  @Test
  void refusesAnUnsupportedModelBeforeDownloadingItsWeights() {
    publish("config.json", "{\"model_type\":\"other\"}");
    assertThatThrownBy(() -> add("acme/tiny")).hasMessage("Unsupported architecture.");
    assertThat(hub.downloads).containsExactly("config.json 0");
    hub.files.remove("model.bin");
    assertThatThrownBy(() -> add("acme/tiny"))
        .hasMessageContaining("has no model that Assay can run");
  }

  @Test
  void aLocalModelIsPulledFromItsSourceOrItsConvertedFiles() throws IOException {
    Path local = localFolder();
    Manifest manifest = add(local.toString());
    assertThat(manifest.name()).isEqualTo("my_model");
    assertThatThrownBy(() -> store("a").load(manifest, _ -> {}))
        .hasMessageContaining("models pull my_model --from");
    assertThat(store("a").loadFrom(manifest, local, _ -> {}).path(Manifest.WEIGHTS))
        .hasContent("LOCAL");
    assertThat(
            store("b")
                .loadFrom(manifest, folder.resolve("a/models/sha256"), _ -> {})
                .path(Manifest.WEIGHTS))
        .hasContent("LOCAL");
    assertThat(local.resolve("config.json")).exists();

    Files.writeString(local.resolve("model.bin"), "other");
    assertThatThrownBy(() -> store("c").loadFrom(manifest, local, _ -> {}))
        .hasMessageContaining("hash of model.bin");
    assertThat(add(local.toString()).files()).isNotEqualTo(manifest.files());
  }

  @Test
  void refusesABadSourceOrNameAtOnce() throws IOException {
    String local = localFolder().toString();
    assertThatThrownBy(() -> ModelImport.name(local, Optional.of("acme/tiny")))
        .hasMessageContaining("hub id of its own source");
    assertThatThrownBy(() -> ModelImport.name("./missing.gguf", Optional.empty()))
        .hasMessageContaining("not an existing file");
  }
}
