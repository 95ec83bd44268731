package network.assay.coordinator.app.explorer;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.inference.InferenceTier;
import network.assay.coordinator.app.store.Transaction;

/** A provider's newest ratios for one model at one tier, newest first. */
public record RecentRatios(Bytes32 model, InferenceTier tier, List<Entry> entries) {
  private static final int SHOWN = 10;
  private static final int ROWS_SHOWN = 50;

  /**
   * The recursion steps from one model of a device to the next, so the number of index entries that
   * are read does not grow with the number of audits.
   */
  private static final String OF_PROVIDER =
      """
      WITH RECURSIVE offers (device, model) AS (
        (SELECT device, ''::bytea FROM network_devices WHERE provider=? ORDER BY registered_s DESC LIMIT 200)
        UNION ALL
        SELECT device, (SELECT model FROM inference_ratios r WHERE r.device=o.device AND r.model>o.model ORDER BY model LIMIT 1)
        FROM offers o WHERE model IS NOT NULL)
      SELECT r.* FROM (SELECT * FROM offers WHERE model>'' LIMIT 200) o,
        LATERAL (SELECT * FROM inference_ratios WHERE device=o.device AND model=o.model ORDER BY seen_ms DESC LIMIT ?) r
      ORDER BY seen_ms DESC
      """;

  /**
   * The highest ratio of one receipt.
   *
   * @param requested whether the consumer asked for the audit, and so knew which prompt is measured
   */
  public record Entry(Bytes32 request, double ratio, long tokens, boolean requested) {}

  private record Offer(Bytes32 model, InferenceTier tier) {}

  static List<RecentRatios> ofProvider(Transaction tx, Address provider) {
    Map<Offer, List<Entry>> byOffer = new LinkedHashMap<>();
    tx.sql(OF_PROVIDER, provider, SHOWN)
        .query((row, _) -> Map.entry(offer(row), entry(row)))
        .list()
        .forEach(each ->
            byOffer.computeIfAbsent(each.getKey(), _ -> new ArrayList<>()).add(each.getValue()));
    return byOffer.entrySet().stream()
        .limit(ROWS_SHOWN)
        .map(each ->
            new RecentRatios(
                each.getKey().model(),
                each.getKey().tier(),
                each.getValue().stream().limit(SHOWN).toList()))
        .toList();
  }

  /** A request that names no tier is judged as {@code full}. */
  private static Offer offer(ResultSet row) throws SQLException {
    InferenceTier tier = InferenceTier.valueOf(row.getString("tier"));
    return new Offer(
        Bytes32.of(row.getBytes("model")), tier == InferenceTier.NONE ? InferenceTier.FULL : tier);
  }

  private static Entry entry(ResultSet row) throws SQLException {
    return new Entry(
        Bytes32.of(row.getBytes("request")),
        row.getLong("thousandths") / 1_000.0,
        row.getLong("tokens"),
        row.getBoolean("requested"));
  }
}
