package network.assay.contracts.cli.network;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.List;
import java.util.Map;
import network.assay.contracts.cli.ContractsCommand;
import network.assay.contracts.cli.config.DescriptionFile;
import network.assay.contracts.cli.config.FirstModel;
import network.assay.contracts.cli.config.NetworkFile;
import network.assay.contracts.client.assay.ModelCalls;
import network.assay.contracts.client.testing.AnvilProcess;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.service.Json;
import network.assay.contracts.service.compose.ComposeProject.Service;
import network.assay.contracts.service.network.NetworkAddress;
import network.assay.testchain.fixtures.TestJvm;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The changes to a team's folder that use its chain. A script replaces {@code models prepare}. */
@Tag("integration")
class RpcAndSellTest {
  @TempDir Path temporary;
  private ReleasedFolder folder;
  private AnvilProcess chain;

  @BeforeEach
  void start() throws Exception {
    folder = ReleasedFolder.unpack(temporary);
    chain = folder.startChain();
  }

  @AfterEach
  void stop() {
    System.clearProperty("assay.launcher");
    chain.close();
  }

  @Test
  void newEndpointsReachEveryRoleAndAreNotPublished() throws Exception {
    String published = folder.text("deployments/31337-network.json");

    assertThat(folder.run("rpc", chain.url().toString()))
        .contains("id stay the same", "up --detach --wait")
        .endsWith("exit 0");

    for (Service role : NetworkSetup.services()) {
      assertThat(folder.text(role.folder() + "/" + role.role() + ".json"))
          .contains(Json.write(List.of(chain.url())));
      assertThat(folder.service(role.name())).contains("CONFIG_HASH");
    }
    NetworkFile file = NetworkFile.read(folder.team().networkFile());
    assertThat(file.rpc()).containsExactly(chain.url());
    assertThat(folder.text("deployments/31337-network.json")).isEqualTo(published);
    assertThat(DescriptionFile.publicRpc(file))
        .isEqualTo(NetworkAddress.parse(folder.team().description().toString()).load().rpc());
  }

  @Test
  void oneWrongEndpointChangesNoFileAndShowsNoApiKey() throws Exception {
    Map<Path, String> before = folder.contents();
    try (AnvilProcess empty = AnvilProcess.start()) {
      String urls = chain.url() + "," + empty.url() + "/?key=secret";
      assertThat(folder.run("rpc", urls))
          .contains("does not show this network's contracts")
          .doesNotContain("secret");
      empty.ask("anvil_setChainId", 5);
      assertThat(folder.run("rpc", urls)).contains("is on chain 5").doesNotContain("secret");
    }
    assertThat(folder.contents()).isEqualTo(before);
  }

  @Test
  void aModelIsSoldOnceItsProposalIsDue() throws Exception {
    assertThat(folder.run("rpc", chain.url().toString())).endsWith("exit 0");
    chain.ask("evm_setTime", chain.nowS());
    chain.ask("anvil_setIntervalMining", 1);
    prepare("hub/second", "embedding");
    String provider = folder.service("provider");
    Path batch = temporary.resolve("batch.json");

    // The proposer's address stands in for a Safe.
    String safe = "--safe=" + AnvilProcess.FUNDED_KEY.address();
    assertThat(folder.run("sell", "hub/second", safe, "--out=" + batch)).contains("Wrote " + batch);
    assertThat(batch).content().contains("transactions");
    assertThat(folder.run("sell", "hub/second")).contains("The listing is proposed");
    assertThat(folder.text("provider/agent.json")).doesNotContain("hub/second");

    chain.pass(604_800);
    assertThat(folder.run("sell", "hub/second")).contains("now sells it", "up --detach --wait");

    assertThat(folder.json("provider/agent.json").at("/inference/models").toString())
        .isEqualTo("[\"HuggingFaceTB/SmolLM2-135M-Instruct\",\"hub/second\"]");
    assertThat(folder.json("network.jsonc").path("models")).hasSize(2);
    assertThat(folder.service("provider")).isNotEqualTo(provider);
    Map<Path, String> once = folder.contents();
    assertThat(folder.run("sell", "hub/second")).contains("now sells it");
    prepare("hub/large", "chat-checkpoint");
    assertThat(folder.run("sell", "hub/large")).contains("needs vLLM");
    assertThat(folder.contents()).isEqualTo(once);
  }

  private void prepare(String name, String kind) throws Exception {
    String manifest = Json.write(Map.of("name", name, "kind", kind));
    Bytes32 hash =
        Bytes32.of(MessageDigest.getInstance("SHA-256").digest(manifest.getBytes(UTF_8)));
    var terms = new ModelCalls.Terms(Keccak.hashUtf8(name), hash, hash, "BF16", 1, 1);
    Files.writeString(
        temporary.resolve("assay.model"), Json.write(new FirstModel(name, terms, manifest)));
    Path launcher = temporary.resolve("assay");
    List<String> java =
        TestJvm.java("-Dassay.launcher=" + launcher, ContractsCommand.class.getName()).command();
    Files.writeString(
        launcher,
        "#!/bin/sh\n[ $1 = models ] && exec cat \"$0.model\"\nexec '%s' \"$@\"\n"
            .formatted(String.join("' '", java)));
    assertThat(launcher.toFile().setExecutable(true)).isTrue();
    System.setProperty("assay.launcher", launcher.toString());
  }
}
