package network.assay.oracle.models.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import network.assay.contracts.service.CacheFiles;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.models.Workloads;
import network.assay.oracle.models.gguf.ByteModel;
import network.assay.oracle.models.hub.Hub;
import network.assay.oracle.models.hub.MockHub;
import network.assay.oracle.models.llama.LlamaInstallation;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A real chat import from a hub on loopback. */
@Tag("integration")
class HubChatModelTest {
  @TempDir Path folder;
  @AutoClose private final MockHub hub = new MockHub();
  private Manifest manifest;

  HubChatModelTest() throws IOException {}

  @BeforeEach
  void register() throws IOException {
    assumeTrue(LlamaInstallation.find().isPresent(), "llama.cpp is not installed");
    hub.files.put(
        "model-F32.gguf",
        Files.readAllBytes(ByteModel.publish(folder.resolve("model"), ByteModel.Layout.DENSE)));
    manifest =
        new ModelImport(store("registrar"))
            .run(MockHub.REPOSITORY, Optional.empty(), _ -> {})
            .manifest();
  }

  private ModelStore store(String machine) {
    Path home = folder.resolve(machine);
    return new ModelStore(home.resolve("models"), new Hub(hub.environment(home)), Workloads.all());
  }

  @Test
  void aCoordinatorStoresOnlyTheTokenizer() throws IOException {
    assertThat(store("coordinator").loadTokenizer(manifest, _ -> {}).paths())
        .containsOnlyKeys(Manifest.TOKENIZER);
    assertThat(CacheFiles.list(folder.resolve("coordinator")))
        .allMatch(file -> file.endsWith(manifest.file(Manifest.TOKENIZER).sha256()));
  }

  @Test
  void aHubNameNeedsACommitAndTheFilesThatItsOwnerPublished() {
    hub.history = List.of("d".repeat(40), MockHub.COMMIT);
    assertThat(store("after a new commit").load(manifest, _ -> {}).manifest().hasReference())
        .isTrue();

    hub.files.put("model-BF16.gguf", new byte[1]);
    assertThatThrownBy(() -> store("other files").load(manifest, _ -> {}))
        .hasMessageContaining("not those that the repository publishes");

    hub.history = List.of("d".repeat(40));
    assertThat(store("pull request").load(manifest.named("mine"), _ -> {}).paths())
        .containsKey(Manifest.WEIGHTS);
    assertThatThrownBy(() -> store("pull request").load(manifest, _ -> {}))
        .hasMessageContaining("not on the repository's main branch");

    hub.files.remove("model-BF16.gguf");
    ModelStore store = store("quantised");
    Manifest quantized =
        new ModelImport(store)
            .run(
                MockHub.REPOSITORY + "@" + MockHub.COMMIT,
                Optional.of("Q8_0"),
                Optional.of("mine"),
                _ -> {})
            .manifest();
    assertThatThrownBy(() -> store.load(quantized.named(MockHub.REPOSITORY), _ -> {}))
        .hasMessageContaining("main branch");
  }
}
