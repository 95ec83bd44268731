package network.assay.testchain.devnet;

import java.io.IOException;
import java.math.BigInteger;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.service.KeyFiles;
import network.assay.contracts.service.LoopbackPorts;
import network.assay.contracts.service.NodeCertificate;
import network.assay.contracts.service.network.NetworkDescription;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.json.JsonMapper;

/**
 * Writes each role's configuration file in the format that a real deployment uses, so that every
 * role can also be started separately from its file.
 */
final class DevnetFiles {
  static final int ORACLES = 4;
  static final long IMAGE_BYTES_MAX = 16L << 30;
  static final BigInteger STAKE = BigInteger.valueOf(100_000_000);

  /** Every provider's price per session request, in millionths of a test dollar. */
  private static final String PRICE_PER_REQUEST = "50";

  /** The offset of an oracle's telemetry port from its ingress port, as devices expect it. */
  private static final int TELEMETRY_PORT_OFFSET = 3;

  private static final JsonMapper JSON =
      JsonMapper.builder().enable(SerializationFeature.INDENT_OUTPUT).build();

  /** The time for a device to accept a job. It is short, because tests wait for it to expire. */
  long acceptWindowS = 8;

  private final DevnetLayout layout;
  private final List<OracleSeat> oracles = new ArrayList<>();
  private final int httpPort = LoopbackPorts.reserve();
  private final int grpcPort = LoopbackPorts.reserve();

  record OracleSeat(int index, Address address, Bytes32 pin, int ingressPort, int peerPort) {}

  DevnetFiles(DevnetLayout layout, int oracleCount) {
    this.layout = layout;
    for (int i = 0; i < oracleCount; i++) {
      Path folder = layout.oracle(i);
      Address address =
          KeyFiles.loadOrGenerate(made(folder).resolve("oracle.key"), Optional.empty()).address();
      Bytes32 pin = NodeCertificate.loadOrGenerate(folder.resolve("tls.pem")).pin();
      int port = LoopbackPorts.reserveRange(TELEMETRY_PORT_OFFSET + 1);
      oracles.add(new OracleSeat(i, address, pin, port, port + 1));
    }
  }

  List<Secp256k1.PrivateKey> oracleKeys() {
    return oracles.stream()
        .map(seat ->
            KeyFiles.load(layout.oracle(seat.index()).resolve("oracle.key"), Optional.empty()))
        .toList();
  }

  List<OracleSeat> oracles() {
    return List.copyOf(oracles);
  }

  URI coordinatorUrl() {
    return URI.create("http://127.0.0.1:" + httpPort);
  }

  static Path made(Path folder) {
    try {
      return Files.createDirectories(folder);
    } catch (IOException e) {
      throw new DevnetException("cannot make " + folder, e);
    }
  }

  static void write(Path file, Map<String, Object> content) {
    try {
      made(Objects.requireNonNull(file.getParent()));
      Files.write(file, JSON.writeValueAsBytes(content));
    } catch (IOException e) {
      throw new DevnetException("cannot write " + file, e);
    }
  }

  /** Sets the time that oracles give a provider to reveal its sampled work. */
  void setOpeningWindow(long windowS) {
    for (OracleSeat seat : oracles) {
      Path file = layout.oracleConfig(seat.index());
      Map<String, Object> config = JSON.readValue(file, new TypeReference<>() {});
      config.put("openingWindowS", windowS);
      config.put("openTimeoutMs", windowS * 1_000);
      write(file, config);
    }
  }

  /** Writes the oracles' files, with the TEE, model and challenge settings that providers need. */
  void writeOracles(URI rpc, List<ProviderSetup> providers) {
    boolean simulated = providers.stream().anyMatch(ProviderSetup::simulatesTee);
    List<Map<String, Object>> classes =
        providers.stream()
            .filter(ProviderSetup::answersChallenges)
            .map(ProviderSetup::deviceClass)
            .distinct()
            .map(DevnetFiles::challenged)
            .toList();
    for (OracleSeat seat : oracles) {
      List<Map<String, Object>> peers = new ArrayList<>();
      for (OracleSeat other : oracles) {
        if (other.index() != seat.index()) {
          peers.add(
              Map.of("oracle", other.address().hex(), "address", "127.0.0.1:" + other.peerPort()));
        }
      }
      Map<String, Object> config = new LinkedHashMap<>();
      config.put("dataFolder", "data");
      config.put("oracleKeyFile", "oracle.key");
      config.put("tlsFile", "tls.pem");
      config.put("rpcUrls", List.of(rpc.toString()));
      config.put("deploymentFile", layout.deployment().toAbsolutePath().toString());
      config.put("ingressListen", "127.0.0.1:" + seat.ingressPort());
      config.put("peerListen", "127.0.0.1:" + seat.peerPort());
      config.put("healthListen", "127.0.0.1:0");
      config.put("peers", peers);
      int telemetryPort = seat.ingressPort() + TELEMETRY_PORT_OFFSET;
      config.put("telemetry", Map.of("listen", "127.0.0.1:" + telemetryPort));
      config.put("observationTimeoutMs", 3_000);
      config.put("roundTimeoutMs", 2_000);
      config.put("staggerMs", 3_000);
      config.put("confirmationsBlocks", 0);
      config.put("verifyThreads", 1);
      if (simulated) {
        config.put("attestation", SimulatedHardware.write(layout));
      }
      if (providers.stream().anyMatch(provider -> provider.tokens().isPresent())) {
        config.put("inference", Map.of("models", List.of("*"), "threads", 1));
      }
      if (!classes.isEmpty()) {
        config.put("challenges", classes);
      }
      write(layout.oracleConfig(seat.index()), config);
    }
  }

