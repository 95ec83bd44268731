package network.assay.coordinator.client.program;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.program.ProgramJob;
import network.assay.contracts.protocol.program.ProgramManifest;
import network.assay.contracts.service.CacheFiles;
import network.assay.contracts.service.program.JobFiles;
import network.assay.contracts.support.AtomicWriter;
import network.assay.coordinator.client.ConsumerClient;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.CoordinatorApi;
import network.assay.coordinator.client.InputFiles;
import network.assay.coordinator.client.JobStatus;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Buys a range of units as several jobs: a chain's one after the other, and shards side by side. A
 * later run with the same folder continues, and orders nothing twice.
 */
public final class ProgramRun {
  /** For one job, each on another device. An input that no device can run costs this many fees. */
  private static final int ORDERS_MAX = 8;

  /** Errors after which an order may or may not have arrived. */
  private static final Set<String> TRANSIENT =
      Set.of("COORDINATOR_UNREACHABLE", "CHAIN_UNAVAILABLE", "DATABASE_UNAVAILABLE", "INTERRUPTED");

  private static final int AT_ONCE = 16;
  private static final Duration POLL = Duration.ofSeconds(1);

  /** An agent that restarts is back within this many polls, and continues its job. */
  private static final int AWAY_POLLS = 20;

  private static final int ERROR_POLLS = 300;

  /**
   * What to buy.
   *
   * @param data the consumer's files, by their path below {@code data/}
   * @param priceMax of one job, without the oracles' fees
   */
  public record Work(
      ProgramManifest program,
      SortedMap<String, Path> data,
      int first,
      int count,
      int unitsPerJob,
      BigInteger priceMax) {
    SortedMap<String, Path> inputs() {
      SortedMap<String, Path> inputs = new TreeMap<>();
      data.forEach((path, file) -> inputs.put(ProgramJob.DATA + path, file));
      return inputs;
    }

    public List<ProgramJob> jobs() {
      return IntStream.iterate(0, at -> at < count, at -> at + unitsPerJob)
          .mapToObj(at -> program.job(first + at, Math.min(unitsPerJob, count - at)))
          .toList();
    }
  }

  /** Who pays and watches. It is called from several threads. */
  public interface Owner {
    /** Throws if the amount exceeds the budget. A negative one is a refund. */
    void spend(BigInteger amount);

    void say(String sentence);

    /** The program's own figures, such as {@code unit} and {@code loss}. Nobody verifies them. */
    void progress(Map<String, Double> figures);

    default boolean isCancelled() {
      return false;
    }
  }

  private final ProgramMarket market;
  private final Work work;
  private final Path folder;
  private final Owner owner;
  private final Set<Address> failed = ConcurrentHashMap.newKeySet();
  private final AtomicInteger running = new AtomicInteger();

  public ProgramRun(ProgramMarket market, Work work, Path folder, Owner owner) {
    this.market = market;
    this.work = work;
    this.folder = folder;
    this.owner = owner;
  }

  /** Returns the result's files. The folder then has a receipt for each job in {@code receipts}. */
  public List<Path> run() throws IOException {
    return CacheFiles.locked(
        folder.resolve("orders/lock"),
        () -> {
          requireSameWork();
          List<ProgramJob> jobs = work.jobs();
          boolean chained = jobs.getFirst().chained();
          List<List<Path>> results =
              jobs.stream()
                  .gather(Gatherers.mapConcurrent(chained ? 1 : AT_ONCE, this::complete))
                  .toList();
          return chained ? results.getLast() : results.stream().flatMap(List::stream).toList();
        });
  }

  /**
   * The size of the jobs in a folder with earlier work. Prices change, but a continued run must
   * keep its jobs.
   */
  public static OptionalInt unitsPerJobIn(Path folder) throws IOException {
    Path kept = folder.resolve("orders/work");
    Matcher size =
        Pattern.compile("^\\[.*, (\\d{1,3})]")
            .matcher(Files.exists(kept) ? Files.readString(kept) : "");
    return size.find() ? OptionalInt.of(Integer.parseInt(size.group(1))) : OptionalInt.empty();
  }

