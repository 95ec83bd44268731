package network.assay.testchain.acceptance.guides;

import static java.math.BigInteger.ZERO;
import static network.assay.testchain.acceptance.guides.Terminal.polling;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import network.assay.contracts.bindings.abi.EventType;
import network.assay.contracts.bindings.abi.InferenceMarketAbi;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.rpc.LogFilter;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.protocol.inference.InferenceReceipt;
import network.assay.contracts.service.Json;
import network.assay.contracts.service.network.DeploymentFile;
import network.assay.testchain.devnet.HubModels;

/** Buys from a team's network, and lets time pass no faster than its pay can follow. */
record Sales(TeamMachine machine, AssayContracts contracts) {
  /** A window is committed after an hour, and its pay is held for another. */
  private static final Duration HOUR = Duration.ofMinutes(65);

  /** Oracles wait six hours before they pay gas for a small window. */
  private static final Duration VOTE = Duration.ofMinutes(365);

  private static final Duration RETRY = Duration.ofSeconds(2);

  /** Asks each node that runs, at the port of its health check. */
  private static final String BACKLOGS =
      """
      for node in $(grep -ho 'http://127.0.0.1:[0-9]*/actuator' assay-*/compose.yaml); do
        curl -s $node/prometheus | grep ^assay_oracle_inference_backlog || true
      done
      """;

  /** A wallet without ETH, and the port of its proxy. */
  enum Buyer {
    TEAM("buyer", 8484),
    GUEST("guest", 8485);

    final String name;
    final int port;

    Buyer(String name, int port) {
      this.name = name;
      this.port = port;
    }

    String keyFile() {
      return name + ".key";
    }
  }

  static Sales open(TeamMachine machine, RpcEndpoints rpc) {
    Path book = machine.shell().file(TeamMachine.FOLDER + "/deployments/31337.json");
    return new Sales(machine, new AssayContracts(rpc, DeploymentFile.read(book)));
  }

  Terminal shell() {
    return machine.shell();
  }

  void startProxy(Buyer buyer) throws IOException {
    String proxy =
        "./assay proxy --network $NETWORK --budget 5 --audit --key %1$s.key --data %1$s --port %2$d"
            .formatted(buyer.name, buyer.port);
    shell()
        .start("sh -c 'echo $$ >%s.pid; exec %s'".formatted(buyer.name, proxy), buyer.port + "/v1");
  }

  /** With TERM the proxy closes its sessions, and with KILL it leaves them open. */
  void stopProxy(Buyer buyer, String signal) throws IOException, InterruptedException {
    shell()
        .run(
            "pid=$(cat %s.pid); kill -%s $pid; while [ -e /proc/$pid ]; do sleep 0.2; done"
                .formatted(buyer.name, signal));
  }

  /** One attempt, which returns the answer or the refusal. */
  String ask(Buyer buyer) throws IOException, InterruptedException {
    var message = Map.of("role", "user", "content", "What is the capital of France?");
    return post(
        buyer,
        "chat/completions",
        Map.of(
            "model",
            HubModels.CHAT,
            "max_tokens",
            12,
            "temperature",
            0,
            "messages",
            List.of(message)));
  }

  void chat() {
    chat(Buyer.TEAM);
  }

  /** A restart or a move of the clocks ends the offers for some seconds. */
  void chat(Buyer buyer) {
    polling("a chat")
        .pollInterval(RETRY)
        .untilAsserted(() -> assertThat(ask(buyer)).contains("Paris"));
  }

  void embed() {
    var request = Map.of("model", HubModels.SMALL_EMBEDDINGS, "input", "An apple is a fruit.");
    polling("an embedding")
        .pollInterval(RETRY)
        .untilAsserted(
            () -> assertThat(post(Buyer.TEAM, "embeddings", request)).contains("\"embedding\":["));
  }

  private String post(Buyer buyer, String route, Object request)
      throws IOException, InterruptedException {
    return shell()
        .set("REQUEST", Json.write(request))
        .run("curl -sS --json \"$REQUEST\" http://127.0.0.1:%d/v1/%s".formatted(buyer.port, route));
  }

  void awaitAuditOfLastAnswer() {
    TestnetTest.eventually(
        shell(),
        "ASSAY_NETWORK=$NETWORK ./assay verify --on-chain $(ls -t buyer/receipts/*.json | head -1)",
        "AUDITED: it passed");
  }

  /** Everything that was sold is paid before a long wait, as it would be in real time. */
  void waitUntil(Instant time) throws IOException {
    if (machine.clocks().now().plus(VOTE).isBefore(time)) {
      release();
    }
    waitUnpaidUntil(time);
  }

  void waitFor(Duration time) throws IOException {
    waitUntil(machine.clocks().now().plus(time));
  }

  /** Everything that was sold is only committed and audited. */
  void waitUnpaidUntil(Instant time) throws IOException {
    commit();
    Duration left = Duration.between(machine.clocks().now(), time);
    if (left.isPositive()) {
      awaitAudits();
      machine.clocks().advance(left.plusMinutes(1));
    }
  }

  /** Lets the provider commit every answer that has a receipt. */
  void commit() throws IOException {
    if (charged().compareTo(billed()) < 0) {
      machine.clocks().advance(HOUR);
      polling("the commit").untilAsserted(() -> assertThat(charged()).isEqualTo(billed()));
    }
  }

  /** Lets the oracles clear every window, and release its pay. */
  void release() throws IOException {
    commit();
    if (unreleased() > 0) {
      for (Duration time : List.of(HOUR, VOTE)) {
        awaitAudits();
        machine.clocks().advance(time);
      }
      polling("the release").untilAsserted(() -> assertThat(unreleased()).isZero());
    }
  }

  /** The oracles first get a few blocks to notice a commit. */
  private void awaitAudits() {
    polling("the audits")
        .pollDelay(Duration.ofSeconds(4))
        .untilAsserted(() ->
            assertThat(shell().run(BACKLOGS).lines())
                .isNotEmpty()
                .allMatch(line -> line.endsWith(" 0.0")));
  }

  int unreleased() {
    return events("InferenceMarket", InferenceMarketAbi.WindowCommitted.TYPE).size()
        - events("InferenceMarket", InferenceMarketAbi.WindowReleased.TYPE).size();
  }

  private BigInteger charged() {
    return events("InferenceMarket", InferenceMarketAbi.SessionCharged.TYPE).stream()
        .map(InferenceMarketAbi.SessionCharged::amount)
        .reduce(ZERO, BigInteger::add);
  }

  private BigInteger billed() throws IOException {
    return billed(Buyer.TEAM).add(billed(Buyer.GUEST));
  }

  /** The sum of a buyer's receipts, in token base units. */
  BigInteger billed(Buyer buyer) throws IOException {
    Path folder = shell().file(buyer.name + "/receipts");
    if (!Files.isDirectory(folder)) {
      return ZERO;
    }
    try (Stream<Path> files = Files.list(folder)) {
      return files
          .filter(file -> file.toString().endsWith(".json"))
          .map(file -> InferenceReceipt.parse(Json.mapper().readTree(file)).cost())
          .reduce(ZERO, BigInteger::add);
    }
  }

  <T> List<T> events(String contract, EventType<T> type) {
    LogFilter filter = LogFilter.of(List.of(contracts.deployment().place(contract))).events(type);
    return contracts.rpc().logs().all(filter, 0).stream()
        .map(log -> log.decode(type).orElseThrow())
        .toList();
  }
}