  /** Returns the settings of a small GPU challenge that runs every 5 s, with lax deadlines. */
  private static Map<String, Object> challenged(String deviceClass) {
    Map<String, Object> profile = new LinkedHashMap<>();
    profile.put("deviceClass", deviceClass);
    profile.put("n", 256);
    profile.put("rounds", 4);
    profile.put("memoryWidth", 64);
    profile.put("workMs", 1);
    profile.put("roundTripMs", 30_000);
    profile.put("openMs", 30_000);
    profile.put("slotS", 5);
    return profile;
  }

  void writeCoordinator(URI rpc, List<ProviderSetup> providers) {
    Map<String, Object> config = new LinkedHashMap<>();
    config.put("rpcUrls", List.of(rpc.toString()));
    config.put("deploymentFile", layout.deployment().toAbsolutePath().toString());
    config.put("dataFolder", layout.coordinator().toAbsolutePath().toString());
    config.put("keyFile", layout.keyFile("coordinator").toAbsolutePath().toString());
    config.put("httpPort", httpPort);
    config.put("grpcPort", grpcPort);
    List<Map<String, Object>> targets = new ArrayList<>();
    oracles.forEach(
        o -> targets.add(Map.of("target", "127.0.0.1:" + o.ingressPort(), "pin", o.pin().hex())));
    config.put("oracles", targets);
    config.put("orderWindowS", 300);
    config.put("acceptWindowS", acceptWindowS);
    config.put("runWindowS", 120);
    config.put("reportWindowS", 60);
    config.put("pollIntervalMs", 100);
    config.put("callbackGasMax", 1_000_000);
    // These are the values that "coordinator init" writes.
    config.put("objects", Map.of("bytesMax", 1L << 40, "consumerBytesMax", 256L << 30));
    config.put("apiKeys", Map.of("balanceMax", 100_000_000));
    config.put("gasAllowance", Map.of("newWalletsPercent", 15, "pricePerMillion", 20_000));
    providers.stream()
        .flatMap(provider -> provider.containers().stream())
        .flatMap(setup -> firstImage(setup.images()).stream())
        .findFirst()
        .ifPresent(image -> config.put("containerImage", image));
    write(layout.coordinatorConfig(), config);
  }

  /** Writes the network description, so that others can join with only the coordinator's URL. */
  void writeDescription(Deployment deployment, URI rpc, Bytes32 coordinatorPin) {
    List<NetworkDescription.Oracle> listed =
        oracles.stream()
            .map(o -> new NetworkDescription.Oracle(o.address(), "127.0.0.1:" + o.ingressPort()))
            .toList();
    NetworkDescription description =
        NetworkDescription.of(deployment, List.of(rpc), listed, Optional.of(coordinatorUrl()))
            .withAgentEndpoint(
                new NetworkDescription.AgentEndpoint("127.0.0.1:" + grpcPort, coordinatorPin));
    write(layout.description(), JSON.readValue(description.toJson(), new TypeReference<>() {}));
  }

  /** Returns the digest of the first OCI layout in a folder. Tar archives are ignored. */
  private static Optional<String> firstImage(Path folder) {
    try (Stream<Path> files = Files.walk(folder, 2)) {
      return files
          .filter(file -> file.endsWith("index.json"))
          .sorted()
          .findFirst()
          .map(file -> JSON.readTree(file).at("/manifests/0/digest").asString(""));
    } catch (IOException e) {
      throw new DevnetException("cannot read " + folder + ": " + e.getMessage(), e);
    }
  }

