package network.assay.testchain.acceptance.guides;

import static network.assay.testchain.acceptance.guides.FirstDay.DOCTOR;
import static network.assay.testchain.acceptance.guides.GuidesTest.find;
import static network.assay.testchain.acceptance.guides.TestnetTest.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.CommitteeCalls;
import network.assay.contracts.protocol.Address;
import network.assay.testchain.acceptance.guides.Sales.Buyer;
import network.assay.testchain.acceptance.guides.TeamMachine.Panel;
import tools.jackson.databind.JsonNode;

/** Roles, seats and keys pass to a Safe, to a newcomer and to a new machine. */
record Succession(Sales sales) {
  private static final String BATCH = "batch.json";
  private static final String AS_SAFE = " --safe $SAFE --out \"$BATCH\"";
  private static final String HAND_OVER =
      "network hand-over oracle-4 \"$ENTRY\" --operator $OPERATOR";
  private static final String RECOVER = "network recover --key team.key";
  private static final String CHECKSUMS =
      "cd assay-network; sha256sum network.jsonc compose.yaml deployments/*.json coordinator/*.json";
  private static final int RUNS_MAX = 12;

  private TeamMachine machine() {
    return sales.machine();
  }

  private Terminal shell() {
    return sales.shell();
  }

  private AssayContracts contracts() {
    return sales.contracts();
  }

  /** As governance.md advises, the Safe first joins the proposers, and then proposes the rest. */
  void moveToSafe() throws Exception {
    Safe safe = Safe.deploy(contracts().rpc());
    Address team = machine().account("team.key");
    shell()
        .set("SAFE", safe.address())
        .set("MULTI_SEND", safe.multiSend())
        .set("BATCH", shell().file(BATCH));
    machine().governance("propose set proposers=" + team + ",$SAFE");
    executeAfterTimelock();
    machine()
        .governance(
            "propose set proposers=$SAFE rotator=$SAFE emergency=$SAFE keeper=$SAFE" + AS_SAFE);
    signBatch();
    executeAfterTimelock();
    assertThat(contracts().governance().isProposer(team)).isFalse();

    String wallet = "./assay wallet %s --network $NETWORK";
    shell().run(wallet.formatted("minter $SAFE --key team.key"));
    shell().run("! " + wallet.formatted("invite --key team.key"));
    String code =
        find("(invite-\\w+)", shell().run(wallet.formatted("invite --dollars 50" + AS_SAFE)));
    signBatch();
    shell().run(wallet.formatted("redeem " + code + " --key guest.key"));
    sales.chat();
  }

  private void executeAfterTimelock() throws Exception {
    sales.waitFor(Duration.ofHours(1));
    machine().governance("execute");
  }

  private void signBatch() throws Exception {
    Address safe = Address.fromHex(shell().get("SAFE"));
    Address multiSend = Address.fromHex(shell().get("MULTI_SEND"));
    new Safe(contracts().rpc(), safe, multiSend).execute(shell().file(BATCH));
    shell().run("rm \"$BATCH\"");
  }

  /** Repeats a command, and has the Safe execute its batches, until it has nothing to sign. */
  private JsonNode advance(String command) throws Exception {
    for (int run = 0; run < RUNS_MAX; run++) {
      JsonNode outcome = shell().json(command + AS_SAFE);
      System.out.println("  " + outcome);
      if (!status(outcome).equals("written")) {
        return outcome;
      }
      assertThat(outcome.path("file").asString()).endsWith(BATCH);
      signBatch();
    }
    throw new AssertionError(command + " writes one batch after another.");
  }

  private static String status(JsonNode outcome) {
    return outcome.path("status").asString();
  }

  private static Instant readyAt(JsonNode outcome) {
    assertThat(status(outcome)).as("%s", outcome).isEqualTo("waiting");
    return Instant.ofEpochSecond(outcome.path("readyAtS").asLong());
  }

  void handOver() throws Exception {
    machine().governance("propose set oracleBps=65% treasuryBps=25%" + AS_SAFE);
    signBatch();
    String keys =
        shell()
            .run(
                "./assay oracle init --folder assay-oracle --address 127.0.0.1:7801 --operator-key operator.key");
    shell().set("ENTRY", find("(\\{.*})", keys)).set("OPERATOR", find("operator +(\\w+)", keys));
    String files = shell().run(CHECKSUMS);
    assertThat(shell().run("! ./assay " + HAND_OVER)).contains("--safe");
    assertThat(shell().run(CHECKSUMS)).isEqualTo(files);

    JsonNode outcome = advance(HAND_OVER);
    sales.waitUntil(readyAt(outcome));
    sales.chat();
    join(find("(./assay oracle init .*)", outcome.path("next").asString()));
    assertThat(status(advance(HAND_OVER))).isEqualTo("done");

    assertThat(committee()).contains(machine().account("assay-oracle/oracle.key"));
    assertThat(contracts().governance().timelockDelayS()).isEqualTo(Duration.ofDays(7).toSeconds());
    assertThat(machine().governance("ls --all")).containsPattern("cancelled\n.*(65%|6500)");
    eventually(shell(), DOCTOR, Upkeep.ALL_ORACLES);
    sales.chat();
  }

