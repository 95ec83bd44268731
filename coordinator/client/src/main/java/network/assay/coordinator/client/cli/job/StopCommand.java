package network.assay.coordinator.client.cli.job;

import java.math.BigInteger;
import java.net.URI;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.internal.PurchaseLabel;
import network.assay.contracts.service.network.OnChainOption;
import network.assay.coordinator.client.ConsumerClient;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.cli.options.ClientOptions;
import network.assay.coordinator.client.cli.options.Output;
import network.assay.coordinator.client.rental.internal.RemoteRental;
import network.assay.coordinator.client.wallet.internal.WalletOrders;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code assay job stop ORDER}: prevents further attempts of an order, and ends its billing. */
@Command(
    name = "stop",
    mixinStandardHelpOptions = true,
    description = {
      "Stop further attempts of an order, and end the billing of a rental or of a per-second job.",
      "This needs no ETH. With --json, billing says whether the cost can still grow.",
      "With --on-chain, also cancel an unaccepted order or end a per-second job on chain. "
          + "Your wallet pays the gas."
    })
final class StopCommand implements Callable<Integer> {
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration PAUSE = Duration.ofMillis(500);

  @Spec private CommandSpec spec = CommandSpec.create();
  @Mixin private ClientOptions options = new ClientOptions();

  @Parameters(
      paramLabel = "ORDER",
      description = "The order's name or hash, or the number of a session.")
  private String id = "";

  @Mixin private OnChainOption onChain = new OnChainOption();

  /** The RPC endpoints. The list is empty unless the user asks to stop the job on chain. */
  private List<URI> rpc = List.of();

  @Override
  public Integer call() {
    rpc = onChain.endpoints(options::publishedEndpoints);
    if (id.matches("[0-9]{1,20}")) {
      return stopSession();
    }
    id = options.orderOf(id);
    Bytes32 order = Bytes32.fromHex(id);
    try (ConsumerClient client = options.openFor(id);
        WalletOrders wallet = options.walletOrders()) {
      WalletOrders.Stop stopped = stop(wallet, order);
      Map<String, Object> out = new LinkedHashMap<>();
      out.put("orderHash", order.hex());
      out.put("jobId", stopped.jobId());
      out.put("state", stopped.state());
      out.put("money", stopped.money());
      out.put("sentence", stopped.sentence());
      out.put("billing", stopped.billing());
      boolean usesChain = stopped.cancellable() && !rpc.isEmpty();
      String line = usesChain ? tryOnChain(stopped, out) : describe(stopped);
      if (stopped.money().equals("STOP_ON_CHAIN")) {
        client.expectChange(order);
      }
      line += stopOthers(client, wallet, out) + replacementNotice(wallet, order);
      Output.print(spec, options.json(), out, line);
      return 0;
    }
  }

  /**
   * Stops the other orders for the same work, and returns the text to print. With --on-chain it
   * only lists them, because the user may just want a faster refund of one failed order.
   */
  private String stopOthers(ConsumerClient client, WalletOrders wallet, Map<String, Object> out) {
    List<String> others = client.othersAtWork(Bytes32.fromHex(id).hex());
    if (others.isEmpty()) {
      return "";
    }
    out.put("alsoOrdered", others);
    if (!rpc.isEmpty()) {
      out.put("billing", true);
      return "\nthe same work is ordered elsewhere, too, and still billed; stop that as well: "
          + others;
    }
    StringBuilder lines = new StringBuilder();
    for (String other : others) {
      WalletOrders.Stop stopped = stop(wallet, Bytes32.fromHex(other));
      client.expectChange(Bytes32.fromHex(other));
      lines.append("\norder %s, for the same work: %s".formatted(other, describe(stopped)));
      if (stopped.billing()) {
        out.put("billing", true);
      }
    }
    return lines.toString();
  }

  private static String replacementNotice(WalletOrders wallet, Bytes32 order) {
    return RemoteRental.read(wallet.api(), order)
        .filter(rental -> rental.kind() != PurchaseLabel.Kind.RENTAL)
        .map(rental ->
            "\nThis machine may be replaced. To end all billing, run: assay %s stop %s"
                .formatted(rental.service().isEmpty() ? "rent" : "serve", rental.group()))
        .orElse("");
  }

