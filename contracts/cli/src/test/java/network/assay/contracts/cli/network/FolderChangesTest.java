package network.assay.contracts.cli.network;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import network.assay.contracts.service.AssayVersion;
import network.assay.contracts.service.compose.ComposeProject;
import network.assay.contracts.service.network.NetworkAddress;
import network.assay.testchain.fixtures.ShippedProgram;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The changes to a team's folder that need no chain. */
class FolderChangesTest {
  private static final String TARGETS = "config/prometheus/prometheus.yml";
  private static final String FOLLOWED = "coordinator/team-network.json";

  @TempDir Path temporary;
  private final @Nullable String home = System.getProperty("assay.home");
  private ReleasedFolder folder;
  private TeamServices services;

  @BeforeEach
  void unpack() throws Exception {
    folder = ReleasedFolder.unpack(temporary);
    services = new TeamServices(folder.team());
    System.setProperty("assay.home", ShippedProgram.CHECKOUT.toString());
  }

  @AfterEach
  void restoreHome() {
    if (home == null) {
      System.clearProperty("assay.home");
    } else {
      System.setProperty("assay.home", home);
    }
  }

  @Test
  void aMoveOnThisMachineChangesThePortsAndRecreatesOnlyThatContainer() throws Exception {
    String id = id();
    String moved = folder.service("oracle-2");
    String others = folder.text("compose.yaml").replace(moved, "");
    String config = folder.text("oracle-2/oracle.json");

    assertThat(folder.run("move", "oracle-2", "127.0.0.1:7811"))
        .contains(services.upCommand())
        .endsWith("exit 0");

    assertThat(folder.text("oracle-2/oracle.json")).isEqualTo(config.replace(":771", ":781"));
    assertThat(folder.text("network.jsonc")).contains("\"127.0.0.1:7811\"}, // oracle-2");
    assertThat(folder.text(FOLLOWED)).contains(":7811").doesNotContain(":7711");
    assertThat(id()).isEqualTo(id);
    assertThat(folder.service("oracle-2")).isNotEqualTo(moved);
    assertThat(folder.text("compose.yaml").replace(folder.service("oracle-2"), ""))
        .isEqualTo(others);
    assertThat(address("oracle-2")).isEqualTo("127.0.0.1:7811");

    Map<Path, String> once = folder.contents();
    assertThat(folder.run("move", "oracle-2", "127.0.0.1:7811")).endsWith("exit 0");
    assertThat(folder.contents()).isEqualTo(once);
  }

  @Test
  void aMoveToAnotherHostRemovesTheServiceForGood() throws Exception {
    assertThat(folder.run("move", "panel-4", "judge.example:7701")).contains("move the folder");

    assertThat(folder.json("panel-4/oracle.json").path("peerListen").asString())
        .isEqualTo("0.0.0.0:7702");
    assertThat(folder.text("network.jsonc")).contains("@judge.example:7701\", // panel-4");
    assertThat(folder.text("compose.yaml")).contains("panel-4: {<<: *assay, scale: 0}");
    assertThat(folder.text("compose.yaml")).doesNotContain("./panel-4").contains("./coordinator");
    assertThat(folder.text(TARGETS)).doesNotContain("panel-4").contains("panel-3");

    Files.move(folder.root().resolve("panel-4"), temporary.resolve("moved"));
    assertThat(address("panel-4")).isEqualTo("judge.example:7701");
    assertThat(folder.run("move", "panel-4", "127.0.0.1:7771")).endsWith("exit 0");
    assertThat(services.has("panel-4")).isFalse();
    assertThat(folder.root().resolve("panel-4")).doesNotExist();
  }

  @Test
  void anOutsidersMoveOnlyPublishesItsAddress() throws Exception {
    String key = folder.team().account("oracle-4/oracle.key").hex();
    folder.edit("network.jsonc", key, "0x" + "12".repeat(20));
    String before = folder.text("compose.yaml") + folder.text("oracle-4/oracle.json");

    assertThat(folder.run("move", "oracle-4", "127.0.0.1:7732")).contains("uses 7734");
    assertThat(folder.run("move", "oracle-4", "other.example:7701")).endsWith("exit 0");

    assertThat(folder.text(FOLLOWED)).contains("other.example:7701");
    assertThat(folder.text("compose.yaml") + folder.text("oracle-4/oracle.json")).isEqualTo(before);
  }

