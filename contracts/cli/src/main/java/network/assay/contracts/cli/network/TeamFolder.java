package network.assay.contracts.cli.network;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import network.assay.contracts.cli.config.DescriptionFile;
import network.assay.contracts.cli.config.DurableFile;
import network.assay.contracts.cli.config.Launcher;
import network.assay.contracts.cli.config.NetworkFile;
import network.assay.contracts.client.assay.DeploymentException;
import network.assay.contracts.client.governance.Units;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.service.Json;
import network.assay.contracts.service.KeyFiles;
import network.assay.contracts.service.NodeCertificate;
import network.assay.contracts.service.compose.ComposeProject;
import network.assay.contracts.service.network.DescribedOracles;
import network.assay.contracts.service.network.HostPort;
import network.assay.contracts.support.AtomicWriter;
import tools.jackson.databind.JsonNode;

/** The folder of a network that one team runs: its files, and the commands that work in it. */
record TeamFolder(Path root, Path book) {
  static final String DEFAULT = "assay-network";
  static final String NETWORK_FILE = "network.jsonc";
  static final String OPERATOR_KEY = "operator.key";

  /** The team buys with this key, so that no running program holds the key that mints. */
  static final String BUYER_KEY = "buyer.key";

  static final String COORDINATOR = "coordinator";
  static final String PROVIDER = "provider";

  /** The copy of the description that the coordinator follows, and serves to everyone else. */
  static final String FOLLOWED = "team-network.json";

  private static final int OUTPUT_BYTES_MAX = 1 << 22;

  /** With the address book of the first deployment. */
  TeamFolder(Path root, long chainId) {
    this(root, root.resolve("deployments").resolve(chainId + ".json"));
  }

  Path networkFile() {
    return root.resolve(NETWORK_FILE);
  }

  /** Exists from just before the first transaction. */
  Path startMarker() {
    return root.resolve(".assay/started");
  }

  boolean hasStarted() {
    return Files.exists(startMarker()) || Files.exists(book);
  }

  Path description() {
    return DescriptionFile.beside(book());
  }

  /** The account of a key file in this folder. The first call creates the key. */
  Address account(String file) {
    return Address.fromHex(
        publicPart(file, key -> KeyFiles.loadOrGenerate(key, Optional.empty()).address().hex()));
  }

  /**
   * The team's own node for a seat, at the port in its configuration.
   *
   * @param host applies unless another is published for the node's key
   */
  NetworkFile.Oracle node(Seat seat, String host) {
    Address key = account(seat.name() + "/oracle.key");
    HostPort at =
        DescribedOracles.read(description()).stream()
            .flatMap(published -> published.oracles().stream())
            .filter(oracle -> oracle.key().equals(key))
            .map(oracle -> oracle.ingress())
            .findFirst()
            .orElse(new HostPort(host, seat.port()));
    Path config = root.resolve(seat.name()).resolve("oracle.json");
    if (Files.exists(config)) {
      String listen = Json.forPeople().readTree(config).path("ingressListen").asString();
      at = new HostPort(at.host(), HostPort.parse(listen, seat.port()).port());
    }
    return new NetworkFile.Oracle(
        Optional.of(seat.name()), key, pin(seat), Optional.of(at.toString()));
  }

  Bytes32 pin(Seat seat) {
    return Bytes32.fromHex(
        publicPart(
            seat.name() + "/tls.pem", pem -> NodeCertificate.loadOrGenerate(pem).pin().hex()));
  }

  /** Keeps a key's public part, because its role can move away and must not get a new key here. */
  private String publicPart(String file, Function<Path, String> loadOrGenerate) {
    Path key = root.resolve(file);
    Path kept = root.resolve(".assay/public").resolve(file + ".txt");
    try {
      if (!Files.exists(key) && Files.exists(kept)) {
        return Files.readString(kept);
      }
      String part = loadOrGenerate.apply(key);
      AtomicWriter.DURABLE.write(kept, part);
      return part;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** A step of a killed command must not run beside its repetition. */
  void awaitEarlierStep(Consumer<String> progress) throws IOException {
    runningStep()
        .find()
        .ifPresent(process -> {
          progress.accept("Waiting for process " + process.pid() + " of an earlier command.");
          var _ = process.onExit().join();
        });
  }

  private RunningStep runningStep() {
    return new RunningStep(root.resolve(".assay/step"));
  }

  /** Brings the stake of the team's node up to this amount, from the operator's wallet. */
  void stake(Seat seat, BigInteger amount) throws IOException {
    assay(
        "oracle bond stake",
        Units.inDollars(amount).toPlainString(),
        "--config=" + seat.name() + "/oracle.json",
        "--operator-key=" + OPERATOR_KEY);
  }

  /** Gives the coordinator the current description. Its container may run as another user. */
  void publish() throws IOException {
    Path copy = root.resolve(COORDINATOR).resolve(FOLLOWED);
    DurableFile.write(copy, Files.readAllBytes(description()));
    Files.setPosixFilePermissions(copy, PosixFilePermissions.fromString("rw-r--r--"));
  }

  /**
   * Runs an {@code assay} command in this folder, and returns its JSON. Its progress goes to the
   * terminal.
   *
   * @param words separated by spaces
   * @param values further words, which may contain spaces
   */
  JsonNode assay(String words, Object... values) throws IOException {
    List<String> line = new ArrayList<>(List.of(Launcher.program()));
    line.addAll(List.of((words + " --json").split(" ")));
    Stream.of(values).map(Object::toString).forEach(line::add);
    ProcessBuilder command =
        new ProcessBuilder(line)
            .directory(root.toFile())
            .redirectError(ProcessBuilder.Redirect.INHERIT);
    Map<String, String> variables = command.environment();
    // A variable of another network must not redirect a step, and another module may need its
    // build.
    List.of("ASSAY_NETWORK", "ASSAY_DEPLOYMENT", "ASSAY_RPC", "ASSAY_NO_BUILD")
        .forEach(variables::remove);
    variables.put("ASSAY_MODELS", root.resolve(ComposeProject.MODELS).toAbsolutePath().toString());
    Process process = command.start();
    runningStep().remember(process.toHandle());
    String output;
    try (InputStream in = process.getInputStream()) {
      output = new String(in.readNBytes(OUTPUT_BYTES_MAX), UTF_8);
    }
    if (process.onExit().join().exitValue() != 0) {
      throw new DeploymentException(
          "The step \"%s\" failed. %s%nAfter you have removed the cause, run the same command again."
              .formatted(words.split(" -", 2)[0], reason(output)),
          null);
    }
    return Json.mapper().readTree(output);
  }

  private static String reason(String output) {
    if (!output.startsWith("{")) {
      return output.strip();
    }
    JsonNode json = Json.mapper().readTree(output);
    return json.has("checks")
        ? "Run assay doctor for the check that failed."
        : json.path("message").asString(json.path("error").asString(output));
  }
}
