package network.assay.coordinator.app.explorer;

import java.util.List;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.coordinator.app.store.Transaction;
import network.assay.oracle.inference.manifest.RatioReading;

/**
 * The mean of one provider's ratios for a model, at one tier. It has no consequence.
 *
 * @param deviation the standard deviation of the answers' ratios
 */
public record MeanRatio(
    Address provider, String tier, long answers, double mean, double deviation) {
  private static final int ANSWERS_MIN = 10;

  /** Student's t for 95 % and ten answers. With more, it makes the interval up to 15 % too wide. */
  private static final double T_95 = 2.262;

  /** A consumer can choose an unlucky prompt for a requested audit, so those are left out. */
  private static final String MEANS =
      """
      SELECT d.provider, r.tier, count(*) AS answers, avg(r.thousandths) / 1000 AS mean,
             coalesce(stddev_samp(r.thousandths), 0) / 1000 AS deviation
      FROM network_devices d,
        LATERAL (SELECT * FROM inference_ratios WHERE device=d.device AND model=? AND NOT requested AND tokens>=16
                 ORDER BY seen_ms DESC LIMIT 1000) r
      GROUP BY d.provider, r.tier ORDER BY answers DESC, d.provider, r.tier LIMIT 50
      """;

  public static List<MeanRatio> of(Transaction tx, Bytes32 model) {
    return tx.sql(MEANS, model)
        .query((row, _) ->
            new MeanRatio(
                Address.of(row.getBytes("provider")),
                row.getString("tier"),
                row.getLong("answers"),
                row.getDouble("mean"),
                row.getDouble("deviation")))
        .list();
  }

  /** Where the true mean lies with 95 % confidence, if the answers are independent. */
  public String interval() {
    if (answers < ANSWERS_MIN) {
      return "needs " + ANSWERS_MIN + " answers";
    }
    double margin = T_95 * deviation / Math.sqrt((double) answers);
    return RatioReading.format(Math.max(0, mean - margin))
        + " to "
        + RatioReading.format(mean + margin);
  }
}
