package network.assay.coordinator.client.cli.job;

import java.io.IOException;
import java.io.PrintWriter;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import network.assay.contracts.protocol.Receipt;
import network.assay.contracts.service.Amounts;
import network.assay.coordinator.client.ConsumerClient;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.DecryptedResult;
import network.assay.coordinator.client.JobStatus;
import network.assay.coordinator.client.OrderFile;
import network.assay.coordinator.client.WorkAccount;
import network.assay.coordinator.client.cli.job.dispute.ComplainCommand;
import network.assay.coordinator.client.cli.job.dispute.DoubtCommand;
import network.assay.coordinator.client.cli.options.ClientOptions;
import network.assay.coordinator.client.cli.options.Dollars;
import network.assay.coordinator.client.cli.options.Output;
import network.assay.coordinator.client.cli.order.JobProgress;
import network.assay.coordinator.client.cli.order.PaymentOptions;
import network.assay.coordinator.client.cli.request.RequestOptions;
import network.assay.coordinator.client.wallet.internal.PurchaseLine;
import network.assay.coordinator.client.wallet.internal.WalletOrders;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import tools.jackson.databind.JsonNode;

/** {@code assay job}: the commands that order and manage jobs step by step. */
@Command(
    name = "job",
    mixinStandardHelpOptions = true,
    description = {
      "Order and manage jobs step by step.",
      "Start with quote, submit, get and result. 'assay run' does all of these in one step."
    },
    subcommands = {
      ValidateCommand.class,
      ResultCommand.class,
      LogsCommand.class,
      ContractCommands.Prepare.class,
      ContractCommands.HandIn.class,
      ContractCommands.Deliver.class,
      ExactCommands.Multiply.class,
      ExactCommands.Train.class,
      DoubtCommand.class,
      ComplainCommand.class,
      StopCommand.class,
      PrepayCommand.class,
      WithdrawCommand.class,
      OwnersCommand.class
    })
public final class JobCommands implements Runnable {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public void run() {
    throw new CommandLine.ParameterException(
        spec.commandLine(), "A subcommand is missing. Run assay job --help to list them.");
  }

  private PrintWriter out() {
    return spec.commandLine().getOut();
  }

  private void print(boolean json, Object object, String line) {
    Output.print(spec, json, object, line);
  }

  @Command(
      name = "quote",
      mixinStandardHelpOptions = true,
      description = "Get a price without ordering.")
  int quote(
      @Mixin ClientOptions options, @Mixin RequestOptions request, @Mixin PaymentOptions payment) {
    try (ConsumerClient client = options.open()) {
      PaymentOptions.Quoted quoted = payment.quote(client, options, request.toWork(options));
      ConsumerClient.Quote quote = quoted.quote();
      Map<String, Object> out = new LinkedHashMap<>();
      out.put("price", quote.price().toString());
      out.put("validUntilS", quote.validUntilS());
      out.put("owner", quote.owner().hex());
      out.put("order", quote.order().toText());
      quoted.cover().ifPresent(cover -> out.put("cover", cover.json()));
      print(
          options.json(),
          out,
          line(quote) + quoted.cover().map(cover -> "\n" + cover.text()).orElse(""));
      return 0;
    }
  }

  /** Formats a quote. Without a terminal, it uses base units and Unix seconds, for scripts. */
  private static String line(ConsumerClient.Quote quote) {
    String dollars = Amounts.dollars(quote.price());
    if (Output.isTerminal()) {
      return "price %s, valid until %s, from provider %s"
          .formatted(dollars, Instant.ofEpochSecond(quote.validUntilS()), quote.owner());
    }
    return "price %s base units (%s), valid until chain time %d, from owner %s"
        .formatted(quote.price(), dollars, quote.validUntilS(), quote.owner());
  }

  @Command(
      name = "submit",
      mixinStandardHelpOptions = true,
      description = "Sign the payment (one for each replica), submit the order and return at once.")
  int submit(
      @Mixin ClientOptions options, @Mixin RequestOptions request, @Mixin PaymentOptions payment) {
    PrintWriter err = spec.commandLine().getErr();
    try (ConsumerClient client = options.open()) {
      for (ConsumerClient.Submitted submitted :
          payment.order(
              client, options, request.toWork(options), cover -> err.println(cover.text()))) {
        print(
            options.json(),
            Map.of("orderHash", submitted.orderHash().hex(), "jobId", submitted.jobId()),
            "order " + submitted.orderHash() + "\njob   " + submitted.jobId());
      }
      return 0;
    }
  }

  @Command(name = "get", mixinStandardHelpOptions = true, description = "Show an order's state.")
  int get(
      @Mixin ClientOptions options,
      @Parameters(paramLabel = "ORDER", description = ClientOptions.ORDER_HELP) String order) {
    String id = options.orderOf(order);
    try (ConsumerClient client = options.openFor(id);
        WalletOrders wallet = options.walletOrders()) {
      JobStatus status = client.status(id);
      Optional<JsonNode> purchase = wallet.describe(status.orderHash());
      Map<String, Object> out = new LinkedHashMap<>();
      out.put("orderHash", status.orderHash());
      out.put("state", status.state());
      out.put("attempts", status.attempts());
      purchase.ifPresent(description -> out.put("purchase", description));
      String text =
          purchase
              .map(PurchaseLine::read)
              .map(line -> line.text() + "\n  " + JobProgress.step(status, line.state()))
              .orElse(JobProgress.line(status));
      if (client.isMoved(status.orderHash())) {
        WorkAccount account = client.account(status.orderHash());
        account.putInto(out, true);
        text += "\n" + account.text();
      }
      print(options.json(), out, text);
      return 0;
    }
  }

