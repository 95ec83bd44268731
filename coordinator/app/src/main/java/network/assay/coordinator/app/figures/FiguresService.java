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
 * Answers strangers' questions about the network. One is computed at a time and its answer kept for
 * a moment, so that asking costs the database little however many ask.
 */
public final class FiguresService {
  private static final long KEPT_MS = 5_000;
  private static final int KEPT_MAX = 64;

  /** More than the 35 days for which a device's hours are kept. */
  private static final int HOURS_MAX = 1_000;

  /** Of a span that nobody named. */
  private static final long STANDARD_S = 30 * 86_400L;

  private final Database database;
  private final LongSupplier clockMs;

  private record Kept(Object answer, long untilMs) {}

  private final Map<Object, Kept> kept = BoundedMap.fifo(KEPT_MAX);

  public FiguresService(Database database, LongSupplier clockMs) {
    this.database = database;
    this.clockMs = clockMs;
  }

  /** A span as it was asked for; what is left out is up to now, and 30 days or since the start. */
  public record Asked(Optional<Long> fromS, Optional<Long> toS) {
    /** The newest. */
    public static final Asked NEWEST = new Asked(Optional.empty(), Optional.empty());
  }

  private record Nodes(Asked span, int max) {}

  private record Jobs(
      Asked span, Optional<Address> device, Optional<JobLine.Cursor> after, int max) {}

  /** All figures of a span. */
  public Figures figures(Asked asked) {
    return keep(asked, this::compute);
  }

  /** The devices' time takes as long as all other figures, so a second connection computes it. */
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
   * The span that a question is answered for.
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

  /** The devices, those who were paid most first. */
  public List<NodeLine> nodes(Asked asked, int max) {
    return keep(new Nodes(asked, max), (tx, span, through) -> NodeLine.of(tx, span, max), asked);
  }

  /** The jobs that the figures are computed from, newest first. */
  public List<JobLine> jobs(
      Asked asked, Optional<Address> device, Optional<JobLine.Cursor> after, int max) {
    return keep(
        new Jobs(asked, device, after, max),
        (tx, span, through) -> JobLine.of(tx, span, device, after, max),
        asked);
  }

  private record Reports(Asked span, int max) {}

  /** The hourly reports, newest first. */
  public List<ReportLine> reports(Asked asked, int max) {
    return keep(new Reports(asked, max), (tx, span, _) -> ReportLine.of(tx, span, max), asked);
  }

  private record Questions(Asked span) {}

  public QuestionTotals questions(Asked asked) {
    return keep(new Questions(asked), (tx, span, _) -> QuestionTotals.of(tx, span), asked);
  }

  /** One device, with its scored hours newest first. */
  public record Device(
      NodeLine node, WorkCounts work, List<DeviceHour> hours, Optional<MeasuredDay> measured) {}

  private record OneDevice(Asked span, Address device) {}

  /** Refuses a device that is not registered. */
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
   * Answers any other question about the last 30 days, under the same limits.
   *
   * @param key equal for equal questions, and different for answers of different types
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

  @SuppressWarnings("unchecked") // a key's class tells its answer's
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
    kept.remove(key); // so that the newest are the last
    kept.put(key, new Kept(answer, clockMs.getAsLong() + KEPT_MS));
    return answer;
  }

  private static Transaction tuned(Transaction tx) {
    int _ = tx.sql("SET LOCAL statement_timeout='5s'").update();
    // Compiling these queries takes PostgreSQL longer than running them.
    int _ = tx.sql("SET LOCAL jit=off").update();
    // Sums by device then fit in memory. Only one question runs at a time.
    int _ = tx.sql("SET LOCAL work_mem='64MB'").update();
    return tx;
  }

  private static RefusedException nothingRead() {
    return RefusedException.unavailable(
        "HISTORY_NOT_READ", "The chain's history has not been read yet. Retry shortly.");
  }

  /** Without a word about it: up to and with the newest block. */
  private static Span span(Transaction tx, Asked asked, long nowS) {
    long toS = asked.toS().orElse(nowS + 1);
    if (asked.fromS().isPresent()) {
      return Span.of(asked.fromS().get(), toS);
    }
    long beginS = Figures.beginS(tx).orElse(toS - 1);
    return Span.of(Math.max(0, Math.min(toS - 1, Math.max(beginS, toS - STANDARD_S))), toS);
  }
}
