package network.assay.coordinator.app.figures;

import java.math.BigInteger;
import java.sql.ResultSet;
import java.sql.SQLException;
import network.assay.contracts.protocol.Address;
import network.assay.coordinator.app.store.Transaction;

/**
 * Totals over a set of settled jobs. All amounts are in token base units.
 *
 * @param jobs the number of jobs that ended, with any outcome
 * @param accepted the number of jobs that a device accepted
 * @param paidJobs the number of jobs that were paid for and not slashed
 * @param judged the number of accepted jobs whose evidence a quorum judged
 * @param slashedJobs the number of jobs for which stake was slashed
 * @param refundedJobs the number of jobs that were refunded in full
 * @param paid the amount that consumers paid, including the market's fee
 * @param refunded the amount refunded, including the unspent budgets of metered jobs
 * @param slashed the amount slashed from providers' stakes
 * @param soldS the device time that was paid for, in seconds
 */
public record Sums(
    long jobs,
    long accepted,
    long paidJobs,
    long judged,
    long slashedJobs,
    long refundedJobs,
    BigInteger paid,
    BigInteger refunded,
    BigInteger slashed,
    long soldS) {

  static final Sums NOTHING =
      new Sums(0, 0, 0, 0, 0, 0, BigInteger.ZERO, BigInteger.ZERO, BigInteger.ZERO, 0);

  /** The SQL select list that aggregates rows of network_settled into these totals. */
  static final String COLUMNS =
      " count(job_id) AS jobs, count(*) FILTER (WHERE is_accepted) AS accepted,"
          + " count(*) FILTER (WHERE is_paid) AS paid_jobs,"
          + " count(*) FILTER (WHERE is_accepted AND is_judged) AS judged,"
          + " count(*) FILTER (WHERE is_slashed) AS slashed_jobs,"
          + " count(*) FILTER (WHERE is_refunded) AS refunded_jobs,"
          + " coalesce(sum(paid), 0) AS paid, coalesce(sum(refunded), 0) AS refunded,"
          + " coalesce(sum(slashed), 0) AS slashed, coalesce(sum(sold_s), 0)::bigint AS sold_s ";

  static Sums read(ResultSet row) throws SQLException {
    return new Sums(
        row.getLong("jobs"),
        row.getLong("accepted"),
        row.getLong("paid_jobs"),
        row.getLong("judged"),
        row.getLong("slashed_jobs"),
        row.getLong("refunded_jobs"),
        row.getBigDecimal("paid").toBigIntegerExact(),
        row.getBigDecimal("refunded").toBigIntegerExact(),
        row.getBigDecimal("slashed").toBigIntegerExact(),
        row.getLong("sold_s"));
  }

  Sums plus(Sums other) {
    return new Sums(
        jobs + other.jobs,
        accepted + other.accepted,
        paidJobs + other.paidJobs,
        judged + other.judged,
        slashedJobs + other.slashedJobs,
        refundedJobs + other.refundedJobs,
        paid.add(other.paid),
        refunded.add(other.refunded),
        slashed.add(other.slashed),
        soldS + other.soldS);
  }

  /** Returns the totals of the jobs that a consumer ordered, settled since the span began. */
  public static Sums orderedBy(Transaction tx, Span span, Address consumer) {
    return where(tx, "consumer=? AND ended_s>=?", consumer, span.fromS());
  }

  /** Returns the totals of the jobs of a provider's devices, settled since the span began. */
  public static Sums runBy(Transaction tx, Span span, Address provider) {
    return where(tx, "provider=? AND ended_s>=?", provider, span.fromS());
  }

  private static Sums where(Transaction tx, String condition, Object... values) {
    return tx.sql("SELECT" + COLUMNS + " FROM network_settled WHERE " + condition, values)
        .query((row, _) -> read(row))
        .single();
  }
}
