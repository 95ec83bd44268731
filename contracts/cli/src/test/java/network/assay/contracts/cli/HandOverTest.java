package network.assay.contracts.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import network.assay.contracts.bindings.abi.TimelockControllerAbi;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Hex;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** {@code network hand-over} and {@code network retire}. */
@Tag("integration")
class HandOverTest {
  private static final Address SAFE = Address.fromHex("0x" + "5a".repeat(20));
  private static final Address OPERATOR = Address.fromHex("0x" + "0b".repeat(20));
  private static final long WEEK_S = 604_800;

  @TempDir Path folder;
  private TeamRehearsal team;
  private Path newcomer;

  @BeforeEach
  void deploy() throws IOException {
    team = new TeamRehearsal(folder.resolve("team"));
    newcomer = folder.resolve("newcomer");
  }

  @AfterEach
  void stop() {
    team.close();
  }

  private long timelockS() {
    return team.contracts.governance().timelockDelayS();
  }

  @Test
  void aSafeHandsOverASeatAndTheTeamRetiresItsNode() throws Exception {
    String command =
        "hand-over oracle-4 %s --operator=%s".formatted(team.entry(newcomer), OPERATOR);
    String spend = "propose set oracleBps=65% treasuryBps=25%";
    String kept =
        team.governance(spend + " --plan --json").replaceFirst("(?s).*\"data\":\"(\\w+).*", "$1");
    team.moveRolesTo(SAFE);
    team.chain.as(SAFE, team.contracts.governance().timelock(), kept);
    Map<Path, String> before = team.files();

    assertThat(team.network(command)).contains("not a proposer").endsWith("exit 1");
    assertThat(team.network(command + " --safe=" + SAFE + " --out=" + folder + "/first.json"))
        .contains("Wrote");
    assertThat(team.files()).isEqualTo(before);

    JsonNode waiting = team.withSafe(SAFE, command);
    assertThat(waiting.path("next").asString()).contains("oracle init", "raise the timelock");
    team.awaitDate(waiting);
    assertThat(team.network(command + " --safe=" + SAFE)).contains("has not staked");
    team.stake(OPERATOR, newcomer);
    assertThat(team.network(command + " --safe=" + SAFE)).contains("No node with its TLS key");
    assertThat(team.network("retire oracle-4")).contains("still has the seat");
    team.start(newcomer);
    assertThat(team.withSafe(SAFE, command).path("status").asString()).isEqualTo("done");

    assertThat(team.committee()).contains(team.key(newcomer).address());
    assertThat(timelockS()).isEqualTo(WEEK_S);
    assertThat(team.governance("ls --all")).contains("cancelled");
    assertThat(team.governance("execute")).contains("No proposal is pending");
    assertRetires();
  }

  private void assertRetires() throws IOException {
    assertThat(team.network("retire oracle-4")).contains("still needs this node");
    team.chain.pass(team.contracts.market().params().overlapS() + 1);
    team.awaitDate(team.outcome("retire oracle-4"));
    assertThat(team.outcome("retire oracle-4").path("status").asString()).isEqualTo("done");

    assertThat(team.contracts.money().tokenBalance(team.operator())).isEqualTo(team.bond());
    assertThat(team.root.resolve("config/prometheus/prometheus.yml"))
        .content()
        .contains("oracle-3")
        .doesNotContain("oracle-4");
  }

  @Test
  void aNewcomerThatPassesItsStakeOnGetsNoSecondOne() throws Exception {
    String command =
        "hand-over oracle-4 %s --operator=%s".formatted(team.entry(newcomer), OPERATOR);
    team.moveRolesTo(SAFE);
    Address accomplice = Address.fromHex("0x" + "0c".repeat(20));
    for (int run = 0; run < 4; run++) {
      String out = " --safe=%s --out=%s/%d.json".formatted(SAFE, folder, run);
      team.execute(SAFE, team.outcome(command + out));
      BigInteger balance = team.contracts.money().tokenBalance(OPERATOR);
      String transfer = "0xa9059cbb%s%064x".formatted("0".repeat(24) + "0c".repeat(20), balance);
      team.chain.as(OPERATOR, team.contracts.deployment().token(), transfer);
    }

    assertThat(team.contracts.money().tokenBalance(accomplice)).isEqualTo(team.bond());
  }

  @Test
  void aHandOverCanBeWithdrawnAfterAStrangerHasRaisedTheTimelock() throws Exception {
    team.awaitDate(team.outcome("hand-over panel-2 " + team.entry(newcomer)));
    String raise = Files.readString(team.root.resolve(".assay/hand-over/timelock"));
    assertThat(team.governance("execute " + raise)).endsWith("exit 0");
    assertThat(timelockS()).isEqualTo(WEEK_S);

    assertThat(team.network("hand-over panel-2 own")).contains("replaces the pending");
    assertThat(team.governance("execute")).contains("No proposal is pending");
  }

  @Test
  void theFirstHandOverCancelsAProposalWithAnyDelay() throws Exception {
    Address timelock = team.contracts.governance().timelock();
    byte[] call = Hex.decode(TimelockControllerAbi.updateDelay(BigInteger.ONE).data(), 100);
    team.chain.as(
        TeamRehearsal.TEAM,
        timelock,
        TimelockControllerAbi.schedule(
                timelock,
                BigInteger.ZERO,
                call,
                Bytes32.ZERO,
                Bytes32.ZERO,
                BigInteger.valueOf(WEEK_S))
            .data());
    String command = "hand-over panel-2 " + team.entry(newcomer);
    team.awaitDate(team.outcome(command));
    team.start(newcomer);

    assertThat(team.network(command)).contains("Cancelling", "panel-2 belongs to");

    assertThat(team.governance("execute")).contains("No proposal is pending");
  }

  @Test
  void aWithdrawnHandOverLeavesNoProposalAndTheShortTimelock() throws Exception {
    String command = "hand-over panel-2 " + team.entry(newcomer);
    assertThat(team.network(command))
        .contains("proposed for panel-2", "Sending")
        .doesNotContain("--stake");
    assertThat(team.network(command + " --eth=1")).doesNotContain("Sending", "Proposing");
    assertThat(team.network("hand-over panel-3 " + team.entry(newcomer))).contains("another seat");

    assertThat(team.network("hand-over panel-2 own"))
        .contains("replaces the pending", "must keep running");

    assertThat(team.governance("execute")).contains("No proposal is pending");
    assertThat(timelockS()).isEqualTo(3_600);
  }

  @Test
  void theTimelockIsRaisedAlsoIfAStrangerHasSeatedThePanelsNewcomer() throws Exception {
    String command = "hand-over panel-2 " + team.entry(newcomer);
    team.awaitDate(team.outcome(command));
    String panel = team.governance("ls").replaceFirst("(?s).*?(0x\\w{64}).*", "$1");
    assertThat(team.governance("execute " + panel)).endsWith("exit 0");
    assertThat(team.contracts.seats().members()).contains(team.key(newcomer).address());

    assertThat(team.outcome(command).path("status").asString()).isEqualTo("done");

    assertThat(timelockS()).isEqualTo(WEEK_S);
  }

  @Test
  void aRefusedRotationLeavesTheDescription() throws Exception {
    Path file = team.root.resolve("network.jsonc");
    Files.writeString(
        file,
        Files.readString(file)
            .replace(team.entry(team.root.resolve("oracle-4")), team.entry(newcomer)));
    Map<Path, String> before = team.files();

    assertThat(team.governance("propose rotate --key=" + team.root + "/operator.key"))
        .contains("not a proposer");

    assertThat(team.files()).isEqualTo(before);
  }
}
