package network.assay.coordinator.app.figures;

import java.math.BigInteger;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.service.stats.InferenceSales;
import network.assay.contracts.service.stats.WorkCounts;
import network.assay.coordinator.app.store.Transaction;

/**
 * The network's statistics for a period, computed from the jobs that were settled in it.
 *
 * @param through the last block that was read
 * @param beginS when the first device was registered, or the span's start if there is none
 * @param seenSinceS the chain time of the earliest record of a device being online, if any
 * @param revenue the revenue of the nodes that had an offer or a settled job; empty if none did
 * @param classes the statistics by device class, most seconds sold first
 * @param steps one entry for each interval of the span, including those without a settled job
 */
public record Figures(
    Span span,
    Through through,
    long beginS,
    Optional<Long> seenSinceS,
    Sums sums,
    Time time,
    Optional<Revenue> revenue,
    List<OfClass> classes,
    List<Step> steps,
    WorkCounts work,
    Telemetry telemetry,
    InferenceSales inference,
    BigInteger inferenceRefunded) {

  /** The last block that the statistics include, and its timestamp. */
  public record Through(long block, long atS) {}

  /**
   * Total device time, in seconds.
   *
   * @param seenS the time connected to this coordinator with an offer
   * @param busyS the part of that spent on accepted jobs, including failed and expired ones
   * @param soldS the part of the busy time that consumers paid for; concurrent jobs count once
   */
  public record Time(long seenS, long busyS, long soldS) {}

  /** Percentiles of revenue per node, in token base units. They are not interpolated. */
  public record Revenue(long nodes, BigInteger p10, BigInteger p50, BigInteger p90) {}

  /**
   * The statistics of one device class.
   *
   * @param models the GPU models that its nodes declare
   */
  public record OfClass(
      Bytes32 deviceClass, List<String> models, long nodes, Sums sums, Time time) {}

  /** The sales in one interval of the time series, which starts at {@code fromS}. */
  public record Step(long fromS, Sums sums, InferenceSales inference) {
    public long soldS() {
      return sums.soldS() + inference.busyS();
    }

    public BigInteger paid() {
      return sums.paid().add(inference.paid());
    }
  }

  /** Returns the sales of the whole period, as a single interval. */
  public Step total() {
    return new Step(span.fromS(), sums, inference);
  }

  private static final String SETTLED = " FROM network_settled WHERE ended_s>=? AND ended_s<? ";

  public static Optional<Through> through(Transaction tx) {
    return tx.sql("SELECT block, at_s FROM network_through")
        .query((row, _) -> new Through(row.getLong(1), row.getLong(2)))
        .optional();
  }

  /** Returns when the first device was registered, or empty if there is none. */
  public static Optional<Long> beginS(Transaction tx) {
    return tx.sql("SELECT min(registered_s) FROM network_devices")
        .query((row, _) -> Optional.ofNullable(row.getObject(1, Long.class)))
        .single();
  }

  /**
   * Computes the statistics. It calls {@code devices} only after running several other queries, so
   * the caller can compute the device data in parallel.
   */
  static Figures of(Transaction tx, Span span, Through through, Supplier<DeviceUse> devices) {
    List<Step> steps = steps(tx, span);
    WorkCounts work = Work.of(tx, span, Optional.empty());
    Telemetry telemetry = Telemetry.of(tx, span);
    BigInteger refunded = InferenceRows.refunded(tx, span);
    Optional<Long> seenSince =
        tx.sql("SELECT min(from_s) FROM network_seen")
            .query((row, _) -> Optional.ofNullable(row.getObject(1, Long.class)))
            .single();
    List<OfClass> classes = classes(tx, span, devices);
    DeviceUse use = devices.get();
    return new Figures(
        span,
        through,
        beginS(tx).orElse(span.fromS()),
        seenSince,
        steps.stream().map(Step::sums).reduce(Sums.NOTHING, Sums::plus),
        use.time(),
        use.revenue(),
        classes,
        steps,
        work,
        telemetry,
        steps.stream().map(Step::inference).reduce(InferenceSales.NONE, InferenceSales::plus),
        refunded);
  }

  private static List<OfClass> classes(Transaction tx, Span span, Supplier<DeviceUse> use) {
    return tx.sql(
            "SELECT c.*, s.* FROM (SELECT d.device_class, count(*) AS nodes,"
                + " ARRAY(SELECT DISTINCT n.model FROM network_seen n JOIN network_devices o"
                + " USING (device) WHERE o.device_class=d.device_class AND n.model<>''"
                + " ORDER BY 1 LIMIT 8) AS models"
                + " FROM network_devices d GROUP BY d.device_class) c"
                + " LEFT JOIN LATERAL (SELECT"
                + Sums.COLUMNS
                + SETTLED
                + "AND device_class=c.device_class) s ON true"
                + " ORDER BY s.sold_s DESC, s.paid DESC, c.device_class LIMIT 200",
            span.fromS(),
            span.toS())
        .query((row, _) -> ofClass(row, use.get()))
        .list();
  }

  private static OfClass ofClass(ResultSet row, DeviceUse use) throws SQLException {
    Bytes32 deviceClass = Bytes32.of(row.getBytes("device_class"));
    return new OfClass(
        deviceClass,
        Arrays.asList((String[]) row.getArray("models").getArray()),
        row.getLong("nodes"),
        Sums.read(row),
        use.time(deviceClass));
  }

  private static List<Step> steps(Transaction tx, Span span) {
    Map<Long, Sums> known = new HashMap<>();
    tx.sql(
            "SELECT ended_s/?*? AS step_s," + Sums.COLUMNS + SETTLED + "GROUP BY step_s",
            span.stepS(),
            span.stepS(),
            span.fromS(),
            span.toS())
        .query((row, _) -> Map.entry(row.getLong("step_s"), Sums.read(row)))
        .list()
        .forEach(step -> known.put(step.getKey(), step.getValue()));
    Map<Long, InferenceSales> inference = InferenceRows.bySteps(tx, span);
    return span.steps().stream()
        .map(atS ->
            new Step(
                atS,
                known.getOrDefault(atS, Sums.NOTHING),
                inference.getOrDefault(atS, InferenceSales.NONE)))
        .toList();
  }
}
