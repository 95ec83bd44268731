package network.assay.contracts.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.List;
import java.util.Map;
import network.assay.contracts.cli.config.FirstModel;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.ModelCalls;
import network.assay.contracts.client.deploy.Deployer;
import network.assay.contracts.client.rpc.RpcConfig;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.testing.AnvilProcess;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.service.Json;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A script replaces {@code assay models prepare}. TestnetTest runs the real command. */
@Tag("integration")
class FirstModelTest {
  @TempDir Path folder;

  @AfterEach
  void forgetLauncher() {
    System.clearProperty("assay.launcher");
  }

  @Test
  void deployListsModelsAsTheGovernorsOnceAndOnlyOnTheFirstDay() throws Exception {
    Path launcher = Files.writeString(folder.resolve("assay"), "#!/bin/sh\ncat \"$0.$5\"\n");
    assertThat(launcher.toFile().setExecutable(true)).isTrue();
    System.setProperty("assay.launcher", launcher.toString());
    Bytes32 first = prepared("first");
    prepared("late");
    DeployedNetwork network = DeployedNetwork.deploy(folder);
    try (AnvilProcess chain = network.chain();
        RpcEndpoints rpc =
            RpcEndpoints.open(RpcConfig.of(List.of(chain.url()), network.at().chainId()))) {
      AssayContracts contracts = new AssayContracts(rpc, network.at());
      assertThat(deploy(network, "first", "missing"))
          .contains("missing cannot be listed")
          .endsWith("exit 3");
      assertThat(contracts.catalog().count()).isZero();

      assertThat(deploy(network, "first")).contains("listed as " + first).endsWith("exit 0");
      chain.ask("evm_mine", contracts.models().foundingEndsAtS() + 1);
      assertThat(deploy(network, "first", "late"))
          .contains("listed as " + first, "governance propose list-model");

      assertThat(contracts.catalog().count()).isOne();
      assertThat(contracts.catalog().entry(0).registrar()).isEqualTo(contracts.models().governor());
      assertThat(Deployer.creations(rpc, network.at())).containsKey(network.at().market());
      listByProposal(network, contracts);
    }
  }

  private void listByProposal(DeployedNetwork network, AssayContracts contracts) throws Exception {
    Files.createDirectory(folder.resolve("assay.hub"));
    Bytes32 id = prepared("hub/later");
    String options =
        " --network=%s --deployment=%s --state=%s"
            .formatted(network.networkFile(), network.book(), folder);
    String propose = "governance propose list-model --convert hub/later" + options;
    assertThat(DeployedNetwork.run(propose.split(" "))).contains("listed by the network as " + id);
    network.chain().pass(60);
    assertThat(DeployedNetwork.run(("governance execute" + options).split(" "))).endsWith("exit 0");

    assertThat(contracts.catalog().entry(1).id()).isEqualTo(id);
    assertThat(contracts.catalog().entry(1).registrar()).isEqualTo(contracts.models().governor());
    assertThat(DeployedNetwork.run(propose.split(" "))).contains("nothing to propose");
  }

  private Bytes32 prepared(String name) throws Exception {
    String manifest = Json.write(Map.of("name", name));
    Bytes32 hash =
        Bytes32.of(
            MessageDigest.getInstance("SHA-256").digest(manifest.getBytes(StandardCharsets.UTF_8)));
    var terms = new ModelCalls.Terms(Keccak.hashUtf8(name), hash, hash, "BF16", 1, 1);
    Files.writeString(
        folder.resolve("assay." + name), Json.write(new FirstModel(name, terms, manifest)));
    return terms.id();
  }

  private String deploy(DeployedNetwork network, String... models) throws IOException {
    String text =
        Files.readString(network.networkFile())
            .replace("\"models\": []", "\"models\": " + Json.write(models));
    return DeployedNetwork.runDeploy(
        Files.writeString(folder.resolve("models.jsonc"), text), network.book());
  }
}
