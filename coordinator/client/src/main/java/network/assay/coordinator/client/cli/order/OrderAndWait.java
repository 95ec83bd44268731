package network.assay.coordinator.client.cli.order;

import java.io.IOException;
import java.io.PrintWriter;
import java.math.BigInteger;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.protocol.ContainerFeature;
import network.assay.contracts.protocol.Grade;
import network.assay.contracts.protocol.Receipt;
import network.assay.contracts.service.Amounts;
import network.assay.contracts.support.ShellWords;
import network.assay.coordinator.client.ConsumerClient;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.CoordinatorApi;
import network.assay.coordinator.client.DecryptedResult;
import network.assay.coordinator.client.JobRequest;
import network.assay.coordinator.client.JobStatus;
import network.assay.coordinator.client.ReplicaOrders;
import network.assay.coordinator.client.ReplicaWish;
import network.assay.coordinator.client.SplitJob;
import network.assay.coordinator.client.WorkAccount;
import network.assay.coordinator.client.audit.AuditedJobs;
import network.assay.coordinator.client.cli.options.ClientOptions;
import network.assay.coordinator.client.cli.options.Dollars;
import network.assay.coordinator.client.cli.options.InterruptNotice;
import network.assay.coordinator.client.cli.options.Output;
import network.assay.coordinator.client.cli.request.Work;
import network.assay.coordinator.client.text.VectorFormat;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/**
 * The flow that several commands share: order a job, wait, and save its receipt and result. An
 * interruption loses nothing, because the order continues and "job get" finds it.
 */
public final class OrderAndWait {
  private static final List<String> AMOUNTS = List.of("paid", "refunded", "held", "premium");

  @Option(
      names = {"-o", "--out"},
      paramLabel = "FOLDER",
      defaultValue = ".",
      description = "Folder for the result and the receipt. Default: the current folder.")
  private Path out = Path.of(".");

  @Option(
      names = "--wait-s",
      paramLabel = "SECONDS",
      description = "Timeout for the job. Default: 600 more than a container's time limit.")
  private @Nullable Long waitS;

  private long containerS;

  @Option(
      names = "--no-move",
      description =
          "Do not reorder from another device if the first one fails. The order is refunded"
              + " after its deadline.")
  private boolean stays;

  @Option(
      names = "--max-total",
      paramLabel = "AMOUNT",
      description =
          "Maximum total, in dollars, if a device fails and the work is reordered. "
              + "On acceptance, only one container run is paid. Default: the limit of one order.")
  private @Nullable String maxTotal;

  @Option(
      names = "--wait-refund",
      description = "If the work was reordered, also wait for the first order's refund.")
  private boolean waitsRefund;

  @Mixin private PaymentOptions payment = new PaymentOptions();

  private Duration timeout() {
    return Duration.ofSeconds(waitS == null ? 600 + containerS : waitS);
  }

  public List<URI> rpc() {
    return payment.rpc();
  }

  /** Saves a verified result in a command's own format. */
  public interface Keeping {
    /**
     * Writes the result and returns its path.
     *
     * @param name the file name without an extension
     * @param summary the command's output, to which fields may be added
     */
    Path keep(DecryptedResult result, Path folder, String name, Map<String, Object> summary)
        throws IOException;
  }

  private JobRequest within(JobRequest request) {
    String total = maxTotal;
    if (stays) {
      return request.inAllAtMost(BigInteger.ZERO);
    }
    return total == null ? request : request.inAllAtMost(Dollars.toBaseUnits(total));
  }

  /** Runs one job, and returns the exit code: 0 if it gave a successful result, otherwise 1. */
  public int run(CommandSpec spec, ClientOptions options, JobRequest request, Keeping keeping)
      throws IOException {
    return run(spec, options, Work.of(request), Optional.empty(), keeping);
  }

  /** Runs the work and returns the exit code. With {@code audited}, providers are also tested. */
  public int run(
      CommandSpec spec,
      ClientOptions options,
      Work work,
      Optional<AuditedJobs> audited,
      Keeping keeping)
      throws IOException {
    PrintWriter err = spec.commandLine().getErr();
    requireWritableOutput();
    audited.ifPresent(_ -> payment.requireDefault("--audit"));
    containerS = work.single().container().map(job -> job.limits().timeS()).orElse(0L);
    try (ConsumerClient client = options.open()) {
      if (work.single().replicas().flatMap(ReplicaWish::pictures).isPresent()) {
        err.println("oracles compare the pictures: they see all files of the result");
      }
      Map<String, Object> summary = new LinkedHashMap<>();
      JobStatus status;
      try (ContainerLog log = new ContainerLog(client, err)) {
        Waiting waiting = new Waiting(client, options, summary, err, log);
        status =
            audited.isPresent()
                ? audited(waiting, work.single(), audited.get())
                : ordered(waiting, work.map(this::within), outcome -> {});
      }
      payment.afterEnd(status);
      save(client, status, keeping, summary);
      if (client.isMoved(status.orderHash())) {
        printMoves(client, status.orderHash(), summary, options.json(), err);
      }
      print(spec, options, summary);
      if (status.newest().lastNote().contains("was not found in the image")) {
        err.println("Choose an image that has the program with --image, such as python:3.12.");
      } else if (failedOffline(work.single(), status, summary)) {
        err.println("The container had no network. If it needs one, add --network open.");
      }
      return status.newest().isPaid() && !summary.containsKey("exitCode") ? 0 : 1;
    }
  }