  @ParameterizedTest
  @CsvSource({
    "127.0.0.1:7698, uses 7701",
    "localhost:7744, uses 7744",
    "127.0.0.1:8478, uses 8480",
    "127.0.0.1:7609, uses 7609",
    "127.0.0.1:65534, from 1 to 65535",
    "http://x, Expected an address"
  })
  void aRefusedMoveChangesNoFile(String address, String cause) throws Exception {
    Map<Path, String> before = folder.contents();

    assertThat(folder.run("move", "oracle-2", address)).contains(cause).endsWith("exit 3");

    assertThat(folder.contents()).isEqualTo(before);
  }

  @Test
  void anUpdateReplacesEditedTagsAndRulesButAddsNothing() throws Exception {
    folder.edit("compose.yaml", folder.service("panel-1"), "");
    folder.edit(
        "compose.yaml", "localhost/assay:0.6.0-SNAPSHOT", "'hub.example:5000/assay:old' # ours");
    folder.edit("compose.yaml", "  oracle-1:\n", "  oracle-1:\n    image: localhost/assay:new\n");
    Files.writeString(folder.root().resolve("config/prometheus/oracle-alerts.yml"), "old");
    String image = "image: hub.example:5000/assay:" + AssayVersion.NUMBER;

    assertThat(folder.run("update")).contains(services.upCommand()).endsWith("exit 0");

    assertThat(folder.text("compose.yaml"))
        .contains(image + " # ours", "image: prom/prometheus:v3.5.0")
        .doesNotContain("panel-1", "\nname:");
    assertThat(folder.service("oracle-1")).contains(image);
    assertThat(folder.service("prometheus")).contains("CONFIG_HASH");
    assertThat(folder.root().resolve("config/prometheus/oracle-alerts.yml"))
        .hasSameTextualContentAs(ComposeProject.shippedMonitoring().resolve("oracle-alerts.yml"));

    assertThat(folder.run("update", "--image=a b")).endsWith("exit 3");
    assertThat(folder.run("update", "--image=other:1")).endsWith("exit 0");
    assertThat(folder.text("compose.yaml")).contains("image: other:1").doesNotContain(image);
    assertThat(folder.run("update", "--image=other:99.0.0")).endsWith("exit 0");
    assertThat(folder.run("update")).contains("no downgrade").endsWith("exit 3");
  }

  @Test
  void anUnpackedBackupGoesToTheContainersUserAndEditsKeepOwnerAndMode() throws Exception {
    Path config = folder.root().resolve("panel-1/oracle.json");
    Files.deleteIfExists(folder.root().resolve("models"));
    services.refresh();
    Map<String, Object> access = Files.readAttributes(config, "unix:uid,gid,mode");

    assertThat(folder.run("move", "panel-1", "127.0.0.1:7841")).endsWith("exit 0");

    assertThat(Files.readAttributes(config, "unix:uid,gid,mode")).isEqualTo(access);
    assertThat(folder.text("compose.yaml")).contains("user: \"" + access.get("uid") + ":");
    for (String name : List.of("models", "panel-1/data", "provider/provider.key")) {
      assertThat(Files.getAttribute(folder.root().resolve(name), "unix:uid"))
          .isEqualTo(access.get("uid"));
    }
  }

  @Test
  void onlyANewComposeFileGetsAName() throws Exception {
    var project = new ComposeProject(folder.root(), NetworkSetup.services(), Optional.empty());
    project.write("assay-1");
    assertThat(folder.text("compose.yaml")).doesNotContain("assay-1");

    Files.delete(services.file());
    project.write("assay-1");
    assertThat(folder.text("compose.yaml")).startsWith("name: assay-1\n").contains("grafana:13.2");
  }

  private String address(String seat) {
    return folder.team().node(Seat.named(seat), "127.0.0.1").address().orElseThrow();
  }

  private String id() {
    return NetworkAddress.parse(folder.root().resolve(FOLLOWED).toString()).load().id();
  }
}