  private void requireSameWork() throws IOException {
    StringBuilder identity =
        new StringBuilder(
            List.of(work.program.id(), work.first, work.count, work.unitsPerJob).toString());
    for (var file : work.data.entrySet()) {
      identity
          .append('\n')
          .append(JobFiles.describe(file.getValue()).root())
          .append(' ')
          .append(file.getKey());
    }
    Path kept = folder.resolve("orders/work");
    if (Files.exists(kept) && !Files.readString(kept).contentEquals(identity)) {
      throw new ConsumerException(
          "OTHER_WORK",
          folder + " holds work with other files or settings. Choose another folder.");
    }
    AtomicWriter.PRIVATE.write(kept, identity.toString().getBytes(UTF_8));
  }

  private List<Path> complete(ProgramJob job) {
    List<Path> results =
        job.results().mapToObj(unit -> folder.resolve(ProgramJob.path(unit))).toList();
    try {
      if (!Files.exists(receipt(job))) {
        JobStatus paid = buy(job);
        for (Path unit : results) {
          AtomicWriter.flush(unit);
        }
        AtomicWriter.CACHE.write(
            receipt(job), market.client().receipt(paid.orderHash()).orElseThrow().toJson());
        owner.say("The oracles have verified " + name(job) + ".");
      }
      return results;
    } catch (IOException e) {
      throw new ConsumerException("CANNOT_STORE", "Cannot write to " + folder + ": " + e, e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ConsumerException("INTERRUPTED", "Interrupted. Run it again to continue.", e);
    }
  }

  private Path receipt(ProgramJob job) {
    return folder.resolve("receipts/%06d.json".formatted(job.first()));
  }

  private static String name(ProgramJob job) {
    return "units " + job.first() + " to " + (job.first() + job.count() - 1);
  }

  private JobStatus buy(ProgramJob job) throws IOException, InterruptedException {
    SortedMap<String, Path> inputs = work.inputs();
    if (job.chained() && job.first() > 0) {
      inputs.put(ProgramJob.PREVIOUS, folder.resolve(ProgramJob.path(job.first() - 1)));
    }
    InputFiles files = InputFiles.of(inputs);
    Path signed = folder.resolve("orders/" + job.first() + ".json");
    Optional<String> lastFailure = Optional.empty();
    for (int orders = 0; orders < ORDERS_MAX; orders++) {
      BigInteger price =
          Files.exists(signed) ? BigInteger.ZERO : signAfter(lastFailure, job, files, signed);
      JobStatus end = follow(job, signed);
      if (end.newest().isPaid()) {
        return end;
      }
      Files.delete(signed);
      JobFailure failure = JobFailure.of(end);
      owner.spend(failure.isRefunded() ? price.negate() : BigInteger.ZERO);
      lastFailure =
          Optional.of("The job for %s failed: %s".formatted(name(job), failure.describe(end)));
      owner.say(lastFailure.get());
      if (!end.newest().device().isEmpty()) {
        failed.add(Address.fromHex(end.newest().device()));
      }
    }
    throw new ConsumerException(
        "PROGRAM_FAILED",
        "%s That was the last of %d attempts.".formatted(lastFailure.orElseThrow(), ORDERS_MAX));
  }

  /** If every device has failed, the cause to report is the last failure. */
  private BigInteger signAfter(
      Optional<String> failure, ProgramJob job, InputFiles files, Path signed)
      throws IOException, InterruptedException {
    try {
      return sign(job, files, signed);
    } catch (ConsumerException e) {
      if (failure.isPresent() && e.reason().equals("NO_OFFER")) {
        throw new ConsumerException(
            "PROGRAM_FAILED", failure.get() + " No other device offers it.", e);
      }
      throw e;
    }
  }

  /**
   * Stores a signed order before it is sent. Waits while this run's other jobs fill the devices.
   */
  private synchronized BigInteger sign(ProgramJob job, InputFiles files, Path signed)
      throws IOException, InterruptedException {
    owner.spend(market.fee(work.program));
    for (int idlePolls = 0; ; idlePolls = running.get() > 0 ? 0 : idlePolls + 1) {
      requireWanted();
      try {
        ConsumerClient.Quote quote =
            market.prepare(
                work.program,
                job,
                files,
                work.priceMax,
                List.copyOf(failed),
                market.wallet().address());
        owner.spend(quote.order().amount());
        ConsumerClient.Purchase purchase = market.client().sign(quote);
        AtomicWriter.PRIVATE.write(
            signed,
            CoordinatorApi.JSON.writeValueAsBytes(
                Map.of("order", purchase.orderHash().hex(), "body", purchase.body())));
        return quote.order().amount();
      } catch (ConsumerException e) {
        if (!e.reason().equals("NO_OFFER") || idlePolls > AWAY_POLLS) {
          throw e;
        }
        Thread.sleep(POLL);
      }
    }
  }

  private void requireWanted() {
    if (owner.isCancelled()) {
      throw new CancellationException();
    }
  }

  /** Returns once the result is in the folder, or none is to be expected. */
  private JobStatus follow(ProgramJob job, Path signed) throws IOException, InterruptedException {
    // An order holds its small input files, so its strings may exceed the bound on answers.
    JsonNode stored = JsonMapper.shared().readTree(signed);
    String order = stored.path("order").asString();
    owner.say("The order for " + name(job) + " is " + order + ".");
    Set<String> shown = new HashSet<>();
    running.incrementAndGet();
    try {
      for (int away = 0, errors = 0; ; Thread.sleep(POLL)) {
        requireWanted();
        try {
          JobStatus status = market.client().status(order);
          JobStatus.Attempt last = status.newest();
          market.client().live(order, false, line -> show(line, shown));
          phase(status)
              .filter(shown::add)
              .ifPresent(text -> owner.say("The job for " + name(job) + " " + text + "."));
          away = last.away() ? away + 1 : 0;
          if (last.isPaid()
              ? market.fetch(status, folder)
              : status.settled() || !last.verdict().isEmpty() || away > AWAY_POLLS) {
            return status;
          }
          errors = last.isPaid() ? errors + 1 : 0;
          if (errors > ERROR_POLLS) {
            throw new ConsumerException(
                "RESULT_UNAVAILABLE",
                "Order "
                    + order
                    + " is paid, but nobody serves its result. Run it again with --network, which names the oracles.");
          }
        } catch (ConsumerException e) {
          if (++errors > ERROR_POLLS) {
            throw e;
          }
          if (e.reason().equals("UNKNOWN_JOB")) {
            send(new ConsumerClient.Purchase(Bytes32.fromHex(order), stored.path("body")), signed);
          }
        }
      }
    } finally {
      running.decrementAndGet();
    }
  }

  private static Optional<String> phase(JobStatus status) {
    if (status.newest().isPaid()) {
      return Optional.of("has passed, and its result is being fetched");
    }
    if (!status.state().equals("RUNNING")) {
      return Optional.empty();
    }
    boolean computed =
        Stream.of("EVIDENCE", "OPENING", "DONE").anyMatch(status.newest().lastNote()::startsWith);
    return Optional.of(
        computed
            ? "is computed, and the oracles are re-running their samples"
            : "has a device, which is starting the program");
  }

  /** An order that is refused for good was never paid, and the next run signs another. */
  private void send(ConsumerClient.Purchase purchase, Path signed) throws IOException {
    try {
      var _ = market.client().send(purchase);
    } catch (ConsumerException e) {
      if (!TRANSIENT.contains(e.reason()) && !e.reason().startsWith("HTTP")) {
        Files.delete(signed);
        throw e;
      }
    }
  }

  private void show(ConsumerClient.LiveLine line, Set<String> shown) {
    if (line.kind().equals("metric") && shown.add(line.id())) {
      owner.progress(ProgramJob.figures(line.text()));
    } else if (line.kind().equals("stdout") && !line.text().isBlank() && shown.add(line.id())) {
      owner.say("The program: " + line.text());
    }
  }
}