  void writeAgent(ProviderSetup provider, URI rpc, Bytes32 coordinatorPin) {
    Path folder = made(layout.agent(provider.name()));
    var _ = KeyFiles.loadOrGenerate(folder.resolve("device.key"), Optional.empty());
    Map<String, Object> config = new LinkedHashMap<>();
    config.put("name", provider.name());
    config.put("dataFolder", "data");
    config.put("rpc", List.of(rpc.toString()));
    config.put("deploymentFile", layout.deployment().toAbsolutePath().toString());
    config.put("deviceKeyFile", "device.key");
    config.put(
        "providerKeyFile",
        layout.keyFile("provider-" + provider.name()).toAbsolutePath().toString());
    config.put(
        "coordinator", Map.of("address", "127.0.0.1:" + grpcPort, "pin", coordinatorPin.hex()));
    List<Map<String, Object>> ingress = new ArrayList<>();
    oracles.forEach(o ->
        ingress.add(
            Map.of("oracle", o.address().hex(), "address", "127.0.0.1:" + o.ingressPort())));
    config.put("oracles", ingress);
    config.put("models", List.of("all-MiniLM-L6-v2", "assay-guide"));
    config.put("deviceClass", provider.deviceClass());
    Map<String, Object> offer = new LinkedHashMap<>();
    offer.put("price", provider.price().toString());
    provider
        .containers()
        .flatMap(ProviderSetup.ContainerSetup::pricePerSecond)
        .ifPresent(each -> offer.put("pricePerSecond", each.toString()));
    provider
        .containers()
        .filter(setup -> !setup.trustConsumers())
        .ifPresent(_ -> offer.put("trustConsumers", false));
    offer.put("pricePerRequest", PRICE_PER_REQUEST);
    offer.put("durationMinS", 1);
    offer.put("durationMaxS", 3_600);
    offer.put("volumeMax", "1000000000");
    offer.put("concurrentMax", provider.concurrentMax());
    offer.put("regions", 1);
    offer.put("ttlS", 600);
    offer.put("exactWork", provider.exactWork());
    config.put("offer", offer);
    config.put("stake", STAKE.toString());
    // no appeals, which would delay the slash of a cheating provider
    config.put("appealBudget", "0");
    config.put("telemetry", Map.of("sampleMs", 1_000, "batchMs", 2_000));
    config.put(
        "timing",
        Map.of("acceptMarginS", 2, "runMarginS", 15, "patienceMs", 500, "patienceMaxMs", 5_000));
    config.put("healthPort", 0);
    if (provider.measured()) {
      config.put("measureConnection", true);
    }
    if (provider.simulatesTee()) {
      config.put("tee", SimulatedHardware.tee(layout, provider.containers().isPresent()));
    }
    provider.containers().ifPresent(setup -> config.put("containers", containers(setup)));
    provider.tokens().ifPresent(sales -> config.put("inference", sales.toConfig()));
    if (provider.answersChallenges()) {
      config.put("challenges", Map.of("engine", "java"));
    }
    write(layout.agentConfig(provider.name()), config);
  }

  private Map<String, Object> containers(ProviderSetup.ContainerSetup setup) {
    Map<String, Object> section = new LinkedHashMap<>(strictContainers(setup));
    if (!setup.optIns().isEmpty()) {
      section.putAll(setup.optIns());
      section.put(
          "most",
          Map.of(
              "cpuMillis",
              4_000,
              "memoryBytes",
              8L << 30,
              "pidsMax",
              32_768,
              "diskBytes",
              8L << 30,
              "filesMax",
              4_000_000,
              "timeMs",
              3_600_000,
              "logBytesMax",
              64 << 20));
    }
    if (setup.optIns().containsKey("openNetwork")) {
      section.put("rent", Map.of("store", coordinatorUrl().toString()));
    }
    return section;
  }

  private static Map<String, Object> strictContainers(ProviderSetup.ContainerSetup setup) {
    Map<String, Object> most = new LinkedHashMap<>();
    most.put("cpuMillis", 2_000);
    most.put("memoryBytes", 1L << 30);
    most.put("pidsMax", 512);
    most.put("diskBytes", 256L << 20);
    most.put("filesMax", 10_000);
    most.put("timeMs", 300_000);
    most.put("logBytesMax", 4 << 20);
    int port = LoopbackPorts.reserve();
    return Map.of(
        "engine",
        setup.engine(),
        "stateFolder",
        setup.state().toAbsolutePath().toString(),
        "imageFolders",
        List.of(setup.images().toAbsolutePath().toString()),
        "imageBytesMax",
        IMAGE_BYTES_MAX,
        "cacheBytesMax",
        2 * IMAGE_BYTES_MAX,
        "most",
        most,
        "egress",
        Map.of(),
        "serve",
        Map.of("host", "127.0.0.1", "first", port, "last", port));
  }
}
