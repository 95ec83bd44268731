package network.assay.coordinator.app.figures;

import java.nio.ByteBuffer;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import network.assay.contracts.protocol.Address;
import network.assay.coordinator.app.store.Transaction;
import org.jspecify.annotations.Nullable;

/**
 * How long each device was on offer, busy and paid for in a span. The intervals are combined here,
 * because PostgreSQL's multiranges take several times as long.
 */
final class DeviceTimes {
  static final Figures.Time NONE = new Figures.Time(0, 0, 0);

  /** A device's intervals come as one string of 64-bit pairs, which is faster to read than rows. */
  private static final String QUERY =
      """
      WITH seen AS (
        SELECT device, string_agg(int8send(greatest(from_s, :from)) || int8send(least(to_s, :to)), '') AS seen
          FROM network_seen WHERE to_s > :from AND from_s < :to GROUP BY device
      ), jobs AS (
        SELECT device, string_agg(int8send(begun_s) || int8send(coalesce(ended_s, :to)), '') AS busy,
               string_agg(int8send(begun_s) || int8send(begun_s + sold_s), '') AS sold
          FROM network_jobs WHERE begun_s < :to AND (ended_s IS NULL OR ended_s > :from) GROUP BY device
      ), inference AS (
        SELECT device, sum(busy_s) AS inference_s
          FROM network_windows WHERE cleared_s >= :from AND cleared_s < :to GROUP BY device
      )
      SELECT * FROM seen LEFT JOIN jobs USING (device) LEFT JOIN inference USING (device)
      """;

  private DeviceTimes() {}

  /** Of the devices that were on offer, or of only one. */
  static Map<Address, Figures.Time> of(Transaction tx, Span span, @Nullable Address only) {
    return tx
        .sql(only == null ? QUERY : QUERY + " WHERE device = :device")
        .param("from", span.fromS())
        .param("to", span.toS())
        .param("device", only == null ? null : only.toArray())
        .query((row, _) -> Map.entry(Address.of(row.getBytes("device")), time(row)))
        .list()
        .stream()
        .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
  }

  /** Inference has a duration but no intervals, so it is added up to the time on offer. */
  private static Figures.Time time(ResultSet row) throws SQLException {
    Intervals seen = intervals(row.getBytes("seen"));
    Intervals busy = seen.intersect(intervals(row.getBytes("busy")));
    Intervals sold = busy.intersect(intervals(row.getBytes("sold")));
    long seenS = seen.seconds();
    long inferenceS = row.getLong("inference_s");
    return new Figures.Time(
        seenS,
        Math.min(seenS, busy.seconds() + inferenceS),
        Math.min(seenS, sold.seconds() + inferenceS));
  }

  private static Intervals intervals(byte @Nullable [] pairs) {
    List<Intervals.Interval> all = new ArrayList<>();
    ByteBuffer in = ByteBuffer.wrap(pairs == null ? new byte[0] : pairs);
    while (in.hasRemaining()) {
      all.add(new Intervals.Interval(in.getLong(), in.getLong()));
    }
    return Intervals.union(all);
  }
}
