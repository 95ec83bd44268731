package network.assay.testchain.acceptance.guides;

import static network.assay.testchain.acceptance.guides.FirstDay.DOCTOR;
import static network.assay.testchain.acceptance.guides.GuidesTest.find;
import static network.assay.testchain.acceptance.guides.Terminal.polling;
import static network.assay.testchain.acceptance.guides.TestnetTest.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import network.assay.contracts.bindings.abi.InferenceMarketAbi;
import network.assay.contracts.client.testing.VaultLedger;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.service.AssayVersion;
import network.assay.testchain.acceptance.guides.Sales.Buyer;
import network.assay.testchain.devnet.HubModels;

/** The changes that a team makes while it holds every seat, and governs with one key. */
record Upkeep(Sales sales) {
  static final String BACKUP =
      "./assay coordinator backup %s --config assay-network/coordinator/coordinator.json";
  static final String RESTORE = "./assay coordinator restore %s --folder assay-network/coordinator";
  static final String ALL_ORACLES = "4 of 4 answer";

  private static final Duration TIMELOCK = Duration.ofHours(1);
  private static final String NEW_ADDRESS = "127.0.0.1:7821";
  private static final String METRICS = "curl -fsS http://127.0.0.1:7608/actuator/prometheus";
  private static final String ALERTS = "curl -fsS http://127.0.0.1:9090/api/v1/alerts";

  private TeamMachine machine() {
    return sales.machine();
  }

  private Terminal shell() {
    return sales.shell();
  }

  void sellSecondModel() throws Exception {
    String sell = "./assay network sell " + HubModels.SMALL_EMBEDDINGS;
    shell().run(sell);
    sales.chat();
    sales.waitFor(TIMELOCK);
    machine().up(shell().run(sell));
    sales.embed();
    sales.chat();
  }

  void pauseAndResume() throws Exception {
    String code =
        find(
            "(invite-\\w+)",
            shell().run("./assay wallet invite --network $NETWORK --dollars 50 --key team.key"));
    shell().run("./assay wallet new --key guest.key");
    shell().run("./assay wallet redeem " + code + " --network $NETWORK --key guest.key");
    sales.startProxy(Buyer.GUEST);

    machine().governance("propose pause --now");
    long untilS =
        sales.events("InferenceMarket", InferenceMarketAbi.NewJobsPaused.TYPE).getLast().until();
    assertPauseIsShown(
        Instant.ofEpochSecond(untilS).toString().substring(0, "2000-01-01".length()));
    // An open session goes on.
    sales.chat();

    machine().governance("propose resume");
    sales.waitFor(TIMELOCK);
    machine().governance("execute");
    sales.chat(Buyer.GUEST);
    sales.stopProxy(Buyer.GUEST, "TERM");
    polling("the pause to leave the health")
        .untilAsserted(
            () -> assertThat(machine().get("/v1/health")).doesNotContain("paused until"));
    sales.chat();
  }

  private void assertPauseIsShown(String lastDay) throws Exception {
    String text = "paused until " + lastDay;
    polling("the pause in the health")
        .untilAsserted(() -> assertThat(machine().get("/v1/health")).contains(text));
    assertThat(sales.ask(Buyer.GUEST)).contains(text);
    assertThat(machine().get("/")).contains(text);
    assertThat(shell().run(DOCTOR + " || true")).contains(text);
    assertThat(shell().run(METRICS))
        .containsPattern("(?m)^assay_coordinator_paused_until_seconds\\S* [1-9]");
    eventually(shell(), ALERTS, "CoordinatorNetworkPaused");
  }

  void changeEndpoint() throws Exception {
    machine().revoke(FirstDay.FIRST_API_KEY);
    String output = shell().run("./assay network rpc " + TeamMachine.ENDPOINT + "SECONDKEY");
    assertThat(output).doesNotContain("SECONDKEY");
    machine().up(output);
    sales.chat();
    sales.awaitAuditOfLastAnswer();
    shell()
        .run(
            "! grep -l "
                + FirstDay.FIRST_API_KEY
                + " assay-network/*.jsonc assay-network/*/*.json");
  }

  void moveOracle() throws Exception {
    machine().compose("stop oracle-2");
    shell().run("cp -a assay-network/oracle-2 old-copy; cp -a old-copy empty-copy");
    shell().run("find empty-copy/data -mindepth 1 -delete");
    assertThat(refusalOf("empty-copy")).contains("has no signing history");

    machine().up(shell().run("./assay network move oracle-2 " + NEW_ADDRESS));
    eventually(shell(), "curl -fsS http://127.0.0.1:8480/network.json", NEW_ADDRESS);
    eventually(shell(), DOCTOR, ALL_ORACLES);
    assertThat(refusalOf("old-copy")).contains("TLS key at " + NEW_ADDRESS);
    sales.chat();
  }

  /** Starts the service of oracle-2 on another folder, as a forgotten Compose file would. */
  private String refusalOf(String copy) throws Exception {
    // Through Podman, Compose does not return the container's exit code.
    String output =
        machine()
            .compose(
                """
                run --rm -T -e ASSAY_ORACLE_MANAGEMENT_LISTEN=127.0.0.1:7650 --entrypoint sh \
                  -v "$PWD/%1$s:/var/lib/assay:ro" -v "$PWD/%1$s/data:/var/lib/assay/data" \
                  oracle-2 -c 'assay oracle up --config oracle.json || echo refused to start'
                """
                    .formatted(copy));
    assertThat(output).contains("refused to start");
    return output;
  }

  void updateImage() throws Exception {
    String image = "localhost/assay:next";
    shell().run("docker tag localhost/assay:" + AssayVersion.NUMBER + " " + image);
    machine().up(shell().run("./assay network update --image " + image));
    assertThat(machine().compose("ps --format '{{.Image}}'").lines())
        .filteredOn(name -> name.startsWith("localhost/assay"))
        .hasSize(6)
        .containsOnly(image);
    sales.chat();
  }

  /** The restored database does not know the guest's session, and the guest cannot close it. */
  void restoreCoordinator() throws Exception {
    shell().run(BACKUP.formatted("first.backup"));
    sales.chat();
    sales.startProxy(Buyer.GUEST);
    sales.chat(Buyer.GUEST);
    sales.stopProxy(Buyer.GUEST, "KILL");

    machine().compose("stop coordinator");
    assertThat(shell().run("! " + RESTORE.formatted("first.backup"))).contains("move that folder");
    shell().run("mv assay-network/coordinator/data/postgres replaced-database");
    shell().run(RESTORE.formatted("first.backup"));
    machine().up(shell().get("UP"));
    sales.chat();

    Address guest = machine().account(Buyer.GUEST.keyFile());
    BigInteger rest = Books.INVITATION.subtract(sales.billed(Buyer.GUEST));
    assertThat(sales.contracts().rpc().compareBalance(guest.hex())).as("the guest's ETH").isZero();
    assertThat(VaultLedger.read(sales.contracts()).funds(guest)).isLessThan(rest);
    sales.waitFor(Duration.ofHours(26));
    polling("the refund of the guest's session")
        .untilAsserted(
            () -> assertThat(sales.contracts().money().tokenBalance(guest)).isEqualTo(rest));
    sales.chat();
  }
}
