package network.assay.coordinator.client.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import network.assay.contracts.protocol.ContainerFeature;
import network.assay.contracts.protocol.cluster.internal.ClusterTerms;
import network.assay.contracts.protocol.service.internal.ServiceTerms;
import network.assay.coordinator.client.CoordinatorApi;
import network.assay.coordinator.client.FakeCoordinator;
import network.assay.coordinator.client.FakeRentals;
import network.assay.coordinator.client.FakeRentals.Machine;
import network.assay.coordinator.client.cli.options.ClientOptions;
import network.assay.coordinator.client.rental.internal.RentalStore;
import network.assay.coordinator.client.service.internal.Definition;
import network.assay.coordinator.client.service.internal.ServiceFolder;
import network.assay.coordinator.client.wallet.internal.WalletOrders;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import tools.jackson.databind.JsonNode;

/** Commands in a folder that has none of the wallet's purchases. */
@Timeout(120)
class OtherFolderTest {
  @TempDir private Path folder;
  private FakeRentals coordinator;
  private String orders = "empty";

  @BeforeEach
  void start() throws IOException {
    coordinator = new FakeRentals();
    Files.write(folder.resolve("book.json"), FakeCoordinator.AT.toJson());
    Files.writeString(folder.resolve("key"), RentalStore.newToken());
  }

  @AfterEach
  void stop() {
    coordinator.close();
  }

  private String run(int exitCode, String line) {
    List<String> words = new ArrayList<>(List.of(line.split(" ", -1)));
    words.add("--coordinator=" + coordinator.url());
    words.add("--deployment=" + folder.resolve("book.json"));
    words.add("--key=" + folder.resolve("key"));
    words.add("--orders=" + folder.resolve(orders));
    StringWriter text = new StringWriter();
    PrintWriter out = new PrintWriter(text, true);
    int code = ConsumerCommand.execute(out, out, words.toArray(String[]::new));
    assertThat(code).as("%s", text).isEqualTo(exitCode);
    return text.toString();
  }

  private Machine serve(String name) {
    return coordinator.rent(
        new ServiceTerms(name, 80, "", Optional.empty(), List.of()).toVariables(),
        ContainerFeature.HTTP_SERVICE);
  }

  private Machine node(String cluster, int rank) {
    String authority =
        Base64.getEncoder().encodeToString(("\n" + cluster + "(").getBytes(StandardCharsets.UTF_8));
    return coordinator.rent(
        new ClusterTerms(rank, 2, authority, authority, List.of()).toVariables(),
        ContainerFeature.OPEN_NETWORK,
        ContainerFeature.CLUSTER);
  }

  /** A folder in which the wallet has run a command. */
  private Path usedFolder() {
    orders = "first";
    run(0, "rent list");
    orders = "empty";
    return folder.resolve("first");
  }

  @Test
  void theKeyListsAndStopsARental() {
    Machine rental = coordinator.rent(Map.of());
    Machine service = serve("web");
    assertThat(run(0, "rent list"))
        .contains(rental.name, "RUNNING", "$0.006")
        .doesNotContain(service.name);
    assertThat(run(0, "rent stop " + rental.name)).contains("Billing has stopped");
    assertThat(rental.endedByWallet).isTrue();
    assertThat(service.endedByWallet).isFalse();
    assertThat(run(0, "job get " + rental.order))
        .contains("CLOSING", "stopped by its consumer")
        .doesNotContainIgnoringCase("running");
    assertThat(run(3, "rent stop assay-00000000")).contains("NO_RENTAL");
  }

  @Test
  void aPaidRentalHasEndedInEveryCommand() {
    Machine rental = coordinator.rent(Map.of());
    rental.paidOut = true;
    assertThat(run(0, "job get " + rental.order))
        .containsSubsequence("rental", rental.name, "ENDED", "$0.36/h", "$0.006", "org/tools")
        .doesNotContain("REFUNDED", "funded until", "\u001b");
    assertThat(run(0, "job logs " + rental.order)).isEqualToIgnoringNewLines("[state] ENDED");
    assertThat(run(0, "rent list --all")).containsSubsequence(rental.name, "ENDED", "org/tools");
  }

