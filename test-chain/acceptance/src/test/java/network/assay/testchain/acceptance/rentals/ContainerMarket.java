package network.assay.testchain.acceptance.rentals;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import network.assay.agent.execute.Ports;
import network.assay.agent.runtime.container.Sandboxes;
import network.assay.agent.runtime.container.host.ContainerHome;
import network.assay.agent.runtime.container.host.OptIns;
import network.assay.contracts.client.assay.AssayErrors;
import network.assay.contracts.client.assay.DeploymentPlan;
import network.assay.contracts.client.send.SenderConfig;
import network.assay.contracts.client.send.TransactionSender;
import network.assay.contracts.client.send.TxIntent;
import network.assay.contracts.client.sign.KeySigner;
import network.assay.contracts.client.store.SqliteStore;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.service.LoopbackPorts;
import network.assay.coordinator.client.ConsumerClient;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.cli.ConsumerCommand;
import network.assay.coordinator.client.rental.internal.RentalClient;
import network.assay.coordinator.client.rental.internal.RentalFile;
import network.assay.testchain.acceptance.StoryChain;
import network.assay.testchain.devnet.Devnet;
import network.assay.testchain.devnet.Progress;
import network.assay.testchain.devnet.ProviderSetup;
import network.assay.testchain.fixtures.ShippedProgram;
import network.assay.testchain.fixtures.TestJvm;
import org.junit.jupiter.api.Assumptions;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * A network whose providers offer what those of {@code devnet up --images} do, and its consumer.
 */
final class ContainerMarket implements AutoCloseable {
  static final BigInteger PER_SECOND = BigInteger.valueOf(100);

  final StandInInternet internet;
  final Devnet devnet;

  /** The name of the key with which commands pay. */
  String wallet = "consumer";

  private final Path folder;
  private final List<ContainerHome> homes = new ArrayList<>();

  record Ran(int exitCode, String out, String notes) {
    JsonNode json() {
      return JsonMapper.shared().readTree(out);
    }

    Path result() {
      assertThat(json().has("result")).as("%s%s", notes, out).isTrue();
      return Path.of(json().path("result").asString());
    }

    Ran succeeded() {
      assertThat(exitCode).as("%s%s", notes, out).isZero();
      return this;
    }
  }

  record Provider(String name, long bytesPerS, UnaryOperator<Ports> ports) {}

  /** Starts everything but the agents. */
  ContainerMarket(Path folder, Path images, Path served, Provider... providers) throws IOException {
    this(folder, images, served, UnaryOperator.identity(), providers);
    devnet.startServices(true);
  }

  /** Starts only the chain. */
  ContainerMarket(
      Path folder,
      Path images,
      Path served,
      UnaryOperator<DeploymentPlan> plan,
      Provider... providers)
      throws IOException {
    this(folder, images, served, plan, List.of(), providers);
  }

  /** The same with other providers, which run no containers. */
  ContainerMarket(
      Path folder,
      Path images,
      Path served,
      UnaryOperator<DeploymentPlan> plan,
      List<ProviderSetup> others,
      Provider... providers)
      throws IOException {
    Assumptions.assumeTrue(
        Sandboxes.rentalsUnfit().isEmpty(), "SKIPPED: " + Sandboxes.rentalsUnfit());
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwx--x--x"));
    this.folder = folder;
    this.internet = new StandInInternet(served);
    List<ProviderSetup> setups = new ArrayList<>(others);
    for (Provider provider : providers) {
      Path state = folder.resolve(provider.name());
      homes.add(
          ContainerHome.open(state, List.of(), 1, 1)
              .offering(new OptIns(true, Optional.empty(), Optional.empty())));
      setups.add(
          new ProviderSetup(
                  provider.name(),
                  "cpu/" + provider.name(),
                  BigInteger.valueOf(100_000),
                  4,
                  provider.ports())
              .withContainers(
                  new ProviderSetup.ContainerSetup("podman", state, images, Optional.of(PER_SECOND))
                      .renting(internet.openNetwork(provider.bytesPerS()))));
    }
    this.devnet =
        Devnet.prepare(
            StoryChain.kind(),
            folder.resolve("net"),
            setups,
            new Progress(new PrintWriter(System.out, true, StandardCharsets.UTF_8)),
            plan);
  }

