package network.assay.contracts.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import network.assay.contracts.client.assay.CheckResult;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.check.DeploymentCheck;
import network.assay.contracts.client.governance.Units;
import network.assay.contracts.client.rpc.RpcConfig;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.service.Json;
import network.assay.contracts.service.network.DeploymentFile;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** A network whose test dollar only the team mints. TeamNetworkTest relays an invitation. */
@Tag("integration")
class InvitationTest extends WalletNetwork {
  private static final Address SAFE = Address.fromHex("0x" + "5a".repeat(20));

  @BeforeAll
  static void deployWithAMinter() throws IOException {
    Path file = folder.resolve("network.jsonc");
    Files.writeString(
        file, Files.readString(file).replace("\"models\"", "\"minter\": \"deployer\", \"models\""));
    JsonNode deployed =
        run("deploy --yes --network=%s --out=%s/team.json --state=%2$s".formatted(file, folder));
    description = Path.of(deployed.at("/network/file").asString());
  }

  private static void withGas(String wallet) {
    field("team", "wallet faucet --dollars=0 --eth=1 " + create(wallet), "/accounts/0/gasWei");
  }

  @Test
  void onlyTheTeamMints() {
    funded("outsider");
    assertThat(error("outsider", "wallet faucet --dollars=200")).contains("wallet redeem CODE");
    assertThat(error("outsider", "wallet invite")).contains("Only the team's account");
  }

  @Test
  void aCodeWorksOnceAndUntilItExpires() {
    withGas("guest");
    withGas("late");
    JsonNode codes =
        run("wallet invite --dollars=2.50 --count=3 --valid=1h" + options("team")).path("codes");
    String first = "wallet redeem " + codes.get(0).asString();

    assertThat(field("guest", first, "/wallet")).isEqualTo("2500000");
    assertThat(error("late", first)).contains("used, expired");
    String leaked = codes.get(2).asString();
    assertThat(
            field(
                "team",
                "wallet invite --cancel " + codes.get(0).asString() + " " + leaked,
                "/cancelled"))
        .isEqualTo("1");
    assertThat(error("late", "wallet redeem " + leaked)).contains("used, expired");
    chain.pass(3_601);
    assertThat(error("late", "wallet redeem " + codes.get(1).asString())).contains("used, expired");
    assertThat(error("late", "wallet redeem 0x12")).contains("64 hexadecimal digits");
  }

  @Test
  void aSafeSucceedsTheMinterAndDoesAllItsSteps() throws IOException {
    String team = field("team", "wallet minter", "/minter");
    withGas("invited");
    assertThat(error("team", "wallet minter " + Address.ZERO)).contains("the zero address");
    assertThat(error("invited", "wallet minter " + SAFE)).contains("Only the team's account");
    assertThat(error("team", "wallet invite --safe=" + SAFE)).contains(team);

    assertThat(field("team", "wallet minter " + SAFE, "/minter")).isEqualTo(SAFE.hex());
    assertThat(field("team", "wallet minter " + SAFE, "/minter")).isEqualTo(SAFE.hex());
    assertThat(error("team", "wallet invite")).contains(SAFE.hex());
    try (RpcEndpoints rpc = RpcEndpoints.open(RpcConfig.of(List.of(chain.url()), CHAIN_ID))) {
      assertThat(DeploymentCheck.run(rpc, DeploymentFile.read(folder.resolve("team.json"))))
          .filteredOn(CheckResult::isBad)
          .isEmpty();
    }

    JsonNode codes = asSafe("wallet invite --dollars=3 --count=2").path("codes");
    asSafe("wallet invite --cancel " + codes.get(0).asString());
    asSafe("wallet faucet --dollars=5 " + create("invited"));
    assertThat(error("invited", "wallet redeem " + codes.get(0).asString())).contains("used");
    assertThat(field("invited", "wallet redeem " + codes.get(1).asString(), "/wallet"))
        .isEqualTo("8000000");
    assertThat(error("team", "wallet faucet --eth=1 --safe=" + SAFE + " " + team))
        .contains("only mints");

    asSafe("wallet minter " + team);
    assertThat(field("team", "wallet minter", "/minter")).isEqualTo(team);
  }

  /** Runs the command without a key, and sends its batch from the Safe's address. */
  private static JsonNode asSafe(String command) throws IOException {
    Path batch = folder.resolve("batch.json");
    Files.deleteIfExists(batch);
    JsonNode result = run(command + " --safe=" + SAFE + " --out=" + batch + options("no-key"));
    assertThat(result.path("file").asString()).as("%s", result).isEqualTo(batch.toString());
    for (JsonNode call : Json.mapper().readTree(batch).required("transactions")) {
      chain.as(SAFE, Units.address(call.path("to").asString()), call.path("data").asString());
    }
    return result;
  }

  @Test
  void theSourcesForExplorersLeaveOutAnOlderToken() throws IOException {
    Path file = folder.resolve("team.json");
    Deployment book = DeploymentFile.read(file);
    String hash = book.contracts().get("TeamDollar").initCodeHash().hex();
    String older = Files.readString(file).replace(hash, Bytes32.ZERO.hex());
    VerificationInputs inputs = new VerificationInputs(Path.of(".."));

    assertThat(inputs.write(book, folder.resolve("sources"))).containsKey("TeamDollar");
    assertThat(inputs.write(Deployment.parse(older.getBytes(UTF_8)), folder.resolve("older")))
        .containsKey("JobMarket")
        .doesNotContainKey("TeamDollar");
  }
}