  /** Checks the output folder, or its nearest existing parent, before anything is paid. */
  private void requireWritableOutput() {
    Path existing = out.toAbsolutePath();
    while (!Files.exists(existing, LinkOption.NOFOLLOW_LINKS)) {
      existing = Objects.requireNonNull(existing.getParent());
    }
    if (!Files.isDirectory(existing)
        || !Files.isWritable(existing)
        || !Files.isExecutable(existing)) {
      throw new ConsumerException(
          "CANNOT_STORE",
          "%s is not a folder that you can write to. Name one with --out. Nothing was paid."
              .formatted(existing));
    }
  }

  /** Whether a failed container had no network access, although its grade ACCEPTED allows it. */
  private static boolean failedOffline(
      JobRequest request, JobStatus status, Map<String, Object> summary) {
    boolean isOffline =
        request
            .container()
            .filter(job -> !job.has(ContainerFeature.OPEN_NETWORK) && job.egress().isEmpty())
            .isPresent();
    return isOffline
        && request.grade() == Grade.ACCEPTED
        && (summary.containsKey("exitCode") || status.state().equals("REFUNDED"));
  }

  /** Embeds a text that is too long for one job as several jobs, and returns the exit code. */
  public int runSplit(CommandSpec spec, ClientOptions options, Work work, VectorFormat format)
      throws IOException {
    requireWritableOutput();
    payment.requireUninsured("a text that needs several jobs");
    PrintWriter err = spec.commandLine().getErr();
    try (ConsumerClient client = options.open()) {
      Deployment network = options.addressBook();
      String payer = options.signer().address() + " " + network.chainId() + " " + network.market();
      SplitJob job =
          new SplitJob(
              client,
              options.coordinator(),
              options.orders(),
              payer,
              work.map(this::within).jobs());
      warnOfRepeat(options, job.folderName() + "/0.order", err);
      List<SplitJob.Part> parts =
          job.run(
              new SplitJob.Steps(
                  part -> payment.quote(client, options, part).quote(),
                  timeout(),
                  statusPrinter(err),
                  err::println));
      boolean delivered = parts.getLast().delivered();
      if (!delivered) {
        err.println("Part " + parts.size() + " failed. Run the same command again to continue.");
      }
      print(spec, options, SplitRun.save(job, parts, work.text().orElseThrow(), format, out));
      return delivered ? 0 : 1;
    }
  }

  /** Warns if the text was already ordered from another folder, whose parts would be paid again. */
  private static void warnOfRepeat(ClientOptions options, String firstOrder, PrintWriter err) {
    List<Path> others = options.index().holding(firstOrder);
    if (others.isEmpty() || Files.exists(options.orders().resolve(firstOrder))) {
      return;
    }
    err.println(
        "Warning: this text was already ordered from another folder. To use what is paid, add --orders "
            + ShellWords.quote(others.getFirst()));
    if (Output.isTerminal() && !options.json() && !options.agrees("Pay again?")) {
      throw new ConsumerException("STILL_OPEN", "Nothing was paid.");
    }
  }

  private void save(
      ConsumerClient client, JobStatus status, Keeping keeping, Map<String, Object> summary)
      throws IOException {
    String id = status.orderHash();
    summary.put("orderHash", id);
    summary.put("state", status.state());
    summary.put("verdict", status.newest().verdict());
    var _ = summary.putIfAbsent("paid", status.newest().paid());
    Files.createDirectories(out);
    Optional<Receipt> receipt = client.receipt(id);
    if (receipt.isPresent()) {
      Path file = out.resolve("receipt-" + status.newest().jobId() + ".json");
      Files.write(file, receipt.get().toJson());
      summary.put("receipt", file.toString());
    }
    if (status.newest().isPaid()) {
      DecryptedResult result =
          client
              .result(id)
              .orElseThrow(() ->
                  new ConsumerException(
                      "NO_RESULT_YET", "The job is verified, but the coordinator has no result."));
      Path file = keeping.keep(result, out, "result-" + status.newest().jobId(), summary);
      summary.put("result", file.toString());
      result.failure().ifPresent(code -> summary.put("exitCode", code));
    }
  }

  private static void print(CommandSpec spec, ClientOptions options, Map<String, Object> summary) {
    BigInteger paid = new BigInteger(String.valueOf(summary.get("paid")));
    if (options.json() || !Output.isTerminal()) {
      // Standard output shows base units for scripts, so print the dollars on standard error.
      spec.commandLine().getErr().println("Total paid: " + Amounts.dollars(paid));
    }
    spec.commandLine()
        .getOut()
        .println(options.json() ? CoordinatorApi.JSON.writeValueAsString(summary) : lines(summary));
  }

