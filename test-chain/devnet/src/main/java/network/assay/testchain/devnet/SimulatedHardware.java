package network.assay.testchain.devnet;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import network.assay.agent.evidence.tee.simulator.TdxSimulator;
import network.assay.oracle.verify.attest.job.Simulator;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * A development network's simulated TEE: a random secret, the root certificate derived from it, and
 * the oracles' policy for it. No other network trusts this root.
 */
public final class SimulatedHardware {
  private SimulatedHardware() {}

  /** Writes the root and policy files, and returns the oracles' attestation settings. */
  public static Map<String, Object> write(DevnetLayout layout) {
    Path folder = DevnetFiles.made(layout.folder().resolve("simulator"));
    Path root = folder.resolve("root.pem");
    Path policy = folder.resolve("policy.json");
    try {
      Files.writeString(root, new TdxSimulator(secret(layout)).rootPem());
      Files.write(policy, JsonMapper.shared().writeValueAsBytes(policy()));
    } catch (IOException e) {
      throw new DevnetException("cannot write " + folder, e);
    }
    return Map.of(
        "policyFile",
        policy.toAbsolutePath().toString(),
        "containerPolicyFile",
        policy.toAbsolutePath().toString(),
        "simulatorRootFile",
        root.toAbsolutePath().toString(),
        "simulator",
        Simulator.SENTENCE);
  }

  /** Returns the {@code tee} section of an agent's configuration. */
  public static Map<String, Object> tee(DevnetLayout layout, boolean containers) {
    var _ = secret(layout);
    return Map.of(
        "kind",
        "simulator",
        "containers",
        containers,
        "simulatorSecretFile",
        file(layout).toAbsolutePath().toString(),
        "simulator",
        Simulator.SENTENCE);
  }

  /** Makes the oracles also trust a simulated multi-GPU board. Call it before they start. */
  static void trust(DevnetLayout layout, SimulatedBoard board) throws IOException {
    Path folder = layout.folder().resolve("simulator");
    Files.writeString(folder.resolve("root.pem"), board.rootsPem(), StandardOpenOption.APPEND);
    ObjectNode policy = JsonMapper.shared().valueToTree(policy());
    ObjectNode gpus = policy.withObject("/families/nvidia-gpu");
    gpus.putArray("accept").addObject().put("architecture", "HOPPER");
    gpus.putObject("limits").put("board.required", 1);
    policy.withArray("/families/nvidia-switch/accept").addObject().put("architecture", "LS10");
    JsonMapper.shared().writeValue(folder.resolve("policy.json"), policy);
  }

  private static Map<String, Object> policy() {
    Map<String, Object> tdx =
        Map.of(
            "tcbStatuses",
            List.of("UpToDate"),
            "reportDataRequired",
            true,
            "accept",
            List.of(Map.of("name", "the simulator", "mrtd", TdxSimulator.MRTD)));
    return Map.of("version", 1, "name", "simulated hardware", "families", Map.of("tdx", tdx));
  }

  private static Path file(DevnetLayout layout) {
    return DevnetFiles.made(layout.folder().resolve("keys")).resolve("simulator.secret");
  }

  private static byte[] secret(DevnetLayout layout) {
    Path file = file(layout);
    try {
      if (!Files.exists(file)) {
        byte[] fresh = new byte[32];
        new SecureRandom().nextBytes(fresh);
        Files.write(file, HexFormat.of().formatHex(fresh).getBytes(UTF_8));
      }
      return Files.readAllBytes(file);
    } catch (IOException e) {
      throw new DevnetException("cannot keep " + file, e);
    }
  }
}
