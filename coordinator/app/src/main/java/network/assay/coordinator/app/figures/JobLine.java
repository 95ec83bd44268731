package network.assay.coordinator.app.figures;

import java.math.BigInteger;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.service.stats.WorkKind;
import network.assay.coordinator.app.store.Transaction;
import org.jspecify.annotations.Nullable;

/**
 * A settled job as listed in the statistics, with its transaction hashes for checking on chain.
 *
 * @param verdict {@code VerdictCode.code}, or 0 if the job had no verdict
 * @param work how the job was verified; null unless it was paid and not slashed
 */
public record JobLine(
    long jobId,
    int unit,
    @Nullable Address device,
    @Nullable Address provider,
    @Nullable Long begunS,
    @Nullable String begunTx,
    long endedS,
    String endedTx,
    int verdict,
    BigInteger paid,
    BigInteger refunded,
    BigInteger slashed,
    @Nullable String slashedTx,
    long soldS,
    @Nullable WorkKind work) {

  /** A pagination cursor, which identifies the last job of the previous page. */
  public record Cursor(long endedS, long jobId) {}

  /**
   * Returns a page of the span's settled jobs, newest first.
   *
   * @param device the device to filter by; empty for all
   * @param after the previous page's cursor; empty for the first page
   */
  public static List<JobLine> of(
      Transaction tx, Span span, Optional<Address> device, Optional<Cursor> after, int max) {
    byte @Nullable [] key = device.map(Address::toArray).orElse(null);
    Cursor from = after.orElse(new Cursor(span.toS(), Long.MIN_VALUE));
    return tx.sql(
            "SELECT * FROM network_settled WHERE ended_s>=? AND ended_s<? AND (ended_s, job_id)<(?,?)"
                + " AND (?::bytea IS NULL OR device=?) ORDER BY ended_s DESC, job_id DESC LIMIT ?",
            span.fromS(),
            span.toS(),
            from.endedS(),
            from.jobId(),
            key,
            key,
            max)
        .query((row, _) -> read(row))
        .list();
  }

  private static JobLine read(ResultSet row) throws SQLException {
    byte[] device = row.getBytes("device");
    byte[] provider = row.getBytes("provider");
    return new JobLine(
        row.getLong("job_id"),
        row.getInt("unit"),
        device == null ? null : Address.of(device),
        provider == null ? null : Address.of(provider),
        row.getObject("begun_s", Long.class),
        row.getString("begun_tx"),
        row.getLong("ended_s"),
        row.getString("ended_tx"),
        row.getInt("verdict"),
        row.getBigDecimal("paid").toBigIntegerExact(),
        row.getBigDecimal("refunded").toBigIntegerExact(),
        row.getBigDecimal("slashed").toBigIntegerExact(),
        row.getString("slashed_tx"),
        row.getLong("sold_s"),
        row.getBoolean("is_paid") ? Work.kind(row) : null);
  }

  /** The jobs that an account ordered or ran, newest first. */
  public static List<JobLine> ofAccount(Transaction tx, Span span, Address account, int max) {
    return tx.sql(
            "SELECT * FROM network_settled WHERE ended_s>=? AND (consumer=? OR provider=?) ORDER BY ended_s DESC, job_id DESC LIMIT ?",
            span.fromS(),
            account,
            account,
            max)
        .query((row, _) -> read(row))
        .list();
  }
}