  private record Waiting(
      ConsumerClient client,
      ClientOptions options,
      Map<String, Object> summary,
      PrintWriter err,
      ContainerLog log) {
    /** Returns a listener that prints each change of state, and streams a container's output. */
    Consumer<JobStatus> progress(JobRequest request) {
      boolean streams = request.container().isPresent() && request.replicas().isEmpty();
      return streams
          ? statusPrinter(err).andThen(status -> log.follow(status.orderHash()))
          : statusPrinter(err);
    }
  }

  private JobStatus audited(Waiting waiting, JobRequest request, AuditedJobs jobs) {
    ConsumerClient client = waiting.client();
    if (request.replicas().isPresent()) {
      return ordered(
          waiting,
          Work.of(jobs.prepared(request)),
          outcome -> jobs.learn(client, request, outcome));
    }
    Duration limit = timeout();
    String order = jobs.run(client, request, limit, statusPrinter(waiting.err())).hex();
    return client.awaitResult(order, limit, waiting.progress(request));
  }

  /** Orders the work and waits for it. {@code learnt} receives the outcome of replicated work. */
  private JobStatus ordered(Waiting waiting, Work work, Consumer<ReplicaOrders.Outcome> learnt) {
    PrintWriter err = waiting.err();
    List<ConsumerClient.Submitted> submitted =
        payment.order(
            waiting.client(),
            waiting.options(),
            work,
            cover -> {
              err.println(cover.text());
              waiting.summary().put("premium", cover.premium().toString());
            });
    submitted.forEach(one -> err.println("order " + one.orderHash()));
    try (InterruptNotice _ = new InterruptNotice(() -> sayStillOpen(submitted, err))) {
      JobStatus status = await(waiting, submitted, waiting.progress(work.single()), learnt);
      if (work.single().replicas().isPresent()) {
        waiting.log().follow(status.orderHash());
      }
      return status;
    }
  }

  private static void sayStillOpen(List<ConsumerClient.Submitted> orders, PrintWriter err) {
    for (ConsumerClient.Submitted order : orders) {
      err.println("The order is still open. To continue: assay job wait " + order.orderHash());
      err.println("To stop it: assay job stop " + order.orderHash());
    }
    err.flush();
  }

  /**
   * Waits for the orders. For replicas, returns the status of a replica in the majority, or of the
   * first replica if there is none.
   */
  private JobStatus await(
      Waiting waiting,
      List<ConsumerClient.Submitted> orders,
      Consumer<JobStatus> progress,
      Consumer<ReplicaOrders.Outcome> learnt) {
    Duration limit = timeout();
    ConsumerClient client = waiting.client();
    Map<String, Object> summary = waiting.summary();
    if (orders.size() == 1) {
      return client.awaitResult(
          orders.getFirst().orderHash().hex(), limit, progress, waiting.err()::println);
    }
    ReplicaOrders.Outcome outcome = ReplicaOrders.await(client, orders, limit, progress);
    learnt.accept(outcome);
    summary.put("agreed", outcome.agreed() + " of " + orders.size());
    summary.put("paid", outcome.paid().toString());
    return outcome.result().map(ReplicaOrders.Result::status).orElse(outcome.each().getFirst());
  }

  /** Adds the payments and refunds of work that moved to another device to the summary. */
  private void printMoves(
      ConsumerClient client,
      String id,
      Map<String, Object> summary,
      boolean json,
      PrintWriter err) {
    WorkAccount account = client.account(id);
    if (waitsRefund) {
      try {
        for (WorkAccount.Part part : account.orders()) {
          if (part.held().signum() > 0) {
            var _ = client.await(part.orderHash(), timeout(), statusPrinter(err));
          }
        }
      } catch (ConsumerException e) {
        err.println(e.getMessage()); // only warn, because the result itself has arrived
      }
      account = client.account(id);
    }
    account.putInto(summary, json);
  }

  private static Consumer<JobStatus> statusPrinter(PrintWriter err) {
    return new JobProgress(err);
  }

  /** Formats the summary. A failed container is shown as FAILED, even if its verdict is OK. */
  private static String lines(Map<String, Object> summary) {
    Map<String, Object> shown = new LinkedHashMap<>(summary);
    if (Output.isTerminal()) {
      AMOUNTS.forEach(name ->
          shown.computeIfPresent(
              name, (_, units) -> Amounts.dollars(new BigInteger(units.toString()))));
    }
    if (summary.containsKey("exitCode")) {
      shown.put("verdict", "FAILED: the container ran and was paid, but did not succeed");
    }
    return shown.entrySet().stream()
        .map(entry -> "%-10s %s".formatted(entry.getKey(), entry.getValue()))
        .collect(Collectors.joining(System.lineSeparator()));
  }
}