  private static String describe(WalletOrders.Stop stop) {
    if (stop.billing()) {
      return """
      still billed: this coordinator cannot end the order's billing, but starts no further attempt.
        To end it on chain, add --on-chain or --rpc URL. That needs ETH.
        Without ETH, end a rental with assay rent stop or assay serve stop, on the machine that started it.
        A job that is not attested is paid only through assay run, job wait or job accept, so end those.\
      """;
    }
    boolean mayBePaid =
        Set.of("RUNS_ON", "IN_FLIGHT", "REFUND_UNLESS_ACCEPTED").contains(stop.money());
    return (mayBePaid ? "no further attempts; " : "stopped; ") + stop.sentence();
  }

  /**
   * Stops the job on chain. If a metered job's billing has already ended, this only speeds up the
   * refund, so a lack of ETH is then not an error.
   */
  private String tryOnChain(WalletOrders.Stop stop, Map<String, Object> out) {
    try {
      return onChain(stop, out);
    } catch (ConsumerException e) {
      if (!e.reason().equals("NO_GAS") || !stop.money().equals("STOP_ON_CHAIN")) {
        throw e;
      }
      if (stop.billing()) {
        throw new ConsumerException(
            e.reason(),
            "The wallet has too little ETH, and the order is still billed. Repeat the command without --on-chain or --rpc.",
            e);
      }
      return describe(stop) + "\nNo transaction was sent, because the wallet has too little ETH.";
    }
  }

  /** Stops a session with a transaction, because the coordinator has no order for a session. */
  private int stopSession() {
    BigInteger number = new BigInteger(id);
    if (number.bitLength() > Long.SIZE || !JobIds.isMetered(number.longValue())) {
      throw new ParameterException(
          spec.commandLine(),
          id + " is not a session's number. To stop a job, give its order hash.");
    }
    if (rpc.isEmpty()) {
      throw new ParameterException(
          spec.commandLine(),
          "A session is stopped by your own transaction. Add --on-chain or --rpc URL.");
    }
    String hash =
        ChainStop.run(
            rpc, options.addressBook(), options.wallet(), options.journal(), number.longValue());
    Output.print(
        spec,
        options.json(),
        Map.of("jobId", id, "stopTx", hash),
        "stopped on chain: the session ends shortly, and its unused funds are refunded\n  " + hash);
    return 0;
  }

  /**
   * Stops an order at the coordinator. For an on-chain stop, it also waits while the order's
   * opening transaction is pending, because the order cannot be cancelled before that is mined.
   */
  private WalletOrders.Stop stop(WalletOrders wallet, Bytes32 order) {
    long end = System.nanoTime() + STOP_TIMEOUT.toNanos();
    WalletOrders.Stop stopped = wallet.stop(order);
    while (!rpc.isEmpty() && stopped.money().equals("IN_FLIGHT") && System.nanoTime() < end) {
      LockSupport.parkNanos(PAUSE.toNanos());
      stopped = wallet.stop(order);
    }
    // With --on-chain, skip endBilling, so that the consumer still pays for the time used.
    return stopped.billing() && rpc.isEmpty() ? wallet.endBilling(order) : stopped;
  }

  private String onChain(WalletOrders.Stop stopped, Map<String, Object> out) {
    boolean metered = stopped.money().equals("STOP_ON_CHAIN");
    String hash =
        ChainStop.run(
            rpc,
            options.addressBook(),
            options.wallet(),
            options.journal(),
            Long.parseUnsignedLong(stopped.jobId()));
    out.put(metered ? "stopTx" : "cancelTx", hash);
    return metered
        ? (stopped.billing() ? "stopping" : "stopped")
            + " on chain: the job ends shortly; the time used is paid, and the rest is refunded\n  "
            + hash
        : "stopped and cancelled on chain: the escrow is your credit again\n  " + hash;
  }
}
