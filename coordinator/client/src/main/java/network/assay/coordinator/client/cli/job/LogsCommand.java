package network.assay.coordinator.client.cli.job;

import java.util.Optional;
import java.util.concurrent.Callable;
import network.assay.coordinator.client.ConsumerClient;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.cli.options.ClientOptions;
import network.assay.coordinator.client.cli.options.Output;
import network.assay.coordinator.client.wallet.internal.PurchaseLine;
import network.assay.coordinator.client.wallet.internal.WalletOrders;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code assay job logs} and {@code assay rent logs}. */
@Command(
    name = "logs",
    mixinStandardHelpOptions = true,
    description = "Print an order's events and its container's log.")
public final class LogsCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();
  @Mixin private ClientOptions options = new ClientOptions();

  @Parameters(paramLabel = "ORDER", description = ClientOptions.ORDER_HELP)
  private String order = "";

  @Option(
      names = {"-f", "--follow"},
      description = "Follow the log until the job ends.")
  private boolean follow;

  @Override
  public Integer call() {
    String id = options.orderOf(order);
    try (ConsumerClient client = options.openFor(id);
        WalletOrders wallet = options.walletOrders()) {
      client.live(
          id,
          follow,
          line -> {
            boolean isState = line.kind().equals("state") && !options.json();
            String text = isState ? purchaseState(wallet, id).orElse(line.text()) : line.text();
            Output.print(spec, options.json(), line, "[" + line.kind() + "] " + text);
          });
      return 0;
    }
  }

  /** A failed request must not end the log, which then shows the state on chain. */
  private static Optional<String> purchaseState(WalletOrders wallet, String id) {
    try {
      return wallet.describe(id).map(purchase -> PurchaseLine.read(purchase).state());
    } catch (ConsumerException _) {
      return Optional.empty();
    }
  }
}
