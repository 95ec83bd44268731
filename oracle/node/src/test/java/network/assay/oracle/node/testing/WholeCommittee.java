package network.assay.oracle.node.testing;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import network.assay.contracts.client.assay.CourtParams;
import network.assay.contracts.client.assay.DeploymentPlan;
import network.assay.contracts.client.assay.MarketParams;
import network.assay.contracts.client.testing.AnvilProcess;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.service.Json;
import network.assay.contracts.service.KeyFiles;
import network.assay.contracts.service.LoopbackPorts;
import network.assay.contracts.service.NodeCertificate;
import network.assay.oracle.node.OracleCommand;
import network.assay.oracle.node.config.OracleConfig;

/**
 * What four operators have before they start their nodes: the real contracts on a real chain, a
 * folder each, made by {@code assay oracle init}, and a configuration.
 */
public final class WholeCommittee implements AutoCloseable {
  public static final List<Integer> ALL = List.of(0, 1, 2, 3);

  private final Path folder;
  private final AnvilProcess anvil;
  private final AnvilJobs jobs;
  private final List<Address> keys = new ArrayList<>();
  private final List<Integer> peerPorts = new ArrayList<>();
  private final List<Integer> ingressPorts = new ArrayList<>();

  /**
   * @param more members of a node's configuration, beside those that it must have
   */
  public WholeCommittee(Path folder, IntFunction<Map<String, Object>> more) throws Exception {
    this(folder, more, UnaryOperator.identity());
  }

  /** The same with a changed deployment. */
  public WholeCommittee(
      Path folder, IntFunction<Map<String, Object>> more, UnaryOperator<DeploymentPlan> plan)
      throws Exception {
    this.folder = folder;
    this.anvil = AnvilProcess.start("--block-time", "1");
    List<Bytes32> pins = new ArrayList<>();
    for (int oracle : ALL) {
      String said = run("oracle", "init", "--folder", home(oracle).toString());
      if (!said.contains("TLS pin")) {
        throw new AssertionError(said);
      }
      keys.add(KeyFiles.load(home(oracle).resolve("oracle.key"), Optional.empty()).address());
      pins.add(NodeCertificate.load(home(oracle).resolve("tls.pem")).pin());
      anvil.fund(keys.getLast());
      ingressPorts.add(LoopbackPorts.reserveRange(4));
      peerPorts.add(ingressPorts.getLast() + 1);
    }
    this.jobs =
        new AnvilJobs(
            anvil, folder, keys, pins, MarketParams.development(), CourtParams.development(), plan);
    for (int oracle : ALL) {
      Map<String, Object> config = new HashMap<>(config(oracle));
      config.putAll(more.apply(oracle));
      Files.writeString(file(oracle), Json.write(config));
    }
  }

  private Map<String, Object> config(int oracle) {
    List<Map<String, String>> peers =
        IntStream.range(0, ALL.size())
            .filter(i -> i != oracle)
            .mapToObj(i ->
                Map.of("oracle", keys.get(i).hex(), "address", "127.0.0.1:" + peerPorts.get(i)))
            .toList();
    return Map.of(
        "dataFolder",
        "data",
        "oracleKeyFile",
        "oracle.key",
        "tlsFile",
        "tls.pem",
        "rpcUrls",
        List.of(anvil.url().toString()),
        "deploymentFile",
        "../deployment.json",
        "ingressListen",
        "127.0.0.1:" + ingressPorts.get(oracle),
        "peerListen",
        "127.0.0.1:" + peerPorts.get(oracle),
        "healthListen",
        "127.0.0.1:0",
        "peers",
        peers,
        "confirmationsBlocks",
        1);
  }

  /** A command as an operator types it: what it prints, and how it ends. */
  public static String run(String... args) {
    StringWriter out = new StringWriter();
    int code = OracleCommand.execute(new PrintWriter(out), new PrintWriter(out), args);
    return out + "exit " + code;
  }

  public Path home(int oracle) {
    return folder.resolve("oracle-" + oracle);
  }

  /** Its configuration. */
  public Path file(int oracle) {
    return home(oracle).resolve("oracle.json");
  }

  /** As the node reads it. */
  public OracleConfig read(int oracle) {
    return OracleConfig.read(file(oracle), Map.of());
  }

  public AnvilProcess anvil() {
    return anvil;
  }

  public AnvilJobs jobs() {
    return jobs;
  }

  public List<Address> keys() {
    return List.copyOf(keys);
  }

  /** Where agents bring evidence. */
  public List<Integer> ingressPorts() {
    return List.copyOf(ingressPorts);
  }

  @Override
  public void close() {
    jobs.close();
    anvil.close();
  }
}
