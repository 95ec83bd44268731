package network.assay.testchain.acceptance.rentals;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.math.BigInteger;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import network.assay.contracts.client.assay.MoneyCalls;
import network.assay.contracts.protocol.Address;
import network.assay.oracle.models.gguf.ByteModel;
import network.assay.oracle.models.llama.LlamaInstallation;
import network.assay.testchain.acceptance.RoleSettings;
import network.assay.testchain.fixtures.TestInputs;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Services behind stock Caddy, with certificates from pebble. The agents and the consumer's command
 * are processes, which the stories kill. No port leads into a provider's containers.
 */
@Tag("integration")
@Tag("deep")
@Timeout(900)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ServeTest extends ServiceNetwork {
  private static final Path SDL = TestInputs.path("consumer/sdl.yaml");

  /** It notes each start in its volume, and serves that folder too. */
  private static final String LLAMA =
      "echo start >>/workspace/starts; exec $0 -m $1 --port 8080 --path /workspace -c 512 -b 16 -t 1 --chat-template chatml";

  /** The stories that count the wallet run first, while no other story's change is on its way. */
  @Test
  @Order(1)
  void aModelServerKeepsItsAddressAndItsVolumeWhenItsProviderIsKilled() throws Exception {
    assumeTrue(LlamaInstallation.find().isPresent(), "llama.cpp is missing.");
    String server = LlamaInstallation.require().server().toString();
    String model =
        ByteModel.publish(folder.resolve("model.gguf"), ByteModel.Layout.DENSE).toString();
    String image = image("llama", "/bin/sh", server, model);
    BigInteger before = market.wealth();
    JsonNode service =
        serve(
            "chat",
            "--image=" + image,
            "--port=8080",
            "--health=/health",
            "--volume=data",
            "--snapshot-every=10s",
            "--disk=100Mi",
            "--",
            "sh",
            "-c",
            LLAMA,
            server,
            model);
    String address = service.path("address").asString();
    String token = service.path("token").asString();
    keep("chat").destroyForcibly().waitFor();
    Process keeper = keep("chat");

    assertThat(curl(address + "/health").output()).contains("This service is private");
    assertStreams(address, token);
    assertThat(market.assay("rent --max-price=1/h --volume=data", "--image=" + image).notes())
        .contains("The service chat has the volume");
    market.devnet.stopCoordinator();
    market.devnet.startCoordinator();
    await("the service after a restart of the coordinator", 1)
        .until(() ->
            curl("-H", "Assay-Token: " + token, address + "/starts").output().equals("start\n"));
    await("a snapshot", 2)
        .untilAsserted(() ->
            assertThat(market.restic("data", "dump latest /workspace/starts"))
                .isEqualTo("start\n"));
    int killed = kill(service.at("/machines/0/provider").asString());

    long killedNs = System.nanoTime();
    await("the same address, with the volume", 3)
        .until(() ->
            curl("-H", "Assay-Token: " + token, address + "/starts")
                .output()
                .equals("start\nstart\n"));
    System.out.printf(
        "The service moved in %d s.%n", Duration.ofNanos(System.nanoTime() - killedNs).toSeconds());
    assertStreams(address, token);
    AGENTS.get(killed).restart();
    assertWalletEqualsReceipts("chat", before, 2);
    assertThat(keeper.waitFor()).isZero();
  }

  @Test
  @Order(2)
  void twoReplicasOfAnAkashFileAreUpdatedAndOutliveAProvider() throws Exception {
    Path program = Files.writeString(folder.resolve("service.py"), Shell.resource("service.py"));
    assertThat(program.toFile().setExecutable(true, false)).isTrue();
    String image =
        image(
            "python", program.toString(), "/usr/bin/python3", pythonLibrary(), program.toString());
    BigInteger before = market.wealth();
    JsonNode service =
        serve(
            "web",
            SDL.toString(),
            "--with-image=" + image,
            "--disk=100Mi",
            "--replicas=2",
            "--time=4m");
    String address = service.path("address").asString();
    String token = service.path("token").asString();
    Process keeper = keep("web");

    assertThat(service.findValuesAsString("provider")).hasSize(2).doesNotHaveDuplicates();
    assertThat(answers(address, token)).hasSize(2).allMatch(line -> line.startsWith("first "));
    assertCarriesEveryKindOfTraffic(address, token);
    assertThat(market.assay("serve logs web").succeeded().out()).contains("listening as first");

    long endS = service.at("/machines/0/endsAtS").asLong();
    await("an extension", 3).until(() -> listed("web").at("/machines/0/endsAtS").asLong() > endS);
    String custom = updateWithDomain(address, token);
    assertThat(answers(custom, token)).hasSize(2).allMatch(line -> line.startsWith("second "));

    int killed = kill(service.at("/machines/0/provider").asString());
    Thread.sleep(Duration.ofSeconds(10));
    await("requests without a failure", 1)
        .during(Duration.ofSeconds(15))
        .until(() -> !answers(address, token).isEmpty());
    AGENTS.get(killed).restart();
    keeper.destroyForcibly().waitFor();
    assertWalletEqualsReceipts("web", before, 4);
  }

  @Test
  void aComposeFilesFoldersAndVolumesLast() throws Exception {
    LastingDataStories.ofARental();
    LastingDataStories.ofAService();
  }

  @Test
  void localEditsArriveUnlessAFileChangedOnBothSides() throws Exception {
    LastingDataStories.ofLocalEdits();
  }

  @Test
  void anUpdateWarnsOfEditsThatWouldSurpriseItsOwner() throws Exception {
    LastingDataStories.ofAnEditedFile();
  }

  @Test
  void aRollbackRemovesTheFileThatBrokeTheUpdate() throws Exception {
    LastingDataStories.ofAFailedUpdate();
  }

  @Test
  void aServiceRunsWithoutAVolumeIfItsOwnerWantsNone() {
    LastingDataStories.ofAServiceWithoutAVolume("none", "nothing is saved", "--no-volume");
  }

  @Test
  void aServiceRunsWithoutAVolumeIfThereIsNoRoom() throws Exception {
    Path config = market.devnet.layout().coordinatorConfig();
    String usual = Files.readString(config);
    RoleSettings.set(config, Map.of("objects", Map.of("consumerBytesMax", 32 << 20)));
    try {
      restartCoordinator();
      LastingDataStories.ofAServiceWithoutAVolume("full", "no room for a volume");
    } finally {
      Files.writeString(config, usual);
      restartCoordinator();
    }
  }

  private void restartCoordinator() throws Exception {
    market.devnet.stopCoordinator();
    market.devnet.startCoordinator();
    awaitProviders();
  }

  @Test
  void postgresKeepsEveryCommittedRowThroughAnUpdateAndAPlannedMove() throws Exception {
    LastingDataStories.ofPostgres();
  }

  @Test
  void nginxWorksInABrowserAndSurvivesAMistypedUpdate() throws Exception {
    WebAppStories.ofNginx();
  }

  @Test
  @Timeout(1_500)
  void gradioWorksInABrowserWithTwoReplicas() throws Exception {
    WebAppStories.ofGradio();
  }

  @Test
  void aCrashingProgramSpendsItsBudgetFromAWalletWithOneEscrowMoreAndNoEth() throws Exception {
    long minute = 60 * ContainerMarket.PER_SECOND.longValue();
    long budget = 6 * minute;
    long funds = 2 * budget; // The first escrow is as large as such a small budget.
    MoneyCalls money = market.devnet.contracts().money();
    Address wallet = market.devnet.layout().key("poor").address();
    market.send(id -> money.faucet(id, wallet, BigInteger.valueOf(funds)));
    Path program = Files.writeString(folder.resolve("crash.py"), Shell.resource("service.py"));
    String image =
        image("crash", "/bin/sh", "/usr/bin/python3", pythonLibrary(), program.toString());
    market.wallet = "poor";

    var ran =
        market.assay(
            "serve crash --json --port=8000 --disk=100Mi --max-price=0.50/h --budget=0.036",
            "--image=" + image,
            "--",
            "sh",
            "-c",
            "/usr/bin/python3 $0 & sleep 25; exit 1",
            program.toString());

    assertThat(ran.out() + ran.notes()).contains("The budget of $0.036 is spent");
    long spent = listed("crash").path("spent").asLong();
    // No rental is shorter than two minutes, and the last one still reserves a minute.
    assertThat(spent).isBetween(budget - 2 * minute, budget);
    await("all change, with no command running", 3)
        .untilAsserted(() -> assertThat(money.tokenBalance(wallet)).isEqualTo(funds - spent));
  }

  private static void assertCarriesEveryKindOfTraffic(String address, String token)
      throws Exception {
    String header = "Assay-Token: " + token;
    assertThat(client("socket", address, token).path("text").asString()).isEqualTo("ping");
    assertThat(curl("-N", "-m5", "-H", header, address + "/events").output())
        .startsWith("data: one");
    String file = folder.resolve("upload").toString();
    String digest =
        Shell.run("sh", "-c", "head -c 100M /dev/urandom | tee \"$0\" | sha256sum", file);
    assertThat(curl("-m120", "-T", file, "-H", header, address + "/f").output())
        .isEqualTo(digest.split(" ", 2)[0]);
  }

  /** Requests go on meanwhile, and none may fail. Returns the custom address. */
  private static String updateWithDomain(String address, String token) throws Exception {
    String host = URI.create(address).getHost();
    String update = "serve update web --env=VERSION=second --domain=www.example.test";
    assertThat(market.assay(update).notes())
        .contains("DOMAIN_NOT_PROVEN", "_assay.www.example.test", host);
    authority.setText("_assay.www.example.test", host);
    assertThat(
            market
                .assay(
                    "serve thief --port=1 --budget=1 --max-price=1/h --domain=www.example.test",
                    "--image=sha256:" + "0".repeat(64))
                .notes())
        .contains("DOMAIN_NOT_PROVEN");

    var updated =
        CompletableFuture.supplyAsync(() -> market.assay(update), Thread::startVirtualThread);
    Set<String> states = new HashSet<>();
    await("the update", 4)
        .until(() -> {
          states.add(listed("web").path("state").asString());
          return !answers(address, token).isEmpty() && updated.isDone();
        });
    updated.get().succeeded();
    assertThat(states).contains("UPDATING");
    return address.replace(host, "www.example.test");
  }

  /** The distinct answers to six requests, all of which must succeed. */
  private static List<String> answers(String address, String token) {
    Shell.Ran ran =
        curl("--fail", "--fail-early", "-H", "Authorization: Bearer " + token, address + "/[1-6]");
    assertThat(ran.exitCode()).as(ran.output()).isZero();
    return ran.output().lines().distinct().toList();
  }

  private static void assertStreams(String address, String token) {
    JsonNode answer = client("chat", address, token);
    assertThat(answer.path("text").asString()).isEqualTo("hello from a service");
    assertThat(answer.path("chunks").asInt()).isGreaterThan(5);
  }

  private static void assertWalletEqualsReceipts(String name, BigInteger before, int rentalsMin)
      throws IOException {
    Receipts receipts = Receipts.ofStoppedService(market, name);
    assertThat(receipts.count()).isGreaterThanOrEqualTo(rentalsMin);
    market.assertPaid(before, receipts.paid());
    assertThat(market.assay("serve update --budget=6", name).succeeded().notes())
        .contains("stays stopped");
    assertThat(market.assay("serve", name).succeeded().notes()).contains("The service has ended");
  }

  private static JsonNode client(String kind, String address, String token) {
    return JsonMapper.shared()
        .readTree(
            Shell.run(
                "env",
                "NODE_EXTRA_CA_CERTS=" + authority.root(),
                "node",
                "clients/service.mjs",
                kind,
                address,
                token));
  }
}