  /** The seat does not change until the newcomer has staked and answers. */
  private void join(String init) throws Exception {
    String refused = "! ./assay " + HAND_OVER + AS_SAFE;
    assertThat(shell().run(refused)).contains("has not staked yet");
    assertThat(shell().run("! " + init.replace("assay-oracle", "elsewhere")))
        .contains("has no key");
    String start = find("(docker compose .*)", shell().run(init + " --compose"));
    assertThat(shell().run(refused)).contains("No node with its TLS key answers");
    // Its own Prometheus would need the port of the team's.
    machine().adapt("assay-oracle", Panel.STOPPED);
    shell().run(start + " --wait oracle");
  }

  private List<Address> committee() {
    CommitteeCalls calls = contracts().committee();
    return calls.committee(calls.currentEpoch()).keys();
  }

  void retire() throws Exception {
    String retire = "network retire oracle-4";
    Address node = machine().account("assay-network/oracle-4/oracle.key");
    String refusal = shell().run("! ./assay " + retire);
    sales.waitUntil(Instant.parse(find("(\\d{4}-\\S+Z)", refusal)));

    JsonNode outcome = shell().json(retire);
    machine().up(outcome.path("next").asString());
    assertThat(machine().compose("ps --all --services")).doesNotContain("oracle-4");
    sales.chat();
    sales.waitUntil(readyAt(outcome));
    assertThat(status(shell().json(retire))).isEqualTo("done");
    assertThat(contracts().oracleStake().bond(node).staked()).isZero();
    assertThat(operatorsWallet()).isGreaterThanOrEqualTo(Books.STAKE);
    sales.chat();
  }

  private BigInteger operatorsWallet() {
    return contracts().money().tokenBalance(machine().account("assay-network/operator.key"));
  }

  /** The newcomer's node and the buyer's proxy are elsewhere, and keep running. */
  void loseMachine() throws Exception {
    // tar exits with 1 if a running role changes a file.
    shell()
        .run(
            "tar -czf team.tar.gz --exclude=models --exclude='*.db*' --exclude=postgres --exclude=objects assay-network || [ $? = 1 ]");
    shell().run(Upkeep.BACKUP.formatted("last.backup"));
    sales.chat();
    sales.commit();
    Address provider = machine().account("assay-network/provider/provider.key");
    machine().compose("down --timeout 0 --volumes");
    shell().run("rm -r assay-network");
    assertThat(contracts().inference().clearing().uncleared(provider)).isNotEmpty();
  }

  void recover() throws Exception {
    List<Address> oldCommittee = committee();
    List<Address> oldPanel = contracts().seats().members();
    shell().run("tar -xpzf team.tar.gz");
    shell().run(Upkeep.RESTORE.formatted("last.backup"));
    JsonNode outcome = advance(RECOVER + " --yes");
    String up = outcome.path("next").asString();
    machine().up(up);
    for (int run = 0; run < RUNS_MAX && !status(outcome).equals("done"); run++) {
      sales.waitUnpaidUntil(readyAt(outcome));
      outcome = seatsPanel(outcome) ? advanceWithPanel(up) : advance(RECOVER);
      sales.chat();
    }
    assertThat(status(outcome)).isEqualTo("done");

    Address newcomer = machine().account("assay-oracle/oracle.key");
    assertThat(committee()).filteredOn(oldCommittee::contains).containsExactly(newcomer);
    assertThat(contracts().seats().members()).hasSize(4).doesNotContainAnyElementsOf(oldPanel);
    assertThat(oldCommittee)
        .filteredOn(key -> contracts().oracleStake().bond(key).staked().signum() > 0)
        .containsExactly(newcomer);
    sales.embed();
    sales.chat(Buyer.TEAM);
    sales.awaitAuditOfLastAnswer();
    sales.release();
    assertThat(shell().run(DOCTOR)).contains("on sale", Upkeep.ALL_ORACLES, "no window is overdue");
  }

  private static boolean seatsPanel(JsonNode outcome) {
    return outcome.path("next").asString().contains(readyAt(outcome) + "  to seat the new panel");
  }

  /** The panel's nodes run only for the step that needs them, to save CPU time. */
  private JsonNode advanceWithPanel(String up) throws Exception {
    machine().up(up, Panel.RUNNING);
    JsonNode outcome = advance(RECOVER);
    machine().compose("stop panel-1 panel-2 panel-3 panel-4");
    return outcome;
  }
}
