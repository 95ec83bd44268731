package network.assay.testchain.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import network.assay.agent.app.AgentCommand;
import network.assay.contracts.cli.ContractsCommand;
import network.assay.contracts.protocol.Address;
import network.assay.testchain.devnet.Devnet;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Runs the commands that show a consumer and a provider their money. */
record MoneyViews(Devnet devnet) {
  private interface Program {
    int execute(PrintWriter out, PrintWriter err, String... args);
  }

  String balance(Address account, String... options) {
    return run(
        ContractsCommand::execute,
        List.of("wallet", "balance", account.hex(), "--network=" + devnet.layout().description()),
        options);
  }

  String earnings(String provider, String... options) {
    return run(
        AgentCommand::execute,
        List.of("agent", "earnings", "--config=" + devnet.layout().agentConfig(provider)),
        options);
  }

  List<JsonNode> openSessions(Address consumer) {
    return list(balance(consumer, "--json"), "/sessionEscrow/sessions");
  }

  /** The list {@code held}, {@code days} or {@code failures} of a provider's inference pay. */
  List<JsonNode> inferencePay(String provider, String list) {
    return list(earnings(provider, "--json"), "/inference/" + list);
  }

  static BigInteger sum(List<JsonNode> rows, String field) {
    return rows.stream()
        .map(row -> new BigInteger(row.required(field).asString()))
        .reduce(BigInteger.ZERO, BigInteger::add);
  }

  private static List<JsonNode> list(String json, String pointer) {
    return JsonMapper.shared().readTree(json).requiredAt(pointer).valueStream().toList();
  }

  private static String run(Program program, List<String> words, String... options) {
    List<String> args = new ArrayList<>(words);
    args.addAll(List.of(options));
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    int code =
        program.execute(
            new PrintWriter(out, true), new PrintWriter(err, true), args.toArray(String[]::new));
    assertThat(code).as("%s", err).isZero();
    return out.toString();
  }
}
