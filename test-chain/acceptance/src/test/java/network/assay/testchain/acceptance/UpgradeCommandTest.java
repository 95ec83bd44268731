package network.assay.testchain.acceptance;

import static network.assay.testchain.acceptance.Steps.giveCoins;
import static network.assay.testchain.acceptance.Steps.until;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.reports.Distributor;
import network.assay.contracts.client.reports.RewardCalls;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.service.Json;
import network.assay.testchain.devnet.Devnet;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** The doctor and the upgrade on a deployment of commit de007ee. The last tests change it. */
@Tag("integration")
@Timeout(600)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@NeedsAnvil("It moves the time past the vault's module delay of 14 days.")
class UpgradeCommandTest {
  @TempDir static Path folder;
  private static ReleasedNetwork network;
  private static Devnet devnet;
  private static Path oldBook;

  @BeforeAll
  @Timeout(600)
  static void deploy() throws IOException {
    network = ReleasedNetwork.prepare(folder, List.of());
    devnet = network.devnet();
    oldBook = devnet.layout().deployment();
  }

  @AfterAll
  static void stop() {
    network.close();
  }

  @Test
  @Order(1)
  void theDoctorNamesEachKnownFaultAndStillSucceeds() {
    List<String> notes = network.doctorNotes(oldBook);

    assertThat(notes).anyMatch(note -> note.matches("contract version: .*de007ee.*"));
    assertThat(notes)
        .anyMatch(note -> note.contains("return 110 % of fees"))
        .filteredOn(note -> note.startsWith("known fault") && !note.contains("110 %"))
        .allMatch(note -> note.contains("assay deploy --network FILE --upgrade"))
        .extracting(note -> note.substring(note.indexOf('(') + 1, note.indexOf(')')))
        .containsExactly(
            "escape from a slash",
            "short outages are fraud",
            "unbounded top-ups",
            "escape from a metered slash",
            "free challenges unseat the panel",
            "an open case blocks appeals",
            "an undrawn panel costs the bond",
            "late reward veto");
  }

  @Test
  @Order(2)
  void thePlanFitsTheKeptCommitteeAndSendsNothing() throws IOException {
    long nonce = nonce("funder");

    JsonNode plan = network.upgrade(network.networkFile("funder"), "--plan");

    assertThat(plan.path("transactions").findValuesAsString("contract"))
        .contains("JobMarket", "Settlement", "RateMarket", "DisputeCourt", "InferenceMarket")
        .contains("AnswerRouter", "AnswerRouterV2")
        .doesNotContain("TokenVault", "StakeManager", "OracleCommittee", "OracleStake");
    assertThat(plan.path("proposals").findValuesAsString("state"))
        .containsExactly("UNPROPOSED", "LATER");
    assertThat(plan.path("warnings").toString())
        .contains("market.windowMaxS is shortened from 3600 to 3540 s");
    assertThat(nonce("funder")).isEqualTo(nonce);
  }

  @Test
  @Order(3)
  void anUpgradeThatCannotWorkIsRefusedBeforeAnyTransaction() throws IOException {
    long nonce = nonce("funder");

    Path longVotes = edited("\"answersAfterS\": 600", "\"answersAfterS\": 2000");
    Files.writeString(
        longVotes,
        Files.readString(longVotes)
            .replace("\"voteWindowS\": 60", "\"voteWindowS\": 900")
            .replace(": 7832", ": 9999"));
    assertThat(refusal(longVotes, oldBook, network.newBook())).contains("allow only 600 s");
    assertThat(refusal(network.networkFile("funder"), oldBook, oldBook))
        .contains("belongs to other contracts");
    assertThat(nonce("funder")).isEqualTo(nonce);
  }

  @Test
  @Order(4)
  void governanceWritesTheDueProposalForASafe() throws IOException {
    Path file = network.networkFile("operator");
    giveCoins(devnet, devnet.layout().key("operator").address());
    Path batch = folder.resolve("safe.json");
    Address proposer = devnet.layout().key("funder").address();

    ReleasedNetwork.Output output =
        ReleasedNetwork.run(
            "governance",
            "propose",
            "upgrade",
            "--network=" + file,
            "--deployment=" + oldBook,
            "--state=" + folder.resolve("governance"),
            "--safe=" + proposer,
            "--out=" + batch);

    assertThat(output.exitCode()).as("%s", output.json()).isZero();
    assertThat(
            Json.mapper().readTree(Files.readString(batch)).at("/transactions/0/data").asString())
        .startsWith("0x")
        .isEqualTo(output.json().at("/proposals/0/data").asString());
  }

