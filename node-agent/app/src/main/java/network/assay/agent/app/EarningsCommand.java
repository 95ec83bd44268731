package network.assay.agent.app;

import static network.assay.contracts.service.Amounts.dollars;
import static network.assay.contracts.service.Amounts.eth;

import java.math.BigInteger;
import java.nio.file.Path;
import network.assay.contracts.client.assay.AccountBalance;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.assay.InferenceCalls;
import network.assay.contracts.client.assay.InferenceState;
import network.assay.contracts.client.rpc.RpcConfig;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.service.Json;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code assay agent earnings}. It reads the chain, so the agent need not be running. */
@Command(
    name = "earnings",
    description = "Show the provider's earnings: what can be withdrawn and what is still held.",
    mixinStandardHelpOptions = true)
final class EarningsCommand implements Runnable {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--config",
      paramLabel = "FILE",
      defaultValue = AgentCommand.DEFAULT_CONFIG,
      description = "The agent's configuration file. Default: ${DEFAULT-VALUE}.")
  private Path file = Path.of(AgentCommand.DEFAULT_CONFIG);

  @Option(names = "--json", description = "Print the result as JSON, with amounts in base units.")
  private boolean json;

  private record Earnings(
      Address provider,
      BigInteger withdrawable,
      BigInteger pending,
      BigInteger inferenceReserve,
      long inferenceWindowsHeld,
      BigInteger staked,
      BigInteger wallet,
      BigInteger gasWei) {

    String text() {
      return """
      provider      %s
      withdrawable  %s; collect it with assay wallet withdraw
      pending       %s in challenge windows
      inference     %s in the reserve, and the pay of %d windows under audit
      staked        %s
      wallet        %s and %s\
      """
          .formatted(
              provider,
              dollars(withdrawable),
              dollars(pending),
              dollars(inferenceReserve),
              inferenceWindowsHeld,
              dollars(staked),
              dollars(wallet),
              eth(gasWei));
    }
  }

  @Override
  public void run() {
    LoadedAgent config = AgentSettings.load(file, System.getenv());
    Deployment at = config.deployment();
    try (RpcEndpoints rpc =
        RpcEndpoints.open(RpcConfig.of(config.settings().rpc(), at.chainId()))) {
      Earnings earnings = read(rpc, at, config.provider());
      spec.commandLine().getOut().println(json ? Json.write(earnings) : earnings.text());
    }
  }

  private static Earnings read(RpcEndpoints rpc, Deployment at, Address provider) {
    AccountBalance balance = AccountBalance.read(rpc, at, provider);
    var inference =
        at.find(InferenceCalls.CONTRACT)
            .map(_ -> new AssayContracts(rpc, at).inference().account(provider));
    return new Earnings(
        provider,
        balance.withdrawable(),
        balance.pending(),
        inference.map(InferenceState.Account::reserve).orElse(BigInteger.ZERO),
        inference.map(InferenceState.Account::windowsHeld).orElse(0L),
        balance.staked(),
        balance.wallet(),
        balance.gasWei());
  }
}
