package network.assay.contracts.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.service.network.CheckedNetwork;
import network.assay.contracts.service.network.NetworkAddress;
import network.assay.contracts.service.network.NetworkDescription;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** The network description, {@code wallet} and {@code stake}, on a chain other than 31337. */
@Tag("integration")
class JoiningTest extends WalletNetwork {
  private static CheckedNetwork check(String json, List<String> progress) {
    return CheckedNetwork.check(
        NetworkDescription.parse(json.getBytes(UTF_8), "it"), List.of(), progress::add);
  }

  @Test
  void describePublishesAMoveWithoutTheKeyAndKeepsTheId(@TempDir Path other) throws IOException {
    String moved =
        Files.readString(folder.resolve("network.jsonc"))
            .replace("oracle-0.example", "moved.example")
            .replace(folder.resolve("team").toString(), "no-such-key")
            .replace("127.0.0.1", "another-endpoint.example");
    Files.copy(description, other.resolve("book-network.json"));
    Path file = Files.writeString(other.resolve("network.jsonc"), moved);
    Path book = Files.copy(folder.resolve("book.json"), other.resolve("book.json"));

    JsonNode result = run("deploy --describe --network=%s --out=%s".formatted(file, book));

    NetworkDescription written = NetworkAddress.parse(result.at("/network/file").asString()).load();
    assertThat(written.oracles().getFirst().address()).isEqualTo("moved.example");
    assertThat(written.id()).isEqualTo(NetworkAddress.parse(description.toString()).load().id());
  }

  @Test
  void theDescriptionHasNoApiKeyAndMustAgreeWithTheChain() throws IOException {
    String text = Files.readString(description);
    Deployment at = NetworkAddress.parse(description.toString()).load().deployment();
    List<String> progress = new ArrayList<>();

    assertThat(text).doesNotContain("secret");
    assertThat(check(text, progress).committee().keys()).contains(oracle(3));
    assertThatThrownBy(() -> check(text.replace("\"" + CHAIN_ID + "\"", "\"1\""), progress))
        .hasMessageContaining("" + CHAIN_ID);
    assertThatThrownBy(() -> check(text.replace(at.vault().hex(), oracle(0).hex()), progress))
        .hasMessageContaining("code of vault");
    assertThatThrownBy(() -> check(text.replace(at.stake().hex(), at.vault().hex()), progress))
        .hasMessageContaining("code hash of StakeManager");
    String oneLess = text.replaceFirst(oracle(0).hex(), oracle(8).hex());
    check(oneLess, progress);
    assertThat(progress.getLast()).contains("Warning", oracle(0).hex());
    assertThatThrownBy(
            () -> check(oneLess.replaceFirst(oracle(1).hex(), oracle(9).hex()), progress))
        .hasMessageContaining("no address for these members");
  }

  @Test
  void aNewWalletIsKeptAndIsToldThatItNeedsGas() {
    String address = create("empty");

    assertThat(create("empty")).isEqualTo(address);
    assertThat(error("empty", "wallet faucet"))
        .contains(address + " has 0 ETH on chain " + CHAIN_ID, "the chain's own faucet");
    chain.fund(Address.fromHex(address));
    for (int i = 0; i < 2; i++) {
      assertThat(field("empty", "wallet faucet --dollars=2.5", "/accounts/0/wallet"))
          .isEqualTo("2500000");
    }
  }

  @Test
  void whatCannotWorkIsRefusedBeforeAnyTransaction() {
    String address = funded("careless");

    assertThat(error("careless", "stake add 101")).contains("$101.00", "$100.00", "wallet faucet");
    for (String amount : List.of("1e3", "1,5", "0.0000001", "ten")) {
      assertThat(error("careless", "stake add " + amount)).contains("such as 0.50");
    }
    assertThat(error("careless", "stake add 0")).contains("more than 0");
    assertThat(error("careless", "stake unbond all")).contains("has no stake", "--key");
    assertThat(error("careless", "stake withdraw")).contains("No stake is unbonding");
    assertThat(error("careless", "stake delegate " + address + " 1")).contains("itself");
    assertThat(error("careless", "stake delegate " + oracle(0) + " 1")).contains("own stake is $0");
    assertThat(error("careless", "wallet withdraw --to=" + Address.ZERO)).contains("zero address");
    assertThat(error("missing", "wallet balance")).contains("assay wallet new");
    assertThat(chain.ask("eth_getTransactionCount", address, "latest").asString()).isEqualTo("0x0");
  }

  @Test
  void stakeAndDelegationsReturnToTheirWallets() {
    String provider = funded("provider");
    funded("backer");

    field("provider", "stake add 10", "/staked");
    assertThat(field("provider", "stake add 10", "/staked")).isEqualTo("20000000");
    field("backer", "stake delegate " + provider + " 7", "/delegation/amount");
    assertThat(field("provider", "stake status", "/free")).isEqualTo("27000000");
    assertThat(field("backer", "stake undelegate " + provider + " 2.5", "/delegation/amount"))
        .isEqualTo("4500000");
    field("backer", "stake undelegate " + provider + " all", "/delegation/amount");
    assertThat(field("provider", "stake unbond 15", "/unbonding")).isEqualTo("15000000");
    assertThat(error("provider", "stake withdraw")).contains("unbonding until");

    chain.pass(Duration.ofDays(2).toSeconds());

    assertThat(field("provider", "stake withdraw", "/withdrawn")).isEqualTo("15000000");
    assertThat(field("provider", "wallet balance", "/wallet")).isEqualTo("95000000");
    field("backer", "stake withdraw --provider=" + provider, "/withdrawn");
    assertThat(field("backer", "wallet balance", "/wallet")).isEqualTo("100000000");
  }

  @Test
  void aProviderPaysItsDelegatorsLessItsCommission() {
    String provider = funded("sharing");
    funded("patron");
    field("sharing", "stake add 10", "/staked");
    assertThat(error("sharing", "stake pay-delegators 1")).contains("Nobody has delegated");
    assertThat(error("sharing", "stake commission 100%")).contains("can be at most");
    field("patron", "stake delegate " + provider + " 8", "/staked");

    String fromS = field("sharing", "stake commission 10%", "/fromS");
    chain.pass(60);
    assertThat(field("sharing", "stake commission 10%", "/fromS")).isEqualTo(fromS);
    chain.pass(Duration.ofDays(2).toSeconds());
    field("sharing", "stake pay-delegators 2", "/staked");

    assertThat(field("patron", "stake status --provider=" + provider, "/delegation/amount"))
        .isEqualTo("9799999"); // The value of shares is rounded down.
    assertThat(field("sharing", "wallet withdraw", "/withdrawn")).isEqualTo("200000");
  }

  @Test
  void aCommandThatIsKilledAtEachTransactionStakesOnce() throws Exception {
    funded("killed");
    chain.ask("evm_setAutomine", false);
    try {
      for (String step : List.of("Approving", "Depositing", "Staking")) {
        killWhilePending("stake add 5" + options("killed"), step);
      }
    } finally {
      chain.ask("evm_setAutomine", true);
      chain.mine(1);
    }

    assertThat(field("killed", "stake add 5", "/staked")).isEqualTo("5000000");
    assertThat(field("killed", "wallet balance", "/wallet")).isEqualTo("95000000");
  }
}