  void awaitRentals(int devices) {
    await()
        .atMost(Duration.ofMinutes(2))
        .until(() ->
            JsonMapper.shared()
                    .readTree(get("/v1/network"))
                    .path("offers")
                    .valueStream()
                    .filter(offer -> offer.path("unit").asString().equals("gpu-second"))
                    .count()
                >= devices);
  }

  String get(String path) throws IOException {
    try (InputStream in = devnet.coordinatorUrl().resolve(path).toURL().openStream()) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  /** The consumer's folder. */
  Path orders() {
    return folder.resolve("my orders");
  }

  /** Runs a consumer command, such as {@code rent list}. */
  Ran assay(String command, String... words) {
    return assay(new StringWriter(), command, words);
  }

  /** Runs {@code rent}, and ends it as soon as it has ordered. */
  Machine interruptedRent(String... words) {
    StringWriter dying =
        new StringWriter() {
          @Override
          public void write(String text, int from, int length) {
            super.write(text, from, length);
            if (text.startsWith("Ordered ")) {
              throw new ConsumerException("INTERRUPTED", "Interrupted.");
            }
          }
        };
    String notes = assay(dying, "rent --max-price=1/h", words).notes();
    assertThat(notes).contains("Ordered ");
    String name = notes.replaceFirst("(?s).*Ordered (\\S+).*", "$1");
    return new Machine(
        name,
        orders().resolve("rentals/ssh_config").toString(),
        JsonMapper.shared().createObjectNode());
  }

  /** Starts a consumer command as a process of its own. */
  Process spawn(Path log, String command, String... words) throws IOException {
    List<String> all = TestJvm.on(ShippedProgram.of("rent").classPath());
    all.add(ConsumerCommand.class.getName());
    all.addAll(arguments(command, words));
    return new ProcessBuilder(all).redirectErrorStream(true).redirectOutput(log.toFile()).start();
  }

  private List<String> arguments(String command, String... words) {
    List<String> all = new ArrayList<>(List.of(command.split(" ")));
    all.addAll(
        List.of(
            "--coordinator=" + devnet.coordinatorUrl(),
            "--deployment=" + devnet.layout().deployment(),
            "--key=" + devnet.layout().keyFile(wallet),
            "--orders=" + orders()));
    all.addAll(List.of(words));
    return all;
  }

  private Ran assay(StringWriter err, String command, String... words) {
    List<String> all = arguments(command, words);
    StringWriter out = new StringWriter();
    int code =
        ConsumerCommand.execute(
            new PrintWriter(out, true), new PrintWriter(err, true), all.toArray(String[]::new));
    return new Ran(code, out.toString(), err.toString());
  }

  Ran run(String... words) {
    return assay("run --json --payment=usage --max-price=1 --out=" + folder.resolve("out"), words);
  }

  Machine rent(String... words) {
    return machine(order("rent --json --max-price=0.50/h", words).succeeded().json());
  }

  /**
   * Repeats a command until it finds an offer. An agent that has just started publishes its offer a
   * moment before its key.
   */
  Ran order(String command, String... words) {
    return await("an offer")
        .pollInSameThread()
        .pollInterval(Duration.ofMillis(500))
        .atMost(Duration.ofMinutes(8))
        .until(() -> assay(command, words), ran -> !ran.out().contains("NO_OFFER"));
  }

  static Machine machine(JsonNode rented) {
    return new Machine(rented.path("name").asString(), rented.path("sshConfig").asString(), rented);
  }

  JsonNode status(Machine machine) {
    try (RentalClient client = client()) {
      RentalFile rental = client.store().find(machine.name());
      ObjectNode status = JsonMapper.shared().valueToTree(client.status(rental));
      return status.put("receipt", client.store().receiptFile(rental).toString());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  RentalClient client() throws IOException {
    return new RentalClient(
        devnet.coordinatorUrl(),
        devnet.contracts().deployment(),
        KeySigner.of(devnet.layout().key(wallet)),
        orders());
  }

  /** Waits for a state that matches the pattern, and returns the rental's note. */
  String awaitState(Machine machine, String states) {
    return await(states)
        .atMost(Duration.ofMinutes(3))
        .pollInterval(Duration.ofMillis(500))
        .ignoreException(ConsumerException.class)
        .until(() -> status(machine), now -> now.path("state").asString().matches(states))
        .path("note")
        .asString();
  }

  /** Stops a rental, and waits until its volume is saved. */
  String stop(Machine machine) {
    return assay("rent stop", machine.name()).succeeded().out();
  }

  /** Runs stock restic on a volume, as its owner. */
  String restic(String volume, String arguments) {
    return Shell.run(
        "sh",
        "-c",
        assay("rent volume", volume).succeeded().out() + "restic --no-cache -q " + arguments);
  }

  /** The receipt of a rental that has ended. */
  JsonNode receipt(Machine machine) throws IOException {
    return JsonMapper.shared()
        .readTree(Files.readString(Path.of(status(machine).path("receipt").asString())));
  }

  void send(Function<String, TxIntent> call) throws Exception {
    send("call", call);
  }

  /** A transaction is sent only once for each id. */
  void send(String id, Function<String, TxIntent> call) throws Exception {
    var key = devnet.layout().key("sender");
    devnet.sendGasMoney(key.address());
    try (SqliteStore store = SqliteStore.open(folder.resolve("sender.db"));
        var sender =
            new TransactionSender(
                devnet.rpc(),
                KeySigner.of(key),
                store,
                SenderConfig.standard(),
                AssayErrors.reasons())) {
      sender.start();
      var _ = sender.submit(call.apply(id)).get().requireIncluded();
    }
  }

  /** The consumer's tokens, in its wallet and as credit. */
  BigInteger wealth() {
    try (ConsumerClient client = devnet.consumerClient()) {
      return devnet
          .contracts()
          .money()
          .tokenBalance(devnet.consumer().address())
          .add(client.credit());
    }
  }

  /** Waits for the refunds, until the consumer's wealth has fallen by exactly this amount. */
  void assertPaid(BigInteger wealthBefore, BigInteger amount) {
    await("the refunds")
        .pollInSameThread()
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(() -> assertThat(wealthBefore.subtract(wealth())).isEqualTo(amount));
  }

  record Machine(String name, String config, JsonNode rented) {
    long jobId() {
      return JobIds.metered(Bytes32.fromHex(rented.path("orderHash").asString()), 1);
    }

    String ssh(String script) {
      return Shell.run("ssh", "-F", config, name, script);
    }

    void rsync(Path from, String to) {
      Shell.run(
          "rsync",
          "-a",
          "--no-owner",
          "--no-group",
          "-e",
          "ssh -F '" + config + "'",
          from.toString(),
          name + ":" + to);
    }

    /** Fetches a page from a port of the machine, through {@code ssh -L}. */
    String fetch(int port, String path) throws IOException {
      int local = LoopbackPorts.reserve();
      Process forward =
          new ProcessBuilder(
                  "ssh",
                  "-F",
                  config,
                  "-N",
                  "-L",
                  "127.0.0.1:" + local + ":localhost:" + port,
                  name)
              .start();
      try {
        return await()
            .atMost(Duration.ofMinutes(2))
            .until(
                () ->
                    Shell.tryRun(
                        "busybox", "wget", "-Y", "off", "-qO-", "http://127.0.0.1:" + local + path),
                ran -> ran.exitCode() == 0)
            .output();
      } finally {
        forward.destroy();
      }
    }
  }

  /** Removes the containers of a provider, as a power cut would. */
  void removeContainers(int provider) throws Exception {
    Sandboxes.podman(homes.get(provider), Optional.empty()).sweep(Set.of());
  }

  @Override
  public void close() {
    try (internet) {
      devnet.close();
      for (int provider = 0; provider < homes.size(); provider++) {
        removeContainers(provider);
        Sandboxes.dropImages(homes.get(provider));
        Sandboxes.removeTraces(homes.get(provider));
      }
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }
}
