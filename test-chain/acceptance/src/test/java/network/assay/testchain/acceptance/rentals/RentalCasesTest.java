package network.assay.testchain.acceptance.rentals;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;
import static org.awaitility.Awaitility.await;

import java.io.PrintWriter;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import network.assay.agent.app.AgentCommand;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.JobIds;
import network.assay.testchain.acceptance.RoleSettings;
import network.assay.testchain.fixtures.TestInputs;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** What goes wrong for a renter, including hostile providers. */
@Tag("integration")
@Tag("deep")
@Timeout(420)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class RentalCasesTest {
  private static final Path TRAP = TestInputs.path("rentals/trap-term.sh");
  private static final ScriptedProvider PROVIDER = new ScriptedProvider();
  private static final int QUOTA_BYTES = 32 << 20;

  /** As in Debian, its profile replaces the PATH. */
  private static final String IMAGE =
      """
      export IMAGE_ROOT=$(mktemp -d); cd $IMAGE_ROOT
      mkdir -p opt/conda/bin workspace/examples; touch workspace/examples/train.py
      printf '#!/bin/sh\\necho conda\\n' >opt/conda/bin/python; chmod +x opt/conda/bin/python
      "$1" "$2" /usr/bin/bash /usr/bin/tmux /etc/profile /usr/lib/locale/C.utf8
      """;

  @TempDir private static Path folder;
  private static ContainerMarket market;
  private static String image;

  @BeforeAll
  static void start() throws Exception {
    Path images = folder.resolve("images");
    String script = Path.of("../../docs/examples/image.sh").toAbsolutePath().toString();
    image = Shell.run("sh", "-c", IMAGE, "sh", script, images.resolve("ml").toString()).strip();
    Path served = Files.createDirectories(folder.resolve("served"));
    market =
        new ContainerMarket(
            folder,
            images,
            served,
            UnaryOperator.identity(),
            new ContainerMarket.Provider("host", 1 << 20, PROVIDER::wrap));
    RoleSettings.set(
        market.devnet.layout().coordinatorConfig(),
        Map.of("objects", Map.of("consumerBytesMax", QUOTA_BYTES, "bytesMax", 3 * QUOTA_BYTES)));
    market.devnet.startRoles(true);
    market.awaitRentals(1);
    market.stop(rent()); // It waits for the agent's key, and loads the image.
  }

  @AfterAll
  static void stop() {
    if (market != null) {
      market.close();
    }
  }

  @AfterEach
  void reset() {
    PROVIDER.opensNoTunnel = false;
    PROVIDER.acceptsNothing = false;
    market.wallet = "consumer";
    market
        .assay("rent list --json")
        .json()
        .path("rentals")
        .forEach(each -> market.assay("rent stop --discard", each.path("name").asString()));
  }

  private static String[] terms(String... more) {
    Stream<String> time =
        Stream.of("--time=10m")
            .filter(_ -> Stream.of(more).noneMatch(word -> word.startsWith("--time")));
    return Stream.of(
            Stream.of(
                "--image=" + image, "--disk=200Mi", "--env=PATH=/opt/conda/bin:/usr/bin:/bin"),
            time,
            Stream.of(more))
        .flatMap(words -> words)
        .toArray(String[]::new);
  }

  private static ContainerMarket.Machine rent(String... more) {
    return market.rent(terms(more));
  }

  private static ConditionFactory soon() {
    return await().atMost(Duration.ofMinutes(2)).pollInterval(Duration.ofMillis(500));
  }

  @Test
  void everyLoginHasTheImagesFilesAndEnvironment() throws Exception {
    var machine = rent();
    Path data = Files.createDirectories(folder.resolve("d"));
    Files.setAttribute(Files.writeString(data.resolve("f"), "1"), "unix:uid", 1_234_567);
    String printed =
        market
            .assay("rent resume", machine.name())
            .succeeded()
            .out()
            .lines()
            .filter(line -> line.contains("rsync"))
            .findFirst()
            .orElseThrow();

    Shell.run("sh", "-c", printed.replace("FOLDER", data.toString()));
    Shell.run("scp", "-F", machine.config(), data.resolve("f").toString(), machine.name() + ":");

    assertThat(machine.ssh("pwd; ls examples; cat f d/f")).isEqualTo("/workspace\ntrain.py\n11");
    assertThat(machine.ssh("bash -lc 'command -v python rsync'"))
        .isEqualTo("/opt/conda/bin/python\n/assay/tools/bin/rsync\n");
    assertThat(
            machine.ssh(
                "tmux new -d; tmux send 'python >out 2>&1' Enter; until [ -s out ]; do sleep 0.1; done; cat out"))
        .isEqualTo("conda\n");
    String sixKeys =
        "cd $0; for n in 1 2 3 4 5 6; do ssh-keygen -q -t ed25519 -N '' -f k$n; ssh-add -q k$n; done; ssh -F \"$1\" $2 true";
    Shell.run("ssh-agent", "sh", "-c", sixKeys, data.toString(), machine.config(), machine.name());
    String namedKeys =
        "cd $0; ssh-add -q k?; { echo \"Include \\\"$1\\\"\"; echo 'Host *'; printf 'IdentityFile %s\\n' k?; } >config; ssh -F config $2 true";
    Shell.run(
        "ssh-agent", "sh", "-c", namedKeys, data.toString(), machine.config(), machine.name());
  }

  @Test
  void aRentalSurvivesItsAgentAndItsProgramsSaveAtTheEnd() throws Exception {
    var first = rent("--volume=v", "--", "sh", "-c", Files.readString(TRAP));
    first.ssh("echo 1 >f; truncate -s 1G s");
    Path stored = folder.resolve("host/rentals");
    assertThat(stored).isNotEmptyDirectory();

    market.devnet.stopAgent("host");
    market.devnet.startAgent("host");

    soon().untilAsserted(() -> assertThat(first.ssh("cat f")).isEqualTo("1\n"));
    assertThat(market.stop(first)).contains("The volume is saved.");
    soon().untilAsserted(() -> assertThat(stored).isEmptyDirectory());
    var second = rent("--volume=v", "--", "sh", "-c", Files.readString(TRAP));
    assertThat(second.ssh("cat f on-term; stat -c %s s; rm s")).isEqualTo("1\nsaved\n1073741824\n");
    second.ssh(
        "tmux new -d 'trap \"sleep 2; echo saving; echo late >f; exit\" TERM; touch up; sleep 999 & wait'; until [ -e up ]; do sleep 0.1; done");
    market.stop(second);
    assertThat(market.restic("v", "dump latest /workspace/f")).isEqualTo("late\n");
  }

  @Test
  void aCommandsEndNamesItsExitCode() {
    var machine = rent("--", "sh", "-c", "until [ -e /workspace/go ]; do sleep 0.1; done; sleep 1");
    machine.ssh("touch go");

    assertThat(market.awaitState(machine, "CLOSING|ENDED")).endsWith("Its command exited with 0.");
    assertThat(market.assay("rent --max-price=1/h", terms("--", "sh", "-c", "exit 3")).out())
        .contains("Its command exited with 3.");
  }

  @Test
  void anExtensionHoldsAndAnEmptyWalletIsNamed() throws Exception {
    market.wallet = "poor";
    Address wallet = market.devnet.layout().key("poor").address();
    market.send(
        id -> market.devnet.contracts().money().faucet(id, wallet, BigInteger.valueOf(6_000)));
    var machine = rent("--time=35s", "--", "sh", "-c", "trap 'exit 0' TERM; sleep 999 & wait");
    long firstEndS = machine.rented().path("endsAtS").asLong();
    market.assay("rent extend --time=20s", machine.name()).succeeded();

    JsonNode extended =
        market.assay("rent extend --json --time=30m", machine.name()).succeeded().json();

    assertThat(extended.path("endsAtS").asLong()).isEqualTo(firstEndS + 20);
    assertThat(extended.path("warnings").toString())
        .contains("It ends early", "the wallet " + wallet);
    assertThat(market.awaitState(machine, "CLOSING|ENDED"))
        .contains("Its paid time is over.", "the exit code 0", "It was not topped up: the wallet");
    assertThat(market.devnet.contracts().metered().job(jobId(machine)).runUntil())
        .isGreaterThan(firstEndS + 10);
  }

  @Test
  void anInterruptedOrderIsFinishedByTheListAndGetsNothingBefore() throws Exception {
    ContainerMarket.Machine machine = market.interruptedRent(terms("--volume=unpaid"));
    market.awaitState(machine, "RUNNING");
    assertThat(Shell.tryRun("ssh", "-F", machine.config(), machine.name(), "true").exitCode())
        .isNotZero();
    assertThat(PROVIDER.addJunk(market, "data", 2 << 20)).isEqualTo(403);
    JsonNode before = market.status(machine);
    assertThat(before.path("warnings").toString()).contains("assay rent resume");

    market.assay("rent list").succeeded();

    assertThat(market.status(machine).path("endsAtS").asLong())
        .isEqualTo(before.path("endsAtS").asLong() + 300);
    assertThat(market.status(machine).path("warnings")).isEmpty();
    assertThat(machine.ssh("echo up")).isEqualTo("up\n");
    assertThat(PROVIDER.addJunk(market, "data", 2 << 20)).isEqualTo(200);
  }

  @Test
  void aDeviceThatOpensNoTunnelIsNotPaidButARenterCannotCauseThat() {
    var machine = rent();
    machine.ssh("rm /bin/sh");
    PROVIDER.opensNoTunnel = true;
    assertThat(Shell.tryRun("ssh", "-F", machine.config(), machine.name(), "true").output())
        .contains("Billing is paused");
    market.awaitState(machine, "UNREACHABLE");
    long billedS = market.status(machine).path("reachableS").asLong();
    soon()
        .during(Duration.ofSeconds(12))
        .until(() -> market.status(machine).path("reachableS").asLong() <= billedS + 5);

    PROVIDER.opensNoTunnel = false;

    market.awaitState(machine, "RUNNING");
    assertThat(Shell.tryRun("ssh", "-F", machine.config(), machine.name(), "true").exitCode())
        .isNotZero();
    soon().until(() -> market.status(machine).path("reachableS").asLong() > billedS + 5);
  }

  @Test
  void aFailedLastSnapshotIsRetriedAndTheNextRentalWaitsForIt() throws Exception {
    var first = rent("--volume=old");
    first.ssh("head -c 20000000 /dev/urandom >f");
    market.stop(first);
    var second = rent("--volume=full");
    second.ssh("head -c 14000000 /dev/urandom >f");
    var stopped =
        CompletableFuture.supplyAsync(() -> market.stop(second), Thread::startVirtualThread);
    soon()
        .until(() ->
            market.status(second).path("note").asString().contains("exceeds the storage quota"));
    var third =
        CompletableFuture.supplyAsync(
            () -> market.assay("rent --json --max-price=1/h", terms("--volume=full")),
            Thread::startVirtualThread);

    market.assay("rent volume old", "--undo", first.name()).succeeded();

    assertThat(third.get().notes())
        .contains("Waiting until " + second.name(), "only while your storage quota has room");
    assertThat(stopped.get()).contains("The volume is saved.");
    var next = ContainerMarket.machine(third.get().succeeded().json());
    assertThat(next.ssh("wc -c <f; rm f")).isEqualTo("14000000\n");
    market.stop(next);
    assertThat(
            market
                .assay("rent volume full --prune --json")
                .succeeded()
                .json()
                .path("freeBytes")
                .asLong())
        .isGreaterThan(QUOTA_BYTES - 6_000_000);
  }

  @Test
  void aVolumeIsRestoredAfterItsProviderAddedJunkAndDeletedItsData() throws Exception {
    var first = rent("--volume=junk");
    first.ssh("echo good >f");
    market.stop(first);
    var second = rent("--volume=junk");
    String packs =
        ScriptedProvider.store(market, "GET", "data/", PROVIDER.volumeToken, new byte[0]).body();
    for (String pack : JsonMapper.shared().readTree(packs).findValuesAsString("name")) {
      ScriptedProvider.store(market, "DELETE", "data/" + pack, PROVIDER.volumeToken, new byte[0]);
    }
    for (String kind : List.of("snapshots", "snapshots", "index", "locks")) {
      assertThat(PROVIDER.addJunk(market, kind, 200)).isEqualTo(200);
    }
    assertThat(PROVIDER.addJunk(market, "keys", 200)).isEqualTo(403);
    market.assay("rent stop --discard", second.name()).succeeded();

    var third = rent("--volume=junk");

    assertThat(third.ssh("cat f")).isEqualTo("good\n");
    soon().until(() -> market.status(third).path("warnings").toString().contains("damaged files"));
    market.stop(third);
    market.assay("rent volume junk --prune").succeeded();
    assertThat(market.restic("junk", "dump latest /workspace/f")).isEqualTo("good\n");
    assertThat(market.assay("rent volume junk", "--undo", third.name()).notes())
        .contains("none from before a prune");
  }

  @Test
  void anOrderThatItsDeviceDoesNotTakeIsOrderedAgain() throws Exception {
    PROVIDER.acceptsNothing = true;
    Path log = folder.resolve("again.log");
    Process command = market.spawn(log, "rent --max-price=1/h", terms());

    soon().until(() -> Files.readString(log).contains("The provider did not take the order."));
    PROVIDER.acceptsNothing = false;

    assertThat(command.waitFor()).as(() -> contentOf(log.toFile())).isZero();
    assertThat(log).content().contains("RUNNING").doesNotContain("OPEN refused", "INPUT_KEY");
    assertThat(market.assay("rent list --json").json().findValuesAsString("state"))
        .containsOnlyOnce("RUNNING");
  }

  @Test
  void aSizeIsGrantedOrRefusedAndAnOutgrownVolumeIsNotLostSilently() {
    BigInteger before = market.wealth();
    assertThat(
            market
                .assay("rent --max-price=1/h", terms("--volume=big", "--volume-size=1Gi"))
                .notes())
        .contains("--volume-size of at most", "Nothing was paid.");
    assertThat(market.wealth()).isGreaterThanOrEqualTo(before);

    var machine = rent("--volume=big", "--volume-size=1Mi", "--time=2m");
    machine.ssh("head -c 1500000 /dev/urandom >f");
    soon()
        .until(() ->
            market.status(machine).path("warnings").toString().contains("reserved for 1 MiB"));
    market.assay("rent volume big --size=2Mi").succeeded();
    assertThat(market.status(machine).path("warnings")).isEmpty();
    machine.ssh("head -c %d /dev/urandom >f".formatted(QUOTA_BYTES));
    soon()
        .until(() ->
            market.status(machine).path("warnings").toString().contains("reserved for 2 MiB"));

    var stopped = market.assay("rent stop", machine.name());
    assertThat(stopped.notes()).contains("may lose its last changes", "are lost");
    assertThat(stopped.exitCode()).isOne();
  }

  /** It runs last, because it leaves the store full. */
  @Test
  @Order(Integer.MAX_VALUE)
  @Timeout(1_200)
  void aCheckpointIsRewrittenThirtyTimesWhileOtherWalletsFillTheStore() throws Exception {
    market.wallet = funded("trainer");
    var first = rent("--volume=run", "--volume-size=4Mi", "--snapshot-every=10s", "--time=20m");
    String checksum = "";
    for (int round = 0; round < 30; round++) {
      if (round < 4) {
        fillStoreAs(funded("other-" + round));
        market.wallet = "trainer";
      }
      checksum =
          first.ssh(
              "head -c 2097152 /dev/urandom >next; mv next checkpoint; sha256sum <checkpoint");
      String wanted = checksum;
      soon()
          .ignoreExceptions()
          .until(() ->
              market
                  .restic("run", "dump --no-lock latest /workspace/checkpoint | sha256sum")
                  .equals(wanted));
      assertThat(market.status(first).path("warnings")).isEmpty();
    }
    market.wallet = "other-0";
    assertThat(
            market
                .assay("rent --max-price=1/h", terms("--volume=more", "--volume-size=1Mi"))
                .notes())
        .contains("at most 0MiB");
    market.wallet = "trainer";
    assertThat(market.stop(first)).contains("The volume is saved.");

    var second = rent("--volume=run");
    assertThat(second.ssh("sha256sum <checkpoint")).isEqualTo(checksum);
    market.assay("rent stop --discard", second.name()).succeeded();
  }

  private static String funded(String wallet) throws Exception {
    Address address = market.devnet.layout().key(wallet).address();
    market.send(
        wallet,
        id -> market.devnet.contracts().money().faucet(id, address, BigInteger.valueOf(1_000_000)));
    return wallet;
  }

  private static void fillStoreAs(String wallet) throws Exception {
    market.wallet = wallet;
    var machine = rent("--volume=" + wallet);
    for (int bytes = 4 << 20; bytes >= 64 << 10; ) {
      bytes /= PROVIDER.addJunk(market, "data", bytes) == 200 ? 1 : 2;
    }
    market.assay("rent stop --discard", machine.name()).succeeded();
  }

  @Test
  void aDrainIsAnnouncedAndEndsTheRental() {
    var machine = rent();
    try {
      drain("--end-rentals-in=1h");
      soon()
          .until(() ->
              market.assay("rent list").out().contains("ends this rental for maintenance at"));
      soon()
          .until(() ->
              Shell.run("ssh", "-tt", "-F", machine.config(), machine.name(), "true")
                  .contains("for maintenance"));
      drain("--end-rentals-in=0s");
      assertThat(market.awaitState(machine, "CLOSING|ENDED"))
          .contains("Its provider ended it for maintenance.");
    } finally {
      drain("--undo");
      market.awaitRentals(1);
    }
  }

  private static void drain(String option) {
    PrintWriter out = new PrintWriter(System.out, true, UTF_8);
    assertThat(
            AgentCommand.execute(
                out,
                out,
                "agent",
                "drain",
                "--port=" + market.devnet.agentHealthUrl("host").getPort(),
                option))
        .isZero();
  }

  private static long jobId(ContainerMarket.Machine machine) {
    return JobIds.metered(Bytes32.fromHex(machine.rented().path("orderHash").asString()), 1);
  }
}
