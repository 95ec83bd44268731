package network.assay.testchain.bench.busy.roles;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import network.assay.oracle.node.OracleCommand;
import network.assay.testchain.bench.busy.standin.StandInReference;
import network.assay.testchain.bench.busy.standin.WordCheckpoint;
import network.assay.testchain.devnet.DevnetException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** An oracle that audits the checkpoint with a reference server. */
public record OracleRole(RoleProcess process, StandInReference reference, int firstPort) {
  public static final int PORTS = 4;
  public static final int HEALTH_PORT_OFFSET = 2;

  /** Returns its entry for the network file's committee. */
  public JsonNode createKeys() {
    return init("--address", "127.0.0.1:" + firstPort).path("member");
  }

  /** Returns its entry for the network file's panel. */
  String createPanelKeys() {
    JsonNode member = createKeys();
    return member.path("key").asString() + "@" + member.path("address").asString();
  }

  /** A panel's node has no stake, and audits no checkpoint. */
  void startOnPanel(ProtocolTeam team) {
    team.fund(process.account("oracle.key"));
    var _ = init("--network", team.description().toString());
    up();
  }

  public void start(ProtocolTeam team) {
    team.fund(process.account("oracle.key"), process.account("operator.key"));
    var _ =
        init(
            "--network",
            team.description().toString(),
            "--stake",
            "1000",
            "--vllm",
            WordCheckpoint.NAME + "=" + reference.url());
    process.editConfig(
        "oracle.json",
        config ->
            config.withObject("/inference/vllm/0").put("renderer", reference.renderer().url()));
    up();
  }

  private void up() {
    process.start("oracle up --config oracle.json");
    process.await("start", () -> metrics().isPresent());
  }

  /** Runs in this JVM, which saves the start of eight others. */
  private JsonNode init(String... options) {
    List<String> words = new ArrayList<>(List.of("oracle", "init", "--json"));
    words.add("--folder=" + process.folder());
    words.add("--operator-key=" + process.folder().resolve("operator.key"));
    words.addAll(List.of(options));
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    if (OracleCommand.execute(
            new PrintWriter(out), new PrintWriter(err), words.toArray(String[]::new))
        != 0) {
      throw new DevnetException("\"assay oracle init\" failed: " + err + out);
    }
    return JsonMapper.shared().readTree(out.toString());
  }

  /** The value of {@code assay_oracle_inference_NAME}. */
  public long metric(String name) {
    return metrics()
        .orElseThrow(() -> new DevnetException("An oracle no longer serves its metrics."))
        .lines()
        .filter(Pattern.compile("^assay_oracle_inference_" + name + "[ {]").asPredicate())
        .mapToLong(line -> (long) Double.parseDouble(line.substring(line.lastIndexOf(' '))))
        .sum();
  }

  private Optional<String> metrics() {
    return LocalHttp.get(firstPort + HEALTH_PORT_OFFSET, "/metrics");
  }
}