  @Test
  @Order(5)
  void anAccountWithoutRightsUpgradesWithTheCallsThatAProposerSends() throws Exception {
    Path file = network.networkFile("operator");
    giveCoins(devnet, devnet.layout().key("operator").address());

    network.awaitDelay(proposed(file, 0));
    assertThat(
            ReleasedNetwork.run(
                    "governance",
                    "ls",
                    "--network=" + file,
                    "--deployment=" + oldBook,
                    "--state=" + folder.resolve("governance"))
                .json()
                .toString())
        .contains("as a vault module", "Let the emergency role call veto()")
        .doesNotContain("Unknown");
    JsonNode activation = proposed(file, 1);
    assertThat(network.doctorNotes(oldBook)).anyMatch(note -> note.contains("The timelock added"));
    long nonce = nonce("operator");
    network.passTime(Duration.ofDays(13).toSeconds()); // The vault's module delay is 14 days.
    assertThat(network.upgrade(file, "--yes").path("status").asString()).isEqualTo("waiting");
    assertThat(nonce("operator")).as("transactions before the delay is over").isEqualTo(nonce);
    assertThat(devnet.contracts().market().newJobsPaused()).isFalse();
    assertThat(network.newBook()).doesNotExist();

    network.awaitDelay(activation);
    assertThat(network.upgrade(file, "--yes").path("status").asString()).isEqualTo("upgraded");
    byte[] written = Files.readAllBytes(network.newBook());
    Files.delete(network.newBook());
    network.upgrade(file, "--yes");

    assertThat(network.newBook()).hasBinaryContent(written);
    assertThat(nonce("operator")).isEqualTo(nonce + 1);
    assertThat(devnet.contracts().market().newJobsPaused()).isTrue();
    assertThat(
            new AssayContracts(devnet.rpc(), Deployment.parse(written)).market().liabilityWindowS())
        .isEqualTo(120);
    assertThat(
            RewardCalls.of(new AssayContracts(devnet.rpc(), Deployment.parse(written)))
                .orElseThrow()
                .distributors())
        .allMatch(Distributor::isPublishedByCommittee);
    assertThat(network.doctorNotes(network.newBook()))
        .anyMatch(note -> note.startsWith("drawn panels"))
        .filteredOn(note -> note.startsWith("known fault"))
        .singleElement()
        .asString()
        .contains("a committee gains from its own orders");
    assertThat(refusal(file, network.newBook(), folder.resolve("again.json")))
        .contains("nothing to upgrade");
  }

  /** Runs the upgrade, sends the call that it prints as a proposer, and returns that proposal. */
  private static JsonNode proposed(Path file, int index) throws Exception {
    JsonNode printed = network.upgrade(file, "--yes").path("proposals").path(index);
    assertThat(printed.path("state").asString()).isEqualTo("UNPROPOSED");
    Address proposer = devnet.layout().key("funder").address();
    network.call("anvil_impersonateAccount", proposer.hex());
    long nonce = nonce("funder");
    network.call(
        "eth_sendTransaction",
        Map.of(
            "from", proposer.hex(),
            "to", printed.path("timelock").asString(),
            "data", printed.path("data").asString()));
    until("the proposal", () -> nonce("funder") > nonce);
    return network.upgrade(file, "--plan").path("proposals").path(index);
  }

  private static Path edited(String from, String to) throws IOException {
    Path file = network.networkFile("funder");
    return Files.writeString(file, Files.readString(file).replace(from, to));
  }

  private static String refusal(Path file, Path from, Path to) {
    ReleasedNetwork.Output output = network.deploy(file, from, to, "--yes");
    assertThat(output.exitCode()).as("%s", output.json()).isEqualTo(3);
    return output.json().path("error").asString();
  }

  private static long nonce(String key) {
    String account = devnet.layout().key(key).address().hex();
    return devnet.rpc().read("a nonce", node -> node.nonceLatest(account));
  }
}
