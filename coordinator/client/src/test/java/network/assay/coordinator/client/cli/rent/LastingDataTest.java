package network.assay.coordinator.client.cli.rent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import network.assay.contracts.protocol.internal.ContainerSetup;
import network.assay.contracts.protocol.internal.ContainerSetup.Mount;
import network.assay.contracts.protocol.internal.ContainerSetup.Source;
import network.assay.coordinator.client.cli.request.ServiceFiles;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LastingDataTest {
  private final List<String> said = new ArrayList<>();
  private LastingData data;

  /** The folder data is writable in one service, and has the name of a named volume. */
  @BeforeEach
  void readAFile(@TempDir Path folder) throws IOException {
    Files.writeString(Files.createDirectory(folder.resolve("data")).resolve("seed"), "1");
    Files.writeString(Files.createDirectory(folder.resolve("site")).resolve("page"), "1");
    Files.writeString(folder.resolve("app.db"), "1");
    List<Mount> main =
        List.of(
            new Mount(Source.INPUT, "data", "/seen", true),
            new Mount(Source.INPUT, "site", "/site", true),
            new Mount(Source.INPUT, "app.db", "/app.db", false),
            new Mount(Source.VOLUME, "data", "/named", false));
    List<Mount> other =
        List.of(
            new Mount(Source.INPUT, "data", "/data", false),
            new Mount(Source.OUTPUT, "state", "/state", false));
    var db =
        new ContainerSetup.Service(
            "db", "sha256:" + "0".repeat(64), List.of(), false, new TreeMap<>(), "", other);
    Map<String, Path> inputs = new TreeMap<>();
    List.of("data", "site", "app.db").forEach(name -> inputs.put(name, folder.resolve(name)));
    var setup = new ContainerSetup("web", main, List.of(db), List.of(), "", 0);
    data = new LastingData(new ServiceFiles(setup, inputs), Map.of());
  }

  @Test
  void writableFoldersOfEveryServiceAreInTheVolume() {
    ServiceFiles files = data.inVolume(true);

    assertThat(files.setup().allMounts())
        .containsExactly(
            new Mount(Source.FOLDER, "folder.data", "/seen", true),
            new Mount(Source.INPUT, "site", "/site", true),
            new Mount(Source.INPUT, "app.db", "/app.db", false),
            new Mount(Source.VOLUME, "data", "/named", false),
            new Mount(Source.FOLDER, "folder.data", "/data", false),
            new Mount(Source.VOLUME, "folder.state", "/state", false));
    assertThat(files.inputs()).containsOnlyKeys("folder.data", "site", "app.db");
  }

  @Test
  void itListsWhatIsSavedAndWhatIsNot() {
    data.describe("v", true, said::add);

    assertThat(said)
        .contains(
            "Saved in the volume v: /workspace, data, ./data, ./state. Nothing else is saved.",
            "./site is sent, is read-only on the machine, and is not saved.",
            "Warning: ./app.db is sent, is read-only on the machine, and is not saved.");
  }

  @Test
  void aFolderToOverwriteIsNamedByEitherPath() {
    assertThat(List.of("./data", "data/", "/data")).map(data::mountOf).containsOnly("folder.data");
    assertThatThrownBy(() -> data.mountOf("./site")).hasMessageEndingWith("folders: ./data");
  }

  @Test
  void anEarlierAgentKeepsOnlyTheEmptyFolder() {
    data.describe("v", false, said::add);

    assertThat(data.inVolume(false).setup().hasLocalFolders()).isFalse();
    assertThat(said.getFirst()).contains("/workspace, data, ./state.");
    assertThat(said).anyMatch(line -> line.startsWith("Warning: ./data is sent"));
  }

  @Test
  void withoutAVolumeItNamesWhatIsLost() {
    data.describeWithoutVolume(said::add);

    assertThat(said.getFirst()).contains("nothing is saved", "data, ./state");
  }
}
