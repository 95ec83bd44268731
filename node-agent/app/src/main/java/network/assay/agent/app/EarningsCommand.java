package network.assay.agent.app;

import static network.assay.contracts.service.Amounts.dollars;
import static network.assay.contracts.service.Amounts.eth;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import network.assay.agent.app.inference.journal.ExpiredPay;
import network.assay.contracts.client.assay.AccountBalance;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.assay.InferenceCalls;
import network.assay.contracts.client.assay.InferenceState;
import network.assay.contracts.client.rpc.RpcConfig;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.Json;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** {@code assay agent earnings}. It reads the chain, so the agent need not be running. */
@Command(
    name = "earnings",
    description =
        "Show the provider's earnings: what can be withdrawn, and what is served, held, owed and lost.",
    mixinStandardHelpOptions = true)
final class EarningsCommand implements Runnable {
  private static final int DAYS_MAX = 366;
  private static final String NO_AGENT = "not known: only a running agent can tell";
  private static final String NO_HISTORY =
      "history       not known: the RPC endpoint cannot search so many --days";

  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--config",
      paramLabel = "FILE",
      defaultValue = AgentCommand.DEFAULT_CONFIG,
      description = "The agent's configuration file. Default: ${DEFAULT-VALUE}.")
  private Path file = Path.of(AgentCommand.DEFAULT_CONFIG);

  @Option(names = "--json", description = "Print the result as JSON, with amounts in base units.")
  private boolean json;

  @Option(
      names = "--days",
      paramLabel = "N",
      defaultValue = "2",
      description =
          "Days of pay and failed audits to list, with today: 1 to "
              + DAYS_MAX
              + ". Default: ${DEFAULT-VALUE}.")
  private int days;

  private record Earnings(
      Address provider,
      BigInteger withdrawable,
      BigInteger pending,
      BigInteger inferenceReserve,
      long inferenceWindowsHeld,
      BigInteger staked,
      BigInteger wallet,
      BigInteger gasWei,
      BigInteger inferenceDebt,
      Optional<BigInteger> served,
      Optional<BigInteger> expired,
      Optional<PayHistory> history) {

    private static String servedText(BigInteger amount) {
      return dollars(amount) + " by this device, to be claimed when its window closes";
    }

    String text() {
      return """
      provider      %s
      withdrawable  %s; collect it with assay wallet withdraw
      pending       %s in challenge windows
      staked        %s
      wallet        %s and %s
      inference     %s in the reserve, and %s under audit
      owed          %s in penalties, which later pay covers first
      served        %s
      expired       %s
      %s\
      """
          .formatted(
              provider,
              dollars(withdrawable),
              dollars(pending),
              dollars(staked),
              dollars(wallet),
              eth(gasWei),
              dollars(inferenceReserve),
              inferenceWindowsHeld == 1 ? "1 window" : inferenceWindowsHeld + " windows",
              dollars(inferenceDebt),
              served.map(Earnings::servedText).orElse(NO_AGENT),
              expired
                  .map(amount ->
                      dollars(amount) + " in all, which this device did not claim in time")
                  .orElse(NO_AGENT),
              history.map(PayHistory::text).orElse(NO_HISTORY));
    }
  }

  @Override
  public void run() {
    if (days < 1 || days > DAYS_MAX) {
      throw new ConfigProblem("--days must be from 1 to " + DAYS_MAX + ".");
    }
    LoadedAgent config = AgentSettings.load(file, System.getenv());
    Deployment at = config.deployment();
    try (RpcEndpoints rpc =
        RpcEndpoints.open(RpcConfig.of(config.settings().rpc(), at.chainId()))) {
      Earnings earnings = read(rpc, at, config.provider());
      spec.commandLine().getOut().println(json ? Json.write(earnings) : earnings.text());
    }
  }

  private Earnings read(RpcEndpoints rpc, Deployment at, Address provider) {
    AccountBalance balance = AccountBalance.read(rpc, at, provider);
    Optional<InferenceCalls> market =
        at.find(InferenceCalls.CONTRACT).map(_ -> new AssayContracts(rpc, at).inference());
    Optional<InferenceState.Account> inference = market.map(calls -> calls.account(provider));
    Optional<JsonNode> status = status();
    Optional<List<ExpiredPay.Day>> expired = status.map(EarningsCommand::expired);
    return new Earnings(
        provider,
        balance.withdrawable(),
        balance.pending(),
        inference.map(InferenceState.Account::reserve).orElse(BigInteger.ZERO),
        inference.map(InferenceState.Account::windowsHeld).orElse(0L),
        balance.staked(),
        balance.wallet(),
        balance.gasWei(),
        inference.map(InferenceState.Account::debt).orElse(BigInteger.ZERO),
        status.map(agent -> new BigInteger(agent.at("/inference/unclaimed").asString("0"))),
        expired.map(ExpiredPay::total),
        new PayHistoryReader(rpc, at, market, provider)
            .read(days)
            .map(history -> history.with(expired.orElse(List.of()))));
  }

  static List<ExpiredPay.Day> expired(JsonNode status) {
    return status
        .at("/inference/expired")
        .valueStream()
        .map(day -> Json.mapper().treeToValue(day, ExpiredPay.Day.class))
        .toList();
  }

  /** The chain knows a response only once its window is committed. */
  private Optional<JsonNode> status() {
    try {
      return Optional.of(
          JsonMapper.shared().readTree(ControlCommands.Running.configuredBy(file).ask("/status")));
    } catch (IOException | ConfigProblem | JacksonException _) {
      return Optional.empty();
    }
  }
}
