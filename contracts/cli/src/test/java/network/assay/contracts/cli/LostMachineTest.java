package network.assay.contracts.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import network.assay.contracts.client.assay.InferenceState;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Secp256k1;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** {@code network recover}. The test stakes in place of {@code oracle bond}, another program. */
@Tag("integration")
class LostMachineTest {
  private static final Address SAFE = Address.fromHex("0x" + "5a".repeat(20));

  @TempDir Path folder;
  private TeamRehearsal team;

  @BeforeEach
  void deploy() throws IOException {
    team = new TeamRehearsal(folder.resolve("team"));
    Path launcher =
        Files.writeString(
            folder.resolve("assay"), "#!/bin/sh\necho \"$@\" >>\"$0.log\"; echo {}\n");
    assertThat(launcher.toFile().setExecutable(true)).isTrue();
    System.setProperty("assay.launcher", launcher.toString());
  }

  @AfterEach
  void stop() {
    team.close();
  }

  @Test
  void aTeamWithASafeGetsNewNodesItsStakesAndItsPay() throws Exception {
    Secp256k1.PrivateKey device = team.keyFile("provider/device.key");
    var provider =
        new WindowMaker(
            team.chain, team.contracts, team.keyFile("provider/provider.key").address(), device);
    provider.join(TeamRehearsal.TEAM);
    List<Secp256k1.PrivateKey> certifiers =
        team.committee().stream().limit(3).map(this::keyOf).toList();
    Bytes32 window = provider.commit(1, certifiers);
    team.send(
        TeamRehearsal.TEAM,
        team.contracts
            .inference()
            .demand("-", window, Collections.nCopies(3, WindowMaker.SEED_HASH), WindowMaker.SEED));
    List<Address> old = team.committee();
    team.moveRolesTo(SAFE);
    Files.writeString(team.root.resolve("provider/network.json"), "from the coordinator");
    Map<Path, String> before = team.files();

    assertThat(team.network("recover")).contains("oracle-1", "panel-4", "add --yes");
    assertThat(team.network("recover --yes")).contains("not a proposer");
    assertThat(team.network("recover --yes --eth=1000000 --safe=" + SAFE)).contains("10000000 ETH");
    assertThat(team.files()).isEqualTo(before);

    team.awaitDate(team.withSafe(SAFE, "recover --yes"));
    assertThat(folder.resolve("assay.log")).content().contains("oracle bond stake", "oracle-4/");
    assertThat(team.root.resolve("provider/network.json")).hasContent("from the coordinator");
    assertThat(team.keyFile("provider/device.key").address()).isNotEqualTo(device.address());
    for (String seat : TeamRehearsal.SEATS.subList(0, 4)) {
      team.stake(team.operator(), team.root.resolve(seat));
    }
    assertThat(team.network("recover --safe=" + SAFE))
        .contains("No node with its TLS key", "Start it", "docker compose");
    for (String seat : TeamRehearsal.SEATS) {
      team.start(team.root.resolve(seat));
    }
    finish();

    assertThat(team.committee())
        .doesNotContainAnyElementsOf(old)
        .contains(team.account("oracle-1"));
    assertThat(team.contracts.seats().members()).contains(team.account("panel-1"));
    assertThat(team.contracts.money().tokenBalance(team.operator()))
        .isEqualTo(team.bond().multiply(BigInteger.valueOf(4)));
    assertThat(team.contracts.inference().clearing().uncleared(provider.provider())).isEmpty();
    assertThat(team.contracts.inference().window(window).phase())
        .as("paid, although it had a demand")
        .isEqualTo(InferenceState.Phase.OPEN);
    assertThat(team.contracts.inference().releasableAfter(window)).isLessThan(team.chain.nowS());
    before = team.files();
    assertThat(team.withSafe(SAFE, "recover --yes").path("status").asString()).isEqualTo("done");
    assertThat(team.files()).isEqualTo(before);
  }

  private Secp256k1.PrivateKey keyOf(Address member) {
    return TeamRehearsal.SEATS.stream()
        .map(seat -> team.key(team.root.resolve(seat)))
        .filter(key -> key.address().equals(member))
        .findFirst()
        .orElseThrow();
  }

  private void finish() throws IOException {
    JsonNode outcome = team.withSafe(SAFE, "recover");
    for (int run = 0; run < 8 && !outcome.path("status").asString().equals("done"); run++) {
      team.awaitDate(outcome);
      outcome = team.withSafe(SAFE, "recover");
    }
    assertThat(outcome.path("status").asString()).isEqualTo("done");
  }

  @Test
  void whileOneNodeAnswersOnlyANamedNodeIsReplaced() throws Exception {
    team.start(team.root.resolve("oracle-1"));
    Address first = team.account("oracle-1");
    Address second = team.account("oracle-2");
    Address device = team.keyFile("provider/device.key").address();

    assertThat(team.network("recover --yes"))
        .contains("this machine still answers")
        .endsWith("exit 3");
    assertThat(team.network("recover oracle-1 --yes")).contains("oracle-1 still answers");
    assertThat(team.outcome("recover oracle-2 --yes").path("next").asString())
        .contains("new committee")
        .doesNotContain("panel");
    Address replacement = team.account("oracle-2");
    assertThat(team.network("recover oracle-2 --yes"))
        .doesNotContain("Proposing")
        .endsWith("exit 0");

    assertThat(team.account("oracle-2")).isEqualTo(replacement).isNotEqualTo(second);
    assertThat(team.account("oracle-1")).isEqualTo(first);
    assertThat(team.keyFile("provider/device.key").address()).isEqualTo(device);
    assertThat(team.root.resolve("lost/" + second + "/oracle.key")).exists();
  }

  @Test
  void nodesThatAreOnlyStoppedKeepTheirKeys() throws Exception {
    Path data = Files.createDirectories(team.root.resolve("oracle-3/data"));
    Files.createFile(data.resolve("oracle.db"));
    Map<Path, String> before = team.files();

    assertThat(team.network("recover --yes"))
        .contains("this machine is not lost")
        .endsWith("exit 3");
    assertThat(team.files()).isEqualTo(before);
  }

  @Test
  void changesThatWerePendingAtTheLossAreWithdrawn() throws Exception {
    Address old = team.account("oracle-4");
    Path newcomer = folder.resolve("newcomer");
    team.outcome("hand-over oracle-4 " + team.entry(newcomer));
    Address judge = team.account("panel-1");
    assertThat(team.governance("propose set panel=" + judge)).endsWith("exit 0");
    assertThat(team.governance("ls")).containsIgnoringCase(judge.hex());

    String output = team.network("recover --yes");

    assertThat(output).contains("replaces the pending", "Cancelling").endsWith("exit 0");
    assertThat(team.account("oracle-4")).isNotEqualTo(old);
    assertThat(team.root.resolve("network.jsonc"))
        .content()
        .contains(team.account("oracle-4").hex())
        .doesNotContain(team.key(newcomer).address().hex());
    assertThat(team.governance("ls")).doesNotContainIgnoringCase(judge.hex());
  }

  @Test
  void aBackupFromBeforeAHandOverTakesNoSeatBack() throws Exception {
    Address outsider = Address.fromHex("0x" + "0b".repeat(20));
    team.send(
        team.contracts.governance().manager(),
        team.contracts.seats().namePanel("-", List.of(outsider)));

    assertThat(team.network("recover --yes"))
        .contains(outsider.hex(), "after this folder's backup");
  }
}
