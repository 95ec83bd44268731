package network.assay.testchain.devnet;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import network.assay.agent.app.AgentStatus;
import network.assay.agent.app.inference.InferenceStatus;
import network.assay.coordinator.client.inference.InferenceClient;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ManifestJson;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.manifest.SealedServing;
import network.assay.oracle.models.listing.ListingOptions;
import network.assay.oracle.models.store.ModelStore;
import network.assay.oracle.verify.attest.compose.Verifiers;
import network.assay.oracle.verify.attest.job.DocumentRules;
import network.assay.oracle.verify.attest.job.Simulator;
import network.assay.oracle.verify.attest.policy.PolicyParser;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** A checkpoint that a development network sells sealed only, from a simulated TEE and board. */
public final class DevnetSealed {
  /** The provider that has the simulated board. */
  static final String PROVIDER = "board";

  /** In the network's folder: the arguments with which the agent last started vLLM. */
  public static final String ARGUMENTS_FILE = "vllm-arguments.txt";

  private DevnetSealed() {}

  static ProviderSetup provider() {
    return ProviderSetup.honest(PROVIDER, "cpu/" + PROVIDER, BigInteger.ONE, 1).withSimulatedTee();
  }

  /** Every offer and page shows the name, so it says that the TEE is simulated. */
  static String nameOf(String source) {
    return "simulated-tee-" + source.replaceAll("^.*/|@.*$", "");
  }

  public static Manifest manifest(String source, Progress progress) {
    try {
      return ModelStore.defaults()
          .checkpoints()
          .sealedOnly(source, ListingOptions.defaults(), SealedServing.DEFAULT, progress::say)
          .named(nameOf(source));
    } catch (ModelException e) {
      throw new DevnetException(String.valueOf(e.getMessage()), e);
    }
  }

  /** Lets every oracle of a prepared network certify the model, which none of them downloads. */
  public static void optIn(Devnet devnet, Manifest model) {
    for (int index = 0; index < devnet.oracleCount(); index++) {
      DevnetCheckpoint.add(
          devnet.layout().oracleConfig(index), "models", ManifestJson.id(model).hex());
    }
  }

  /** Writes a program that starts vLLM unsplit, with a context and a precision for this machine. */
  public static Path program(Manifest model, Path folder) throws IOException {
    String vllm =
        DevnetCheckpoint.options().program().orElseThrow().toString().replace("'", "'\\''");
    String script =
        """
        #!/bin/sh
        echo "$@" > "$(dirname "$0")/%s"
        exec '%s' "$@" --tensor-parallel-size 1 --max-model-len %s %s
        """
            .formatted(
                ARGUMENTS_FILE,
                vllm,
                Math.min(DevnetCheckpoint.CONTEXT_TOKENS, model.contextTokens()),
                String.join(" ", DevnetCheckpoint.fastestSetup().flags()));
    Path file = Files.writeString(folder.resolve("vllm.sh"), script);
    return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
  }

  static void configure(Devnet devnet, Manifest model) throws IOException {
    DevnetLayout layout = devnet.layout();
    optIn(devnet, model);
    Map<String, Object> sales = new HashMap<>(TokenSales.honest().toConfig());
    sales.put("models", List.of(model.name()));
    ObjectNode config = (ObjectNode) JsonMapper.shared().readTree(layout.agentConfig(PROVIDER));
    config.putPOJO("inference", sales).putArray("models");
    SimulatedBoard board = new SimulatedBoard();
    Path collateral = layout.agent(PROVIDER).resolve("collateral");
    board.writeCollateral(collateral, Instant.now());
    SimulatedHardware.trust(layout, board);
    config.withObject("/tee").put("gpus", true).put("collateral", collateral.toString());
    config
        .withObject("/tee/checkpoints")
        .put("folder", layout.folder().resolve("sealed-weights").toString())
        .put("program", program(model, layout.folder()).toString());
    JsonMapper.shared().writeValue(layout.agentConfig(PROVIDER), config);
  }

  /** A buyer that trusts this network's simulator, and applies its oracles' policy. */
  public static InferenceClient.Builder client(Devnet devnet, String name) throws IOException {
    return devnet.inferenceClient(name).sealed(rules(devnet.layout()));
  }

  public static DocumentRules rules(DevnetLayout layout) throws IOException {
    Path folder = layout.folder().resolve("simulator");
    return new DocumentRules(
        Verifiers.all(),
        Simulator.anchors(Files.readAllBytes(folder.resolve("root.pem"))),
        PolicyParser.parse(Files.readAllBytes(folder.resolve("policy.json"))));
  }

  static void offer(Devnet devnet, Manifest model, Progress progress) throws IOException {
    devnet.list(model);
    awaitLoad(() -> devnet.agentStatus(PROVIDER), progress);
    try (InferenceClient client = client(devnet, "sealed-readiness").open()) {
      devnet.awaitTokenOffer(client, PROVIDER, model.name());
    }
  }

  /** Repeats the agent's progress until its one model has loaded. */
  public static void awaitLoad(Supplier<AgentStatus> agent, Progress progress) {
    while (true) {
      InferenceStatus status = agent.get().inference().orElseThrow();
      if (status.models().stream().anyMatch(model -> !model.hardware().isEmpty())) {
        return;
      }
      String state = String.join(" ", status.problems());
      if (state.contains(InferenceStatus.LOAD_FAILED)) {
        throw new DevnetException(state);
      }
      progress.say(state);
      Waiting.pause(Duration.ofSeconds(15));
    }
  }

  static String hint(Path folder, String source) {
    return """
    %s is sold sealed only, from a SIMULATED TEE that protects nothing:
      ./assay proxy --budget 1 --sealed --attestation-policy '%2$s/policy.json' \\
        --attestation-simulator-root '%2$s/root.pem' \\
        --attestation-simulator '%3$s'\
    """
        .formatted(nameOf(source), folder.resolve("simulator"), Simulator.SENTENCE);
  }
}
