package network.assay.testchain.devnet;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import network.assay.contracts.support.AtomicWriter;
import network.assay.contracts.support.ShellWords;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.json.JsonMapper;

/**
 * The description of a running development network, stored as {@code devnet.json} in its folder.
 *
 * @param startedAtMs the process's start time, which distinguishes it from a later process with the
 *     same pid
 */
public record DevnetState(
    long pid,
    long startedAtMs,
    long chainPid,
    String chain,
    String rpc,
    String coordinator,
    String deployment,
    String consumerKey) {
  private static final JsonMapper JSON =
      JsonMapper.builder().enable(SerializationFeature.INDENT_OUTPUT).build();

  static Path file(Path folder) {
    return folder.resolve("devnet.json");
  }

  static DevnetState of(Devnet devnet) {
    ProcessHandle self = ProcessHandle.current();
    return new DevnetState(
        self.pid(),
        startOf(self),
        devnet.chain().pid(),
        devnet.chain().version(),
        devnet.chain().rpc().toString(),
        devnet.coordinatorUrl().toString(),
        devnet.layout().deployment().toString(),
        devnet.layout().keyFile("consumer").toString());
  }

  static long startOf(ProcessHandle process) {
    return process.info().startInstant().map(java.time.Instant::toEpochMilli).orElse(0L);
  }

  void write(Path folder) throws IOException {
    AtomicWriter.DURABLE.write(file(folder), JSON.writeValueAsBytes(this));
  }

  static Optional<DevnetState> read(Path folder) {
    Path file = file(folder);
    if (!Files.isRegularFile(file)) {
      return Optional.empty();
    }
    try {
      return Optional.of(JSON.readValue(Files.readAllBytes(file), DevnetState.class));
    } catch (IOException | JacksonException e) {
      throw new DevnetException(file + " cannot be read: " + e.getMessage(), e);
    }
  }

  /** Returns the network's process, if it is still running. */
  Optional<ProcessHandle> process() {
    return ProcessHandle.of(pid)
        .filter(ProcessHandle::isAlive)
        .filter(p -> startOf(p) == startedAtMs);
  }

  /** Returns the chain's process if it is running. It can outlive a killed network process. */
  Optional<ProcessHandle> chainProcess() {
    return ProcessHandle.of(chainPid)
        .filter(ProcessHandle::isAlive)
        .filter(p ->
            p.info()
                .commandLine()
                .filter(c -> c.contains("anvil") || c.contains("besu") || c.contains("hardhat"))
                .filter(c -> c.contains(rpc.substring(rpc.lastIndexOf(':') + 1)))
                .isPresent());
  }

  /**
   * The shell command that points all of Assay's commands at this network and its wallet.
   *
   * @param image empty if the network runs no containers
   */
  String exports(String image) {
    return "export ASSAY_COORDINATOR=%s ASSAY_DEPLOYMENT=%s ASSAY_KEY_FILE=%s ASSAY_RPC=%s%s ASSAY_NETWORK=%s"
        .formatted(
            coordinator,
            ShellWords.quote(deployment),
            ShellWords.quote(consumerKey),
            rpc,
            image.isEmpty() ? "" : " ASSAY_IMAGE=" + ShellWords.quote(image),
            coordinator);
  }

  Map<String, Object> toMap(boolean running, String health) {
    Map<String, Object> out = new LinkedHashMap<>();
    out.put("running", running);
    out.put("health", health);
    out.put("pid", pid);
    out.put("chain", chain);
    out.put("rpc", rpc);
    out.put("coordinator", coordinator);
    out.put("deployment", deployment);
    out.put("consumerKey", consumerKey);
    return out;
  }

  String toJson(boolean running, String health) {
    return JSON.writeValueAsString(toMap(running, health));
  }
}