  @Test
  void aTerminalsListDescribesEachOrder() {
    Machine rental = coordinator.rent(Map.of());
    rental.paidOut = true;
    try (var wallet = new WalletOrders(new CoordinatorApi(coordinator.url()), options().signer())) {
      Supplier<String> text = () -> wallet.list(WalletOrders.Scope.ALL, _ -> {}).getFirst().text();
      assertThat(text.get().lines())
          .containsExactly(
              "rental "
                  + rental.name
                  + "  ENDED        $0.36/h  spent $0.006  example.org/tools?[2J",
              "  " + rental.order + "  1970-01-01T00:00:00Z");
      coordinator.isOld = true;
      assertThat(text.get()).startsWith("order  ENDED        spent $0.006\n");
    }
  }

  @Test
  void scriptsStillReadTheReleasedStateOfAPaidRental() {
    Machine rental = coordinator.rent(Map.of());
    rental.paidOut = true;
    assertThat(run(0, "job ls")).isEqualToIgnoringNewLines(rental.order + "  REFUNDED");
    assertThat(run(0, "job logs --json " + rental.order)).contains("REFUNDED");
    JsonNode job = CoordinatorApi.JSON.readTree(run(0, "job get --json " + rental.order));
    assertThat(job.path("state").asString()).isEqualTo("REFUNDED");
    assertThat(job.at("/purchase/state").asString("")).isEqualTo("ENDED");
  }

  @Test
  void aPaidRentalHasEndedAtACoordinatorThatDescribesNoPurchase() throws IOException {
    coordinator.isOld = true;
    Machine rental = coordinator.rent(Map.of());
    rental.paidOut = true;
    assertThat(run(0, "job get " + rental.order)).contains("ENDED").doesNotContain("REFUNDED");
    assertThat(run(0, "job logs " + rental.order)).contains("[state] REFUNDED");
    new RentalStore(folder.resolve(orders)).save(coordinator.file(rental.name, rental));
    assertThat(run(0, "rent list")).containsSubsequence(rental.name, "ENDED", "org/tools");
  }

  @Test
  void theKeyListsAndStopsAWholeCluster() {
    List<Machine> nodes = List.of(node("cluster-0123abcd", 0), node("cluster-0123abcd", 1));
    Machine other = node("cluster-ffffffff", 0);
    assertThat(
            CoordinatorApi.JSON.readTree(run(0, "rent list --json")).at("/clusters/0/nodes").size())
        .isEqualTo(2);
    run(0, "rent stop cluster-0123abcd");
    assertThat(nodes).allMatch(each -> each.endedByWallet);
    assertThat(other.endedByWallet).isFalse();
  }

  @Test
  void theKeyListsAndStopsAService() {
    List<Machine> replicas = List.of(serve("web"), serve("web"));
    Machine other = serve("shop");
    assertThat(run(0, "serve list")).contains("web  RUNNING", "shop  RUNNING");
    assertThat(run(0, "serve stop web")).contains("web  ENDED");
    assertThat(replicas).allMatch(each -> each.endedByWallet);
    assertThat(other.endedByWallet).isFalse();
  }

  @Test
  void aServiceDoesNotStartTwice() {
    serve("web");
    assertThat(
            run(
                3,
                "serve web --port 80 --budget 1 --max-price 1/h --image " + FakeCoordinator.IMAGE))
        .contains("ALREADY_RUNNING");
  }

  @Test
  void nothingSaysStoppedWhileAnOldCoordinatorBills() {
    coordinator.isOld = true;
    Machine rental = coordinator.rent(Map.of());
    assertThat(
            CoordinatorApi.JSON
                .readTree(run(0, "job stop --json " + rental.order))
                .path("billing")
                .asBoolean())
        .isTrue();
    assertThat(run(0, "job stop " + rental.order))
        .contains("still billed")
        .doesNotContain("stopped");
    assertThat(run(0, "job get " + rental.order)).doesNotContain("stopped");
    assertThat(run(3, "rent stop " + rental.name))
        .contains("STILL_BILLED", "--rpc")
        .doesNotContain("stopped");
  }

