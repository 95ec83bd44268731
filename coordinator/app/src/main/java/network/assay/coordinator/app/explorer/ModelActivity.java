package network.assay.coordinator.app.explorer;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.service.stats.InferenceSales;
import network.assay.coordinator.app.figures.InferenceRows;
import network.assay.coordinator.app.figures.Span;
import network.assay.coordinator.app.store.Transaction;

/**
 * What a model sold in a span.
 *
 * @param uptime of the devices that were asked for, if they were on offer in the span
 */
public record ModelActivity(
    InferenceSales sales,
    Map<Address, Uptime> uptime,
    List<WindowLine> windows,
    List<AuditLine> audits) {
  private static final String SALES =
      "SELECT"
          + InferenceRows.COLUMNS
          + "FROM network_windows w WHERE w.model=? AND w.cleared_s>=?";

  /** Replicas can see a device at the same time, so the intervals are merged. */
  private static final String UPTIME =
      """
      SELECT device, network_seconds(range_agg(int8range(greatest(from_s, :from), to_s))) AS seen_s,
             max(to_s) - greatest(min(from_s), :from) AS known_s
      FROM network_seen WHERE device=ANY(:devices) AND to_s>:from GROUP BY device
      """;

  /** How long a device was on offer, of the time since it was first seen. */
  public record Uptime(long seenS, long knownS) {}

  /** What all models together sold in a span. */
  public static InferenceSales totalSales(Transaction tx, Span span) {
    return tx.sql(
            "SELECT" + InferenceRows.COLUMNS + "FROM network_windows w WHERE w.cleared_s>=?",
            span.fromS())
        .query((row, _) -> InferenceRows.read(row))
        .single();
  }

  /** The devices must be on offer now, because their last interval is taken as the present. */
  public static ModelActivity of(Transaction tx, Span span, Bytes32 model, List<Address> devices) {
    InferenceSales sales =
        tx.sql(SALES, model, span.fromS()).query((row, _) -> InferenceRows.read(row)).single();
    Map<Address, Uptime> uptime =
        tx
            .sql(UPTIME)
            .param("from", span.fromS())
            .param("devices", devices.stream().map(Address::toArray).toArray(byte[][]::new))
            .query((row, _) ->
                Map.entry(
                    Address.of(row.getBytes("device")),
                    new Uptime(row.getLong("seen_s"), row.getLong("known_s"))))
            .list()
            .stream()
            .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    return new ModelActivity(
        sales, uptime, WindowLine.ofModel(tx, model), AuditLine.ofModel(tx, model));
  }
}
