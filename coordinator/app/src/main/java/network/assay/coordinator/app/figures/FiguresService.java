package network.assay.coordinator.app.figures;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.cache.BoundedMap;
import network.assay.contracts.service.stats.WorkCounts;
import network.assay.coordinator.app.problem.RefusedException;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.store.MeasuredDay;
import network.assay.coordinator.app.store.Transaction;

/**
 * Serves public queries for network statistics. It computes one query at a time and caches the
 * result briefly, so that the database's load stays low for any number of clients.
 */
public final class FiguresService {
  private static final long KEPT_MS = 5_000;
  private static final int KEPT_MAX = 64;

  /** The most hourly rows returned for a device. This covers all 35 days that are stored. */
  private static final int HOURS_MAX = 1_000;

  private static final long STANDARD_S = 30 * 86_400L;

  private final Database database;
  private final LongSupplier clockMs;

  private record Kept(Object answer, long untilMs) {}

  private final Map<Object, Kept> kept = BoundedMap.fifo(KEPT_MAX);

  public FiguresService(Database database, LongSupplier clockMs) {
    this.database = database;
    this.clockMs = clockMs;
  }

  /** A requested period. By default it ends now, and covers up to 30 days. */
  public record Asked(Optional<Long> fromS, Optional<Long> toS) {
    public static final Asked NEWEST = new Asked(Optional.empty(), Optional.empty());
  }

  private record Nodes(Asked span, int max) {}

  private record Jobs(
      Asked span, Optional<Address> device, Optional<JobLine.Cursor> after, int max) {}

  public Figures figures(Asked asked) {
    return keep(asked, this::compute);
  }

  /** Computes the statistics. The slow device-time query runs on a second connection. */
  private Figures compute(Transaction tx, Span span, Figures.Through through) {
    try (ExecutorService thread = Executors.newVirtualThreadPerTaskExecutor()) {
      CompletableFuture<DeviceUse> use =
          CompletableFuture.supplyAsync(
              () -> database.transaction(other -> DeviceUse.of(tuned(other), span)), thread);
      return Figures.of(tx, span, through, use::join);
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
  }

  /**
   * A requested period with its defaults resolved.
   *
   * @param beginS when the first device was registered, or else the span's start
   */
  public record Period(Span span, Figures.Through through, long beginS) {
    public Asked asked() {
      return new Asked(Optional.of(span.fromS()), Optional.of(span.toS()));
    }
  }

  private record PeriodOf(Asked span) {}

  public Period period(Asked asked) {
    return keep(
        new PeriodOf(asked),
        (tx, span, through) -> new Period(span, through, Figures.beginS(tx).orElse(span.fromS())),
        asked);
  }

  public List<NodeLine> nodes(Asked asked, int max) {
    return keep(new Nodes(asked, max), (tx, span, through) -> NodeLine.of(tx, span, max), asked);
  }

  /** Returns the settled jobs from which the statistics are computed, newest first. */
  public List<JobLine> jobs(
      Asked asked, Optional<Address> device, Optional<JobLine.Cursor> after, int max) {
    return keep(
        new Jobs(asked, device, after, max),
        (tx, span, through) -> JobLine.of(tx, span, device, after, max),
        asked);
  }

  private record Reports(Asked span, int max) {}

  /** Returns the oracles' hourly telemetry reports, newest first. */
  public List<ReportLine> reports(Asked asked, int max) {
    return keep(new Reports(asked, max), (tx, span, _) -> ReportLine.of(tx, span, max), asked);
  }

  private record Questions(Asked span) {}

  public QuestionTotals questions(Asked asked) {
    return keep(new Questions(asked), (tx, span, _) -> QuestionTotals.of(tx, span), asked);
  }

  /** One device's statistics, with its hourly telemetry scores, newest first. */
  public record Device(
      NodeLine node, WorkCounts work, List<DeviceHour> hours, Optional<MeasuredDay> measured) {}

  private record OneDevice(Asked span, Address device) {}

  /** Returns one device's statistics, or throws UNKNOWN_DEVICE if it is not registered. */
  public Device device(Asked asked, Address device) {
    return keep(new OneDevice(asked, device), (tx, span, _) -> device(tx, span, device), asked);
  }

  private static Device device(Transaction tx, Span span, Address device) {
    NodeLine node =
        NodeLine.of(tx, span, device)
            .orElseThrow(() ->
                RefusedException.notFound(
                    "UNKNOWN_DEVICE", "No device " + device + " is registered on this network."));
    return new Device(
        node,
        Work.of(tx, span, Optional.of(device)),
        DeviceHour.of(tx, span, device, HOURS_MAX),
        MeasuredDay.of(tx, device));
  }

  /**
   * Runs a caller's query for the last 30 days, with this service's cache and timeout.
   *
   * @param key the cache key, which must differ between different queries and result types
   */
  public <T> T recent(Object key, BiFunction<Transaction, Span, T> question) {
    return keep(key, (tx, span, _) -> question.apply(tx, span), Asked.NEWEST);
  }

  @FunctionalInterface
  private interface Question<T> {
    T ask(Transaction tx, Span span, Figures.Through through);
  }

  private <T> T keep(Asked asked, Question<T> question) {
    return keep(asked, question, asked);
  }

  @SuppressWarnings("unchecked") // A key's class determines its result's type.
  private synchronized <T> T keep(Object key, Question<T> question, Asked asked) {
    Kept known = kept.get(key);
    if (known != null && known.untilMs > clockMs.getAsLong()) {
      return (T) known.answer;
    }
    T answer =
        database.transaction(tx -> {
          Figures.Through through =
              Figures.through(tuned(tx)).orElseThrow(FiguresService::nothingRead);
          return question.ask(tx, span(tx, asked, through.atS()), through);
        });
    kept.remove(key); // Reinserting makes the entry the newest in the FIFO cache.
    kept.put(key, new Kept(answer, clockMs.getAsLong() + KEPT_MS));
    return answer;
  }

  private static Transaction tuned(Transaction tx) {
    int _ = tx.sql("SET LOCAL statement_timeout='5s'").update();
    // Compiling these queries takes PostgreSQL longer than running them.
    int _ = tx.sql("SET LOCAL jit=off").update();
    // Give PostgreSQL enough memory to aggregate by device. Few such queries run at once.
    int _ = tx.sql("SET LOCAL work_mem='64MB'").update();
    return tx;
  }

  private static RefusedException nothingRead() {
    return RefusedException.unavailable(
        "HISTORY_NOT_READ", "The chain's history has not been read yet. Retry shortly.");
  }

  /** Fills in the period's missing start or end. The default end includes the newest block. */
  private static Span span(Transaction tx, Asked asked, long nowS) {
    long toS = asked.toS().orElse(nowS + 1);
    if (asked.fromS().isPresent()) {
      return Span.of(asked.fromS().get(), toS);
    }
    long beginS = Figures.beginS(tx).orElse(toS - 1);
    return Span.of(Math.max(0, Math.min(toS - 1, Math.max(beginS, toS - STANDARD_S))), toS);
  }
}
