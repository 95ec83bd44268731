package network.assay.contracts.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** A network whose test dollar only the team mints. TeamNetworkTest relays an invitation. */
@Tag("integration")
class InvitationTest extends WalletNetwork {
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
}
