package network.assay.coordinator.client.cli.job;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Hex;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.Order;
import network.assay.contracts.protocol.Receipt;
import network.assay.contracts.protocol.text.SavedText;
import network.assay.coordinator.client.ConsumerClient;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.JobRequest;
import network.assay.coordinator.client.OwnTransaction;
import network.assay.coordinator.client.ResultService;
import network.assay.coordinator.client.cli.options.CallbackGasOption;
import network.assay.coordinator.client.cli.options.ClientOptions;
import network.assay.coordinator.client.cli.options.Output;
import network.assay.coordinator.client.cli.options.RpcOptions;
import network.assay.coordinator.client.cli.order.PreparedOrder;
import network.assay.coordinator.client.cli.request.RequestOptions;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The commands for orders that a contract funds. See docs/buy/callbacks.md. */
final class ContractCommands {
  private ContractCommands() {}

  /** {@code assay job prepare}: creates an order that a contract will fund. */
  @Command(
      name = "prepare",
      mixinStandardHelpOptions = true,
      description = {
        "Create an order that a contract will fund, and store it with its input.",
        "After the contract has funded it on chain, submit it with 'job hand-in'."
      })
  static final class Prepare implements Callable<Integer> {
    @Spec private CommandSpec spec = CommandSpec.create();
    @Mixin private ClientOptions options = new ClientOptions();
    @Mixin private RequestOptions request = new RequestOptions();

    @Option(
        names = "--for",
        required = true,
        paramLabel = "ADDRESS",
        description = "The contract that pays from its vault credit and receives the result.")
    private String contract = "";

    @Mixin private CallbackGasOption callbackGas = new CallbackGasOption();

    @Override
    public Integer call() {
      Address consumer = Address.fromHex(contract);
      long gas = callbackGas.resolve(options, spec.commandLine().getErr());
      try (ConsumerClient client = options.open()) {
        JobRequest wanted = request.toRequest(options);
        client.sendFiles(wanted);
        Order order = client.prepare(client.quote(wanted), consumer, gas);
        Bytes32 hash = order.digest(options.addressBook().marketDomain());
        Map<String, Object> out = PreparedOrder.describe(order, options.addressBook());
        Output.print(
            spec,
            options.json(),
            out,
            "order "
                + hash
                + "\nits Order, ABI-encoded, for the contract's fund(order, (0, 0, \"\")): "
                + Hex.encode(order.words())
                + "\nfund it before "
                + Instant.ofEpochSecond(order.orderDeadline())
                + ", then: assay job hand-in "
                + hash);
        return 0;
      }
    }
  }

  /** {@code assay job hand-in ORDER}: submits an order after its contract has funded it. */
  @Command(
      name = "hand-in",
      mixinStandardHelpOptions = true,
      description = "Submit a prepared order after its contract has funded it.")
  static final class HandIn implements Callable<Integer> {
    @Spec private CommandSpec spec = CommandSpec.create();
    @Mixin private ClientOptions options = new ClientOptions();

    @Parameters(paramLabel = "ORDER", description = "The order hash.")
    private String id = "";

    @Override
    public Integer call() {
      try (ConsumerClient client = options.openFor(id)) {
        ConsumerClient.Submitted taken = client.handIn(Bytes32.fromHex(id));
        Output.print(
            spec,
            options.json(),
            Map.of("orderHash", taken.orderHash().hex(), "jobId", taken.jobId()),
            "order " + taken.orderHash() + "\njob   " + taken.jobId());
        return 0;
      }
    }
  }

  /** {@code assay job deliver ORDER}: sends a final result to the contract that ordered it. */
  @Command(
      name = "deliver",
      mixinStandardHelpOptions = true,
      description = {
        "Send a final result to the contract that ordered it.",
        "Any account can do this and pays the gas. Repeating it is safe."
      })
  static final class Deliver implements Callable<Integer> {
    @Spec private CommandSpec spec = CommandSpec.create();
    @Mixin private ClientOptions options = new ClientOptions();
    @Mixin private RpcOptions endpoint = new RpcOptions();

    @Parameters(paramLabel = "ORDER", arity = "0..1", description = "The order hash or job id.")
    private @Nullable String id;

    @Option(
        names = "--receipt",
        paramLabel = "FILE",
        description = "Use this receipt instead of ORDER, without contacting a coordinator.")
    private @Nullable Path file;

    @Override
    public Integer call() throws IOException {
      ChainDelivery delivery = new ChainDelivery(receipt());
      Deployment at = options.addressBook();
      Map<String, Object> out = new LinkedHashMap<>();
      out.put("jobId", JobIds.text(delivery.jobId()));
      if (delivery.isDone(endpoint.rpc(options), at)) {
        out.put("delivered", true);
        Output.print(spec, options.json(), out, "its contract has the result already");
        return 0;
      }
      String hash =
          delivery.send(
              new OwnTransaction(
                  endpoint.rpc(options),
                  at,
                  options.wallet(),
                  options.journal(),
                  ChainDelivery.REFUSAL));
      boolean delivered = delivery.isDone(endpoint.rpc(options), at);
      out.put("delivered", delivered);
      out.put("transaction", hash);
      Output.print(
          spec,
          options.json(),
          out,
          (delivered
                  ? "delivered to its contract"
                  : "its contract refused the result; nothing is lost, try again later")
              + "\n  "
              + hash);
      return delivered ? 0 : 1;
    }

    private Receipt receipt() throws IOException {
      if (file != null) {
        if (Files.size(file) > Receipt.BYTES_MAX) {
          throw new ConsumerException("TOO_LONG", file + " is too large for a receipt.");
        }
        return ResultService.checked(
            SavedText.decode(Files.readAllBytes(file), file.toString()).utf8());
      }
      String wanted = id;
      if (wanted == null) {
        throw new ConsumerException("MISSING_OPTION", "Give either ORDER or --receipt FILE.");
      }
      try (ConsumerClient client = options.open()) {
        return client
            .receipt(options.orderOf(wanted))
            .orElseThrow(() ->
                new ConsumerException(
                    "NO_RECEIPT_YET",
                    "The receipt exists once the oracles have reported. Check the job's state with job get."));
      }
    }
  }
}