  @Test
  void theIndexLeadsToARentalsToken() throws IOException {
    coordinator.isOld = true;
    Path first = usedFolder();
    Machine rental = coordinator.rent(Map.of());
    new RentalStore(first).save(coordinator.file(rental.name, rental));
    assertThat(run(0, "rent list")).contains("Its files are in " + first);
    run(0, "rent stop " + rental.name);
    assertThat(rental.endedByToken).isTrue();
  }

  @Test
  void aFolderOfAnEarlierNetworkDoesNotHideAService() throws IOException {
    Files.writeString(
        Files.createDirectories(usedFolder().resolve("services/web")).resolve("service.json"),
        "{}");
    Machine machine = serve("web");
    run(0, "serve stop web");
    assertThat(machine.endedByWallet).isTrue();
  }

  @Test
  void theWaitForAStoppedJobWithAcceptanceEnds() {
    Machine job = coordinator.run(Map.of(), List.of());
    job.endedByWallet = true;
    assertThat(run(3, "job wait " + job.order)).contains("The wallet has stopped this job");
  }

  @Test
  void aLongListIsCompleteOrNamesItsLimit() {
    List<String> all = Stream.generate(() -> coordinator.rent(Map.of()).order).limit(101).toList();
    assertThat(run(0, "job ls")).contains(all).doesNotContain("Warning");
    coordinator.isOld = true;
    assertThat(run(0, "job ls")).contains("newest 100 orders");
  }

  /** An invalid budget ends each proxy before it listens. */
  @Test
  void aProxyWithoutTheNamedKeysSaysWhereTheyAre() throws IOException {
    Path team = folder.resolve("team");
    Files.createDirectories(team.resolve("api-keys"));
    assertThat(run(2, "proxy --budget x --data " + team)).doesNotContain("named keys");
    assertThat(run(2, "proxy --budget x --data " + folder.resolve("new")))
        .contains("named keys", "--data " + team);
  }

  @Test
  void aStopHoldsBetweenTwoMachines() {
    List<Machine> last = List.of(serve("web"), node("cluster-0123abcd", 0));
    last.forEach(machine -> machine.closed = true);
    run(0, "serve stop web");
    run(0, "rent stop cluster-0123abcd");
    assertThat(last).allMatch(machine -> machine.endedByWallet);
  }

  @Test
  void theStopOfOneOrderLeavesItsServiceAndSaysSo() {
    Machine machine = serve("web");
    assertThat(run(0, "job stop " + machine.order)).contains("assay serve stop web");
    assertThat(machine.endedByWallet).isFalse();
  }

  @Test
  void anUnreadableMachineHidesNoOther() {
    Machine readable = serve("web");
    serve("web").unreadable = true;
    run(0, "rent list");
    assertThat(run(1, "serve list")).contains("web  RUNNING", "cannot be read");
    assertThat(run(3, "serve stop web")).contains("may still be billed").doesNotContain("stopped");
    assertThat(readable.endedByWallet).isTrue();
  }

  private ClientOptions options() {
    return CommandLine.populateCommand(
        new ClientOptions(),
        "--key=" + folder.resolve("key"),
        "--orders=" + folder.resolve(orders));
  }

  @Test
  void aServiceIsNotResumedWhileItRunsElsewhere() throws IOException {
    new ServiceFolder(folder.resolve(orders), "web")
        .save(
            new Definition(
                1,
                coordinator.url(),
                options().signer().address(),
                "first",
                1,
                BigInteger.TEN,
                BigInteger.ONE,
                60,
                60,
                false,
                Map.of()));
    serve("web");
    assertThat(run(3, "serve web")).contains("already runs the service");
  }

  @Test
  void aServiceRemembersLocalSecrets() throws IOException {
    serve("web");
    run(
        3,
        "serve web --local-secrets --port 80 --budget 1 --max-price 1/h --image "
            + FakeCoordinator.IMAGE);
    ClientOptions later = options();
    assertThat(later.backupOf("services/web").stores()).isFalse();
    assertThat(later.backupOf("services/shop").stores()).isTrue();
  }
}