  @Command(
      name = "wait",
      mixinStandardHelpOptions = true,
      description = "Wait for a job to end. Signs a container's vouchers and accepts its result.")
  int waitFor(
      @Mixin ClientOptions options,
      @Parameters(paramLabel = "ORDER", description = ClientOptions.ORDER_HELP) String order) {
    String id = options.orderOf(order);
    PrintWriter err = spec.commandLine().getErr();
    try (ConsumerClient client = options.openFor(id)) {
      // Every job has a deadline on chain, which ends the wait long before this limit.
      JobStatus status = client.awaitResult(id, Duration.ofDays(365), new JobProgress(err));
      print(options.json(), status, JobProgress.line(status));
      return status.newest().isPaid()
              && Delivery.await(client, status.orderHash(), err)
                  .flatMap(DecryptedResult::failure)
                  .isEmpty()
          ? 0
          : 1;
    }
  }

  @Command(
      name = "ls",
      mixinStandardHelpOptions = true,
      description = "List your wallet's orders, or export its payments as CSV.")
  int ls(
      @Mixin ClientOptions options,
      @Option(
              names = "--csv",
              description =
                  "Export all of your wallet's jobs, with dates, prices, refunds and transactions.")
          boolean csv) {
    try (ConsumerClient client = options.open()) {
      if (csv) {
        out().print(client.books());
        out().flush();
        return 0;
      }
      Map<String, String> states = new TreeMap<>();
      List<String> lines = new ArrayList<>();
      for (WalletOrders.Line line : walletOrders(options)) {
        states.put(line.orderHash().hex(), line.state());
        lines.add(line.text());
      }
      for (OrderFile order : client.orders()) {
        String hash = order.orderHash();
        if (!states.containsKey(hash)) {
          states.put(hash, state(client, hash));
          lines.add(hash + "  " + states.get(hash));
        }
      }
      if (!Output.isTerminal()) {
        // Without a terminal, print only the hash and the state, sorted by hash, for scripts.
        lines.clear();
        states.forEach((hash, state) -> lines.add(hash + "  " + state));
      }
      print(options.json(), states, lines.isEmpty() ? "no orders yet" : String.join("\n", lines));
      return 0;
    }
  }

  private List<WalletOrders.Line> walletOrders(ClientOptions options) {
    try (WalletOrders wallet = options.walletOrders()) {
      return wallet.list(WalletOrders.Scope.ALL, spec.commandLine().getErr()::println);
    }
  }

  /** Returns an order's state, or NOT_TAKEN for a local order unknown to the coordinator. */
  private static String state(ConsumerClient client, String orderHash) {
    try {
      return client.status(orderHash).state();
    } catch (ConsumerException e) {
      if (e.reason().equals("UNKNOWN_JOB")) {
        return "NOT_TAKEN";
      }
      throw e;
    }
  }

  @Command(
      name = "top-up",
      mixinStandardHelpOptions = true,
      description = "Add funds to a running job that is paid by the second.")
  int topUp(
      @Mixin ClientOptions options,
      @Parameters(paramLabel = "ORDER", description = ClientOptions.ORDER_HELP) String order,
      @Parameters(paramLabel = "AMOUNT", description = "The amount in dollars, such as 0.50.")
          String amount) {
    String id = options.orderOf(order);
    try (ConsumerClient client = options.openFor(id)) {
      BigInteger funded = client.topUp(id, Dollars.toBaseUnits(amount));
      print(
          options.json(),
          Map.of("funded", funded.toString()),
          "funded with " + Output.amount(funded));
      return 0;
    }
  }

  @Command(
      name = "accept",
      mixinStandardHelpOptions = true,
      description = "Decrypt and check a container's result, then sign for its payment.")
  int accept(
      @Mixin ClientOptions options,
      @Parameters(paramLabel = "ORDER", description = "The order's name or hash.") String order) {
    String id = options.orderOf(order);
    try (ConsumerClient client = options.openFor(id)) {
      String jobId = client.status(id).newest().jobId();
      DecryptedResult result = client.accept(id, jobId);
      int files = result.container().orElseThrow().count();
      print(
          options.json(),
          Map.of("jobId", jobId, "files", files),
          "accepted " + files + " files of job " + jobId);
      return 0;
    }
  }

  @Command(
      name = "receipt",
      mixinStandardHelpOptions = true,
      description = "Download the receipt and check it offline.")
  int receipt(
      @Mixin ClientOptions options,
      @Parameters(paramLabel = "ORDER", description = ClientOptions.ORDER_HELP) String order,
      @Option(
              names = {"-o", "--out"},
              required = true,
              paramLabel = "FILE",
              description = "Output file.")
          Path file)
      throws IOException {
    String id = options.orderOf(order);
    try (ConsumerClient client = options.openFor(id)) {
      Optional<Receipt> receipt = client.receipt(id);
      if (receipt.isEmpty()) {
        throw new ConsumerException(
            "NO_RECEIPT_YET",
            "The receipt exists once the oracles have reported. Check the job's state with job get.");
      }
      Files.write(file, receipt.get().toJson());
      print(
          options.json(),
          Map.of("file", file.toString()),
          "receipt in %s; check it with: assay verify %s %s"
              .formatted(file, options.networkOption(), file));
      return 0;
    }
  }
}
