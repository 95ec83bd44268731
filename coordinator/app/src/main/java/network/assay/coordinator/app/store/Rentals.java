package network.assay.coordinator.app.store;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.internal.RentalTerms;
import network.assay.contracts.wire.RentalStage;

/** The state of rented machines, and the payments that their consumers have signed in advance. */
public final class Rentals {
  /** A longer silence between two reports is an outage, which is not billed. */
  public static final long SILENCE_MAX_MS = 20_000;

  /**
   * Covers an outage up to the job's close, and the time for which the device then keeps its disk.
   */
  private static final long RECENT_S = 2L * RentalTerms.UNSENT_KEPT_S;

  private static final String SELECT =
      "SELECT job_id, volume, volume_token, host_key, host_key_signature, reachable_ms, seen_ms,"
          + " stopped, volume_order < (SELECT max(volume_order) FROM rentals n"
          + " WHERE n.volume=r.volume), contact_ms, stage, note, unanswered, discarded,"
          + " volume_order, volume_bytes, seen_ms > 1000 * (extract(epoch FROM now()) - "
          + RECENT_S
          + ") FROM rentals r WHERE ";

  private Rentals() {}

  /** An SSH host key, with its device's signature. */
  public record HostKey(String key, Signature signature) {}

  /**
   * One rental.
   *
   * @param superseded whether a later rental has its volume
   * @param note its device's warning, or why it ended
   * @param unanswered whether its device did not open the last tunnel
   * @param discarded whether its consumer has given up the last snapshot
   * @param volumeOrder its place among the volume's rentals
   * @param volumeBytes the size of the volume's files, if its device reports that
   * @param ranRecently whether its last snapshot may still arrive after its job's close
   */
  public record Row(
      long jobId,
      Optional<Bytes32> volume,
      String volumeToken,
      Optional<HostKey> hostKey,
      long reachableMs,
      long seenMs,
      boolean stopped,
      boolean superseded,
      long contactMs,
      RentalStage stage,
      String note,
      boolean unanswered,
      boolean discarded,
      long volumeOrder,
      Optional<Long> volumeBytes,
      boolean ranRecently) {
    public boolean isGone() {
      return stage == RentalStage.RENTAL_STAGE_SAVING || stage == RentalStage.RENTAL_STAGE_DONE;
    }

    /** Whether its device still works on it, if only on its last snapshot. */
    public boolean isAttended(long nowMs) {
      return nowMs - contactMs <= SILENCE_MAX_MS;
    }

    public boolean isReachable(long nowMs) {
      return nowMs - seenMs <= SILENCE_MAX_MS && !unanswered && !isGone();
    }
  }

  /** A top-up of the escrow that is valid only in its time. */
  public record Tranche(
      BigInteger funded,
      BigInteger amount,
      long validAfterS,
      long validBeforeS,
      Signature signature) {}

  /** The signature of the voucher for this many minutes. */
  public record MinuteVoucher(int minute, Signature signature) {}

  /** The rental's row, which is created if it is missing. */
  public static Row open(Transaction tx, long jobId) {
    tx.sql("INSERT INTO rentals(job_id) VALUES (?) ON CONFLICT DO NOTHING", jobId).update();
    return find(tx, jobId).orElseThrow();
  }

  public static Optional<Row> find(Transaction tx, long jobId) {
    return tx.sql(SELECT + "job_id=?", jobId).query((row, _) -> row(row)).optional();
  }

  public static Optional<Row> withVolumeToken(Transaction tx, String token) {
    return tx.sql(SELECT + "volume_token=?", token).query((row, _) -> row(row)).optional();
  }

  /** The rental that took this volume last. */
  public static Optional<Row> lastOf(Transaction tx, Bytes32 volume) {
    return tx.sql(SELECT + "volume=? ORDER BY volume_order DESC LIMIT 1", volume)
        .query((row, _) -> row(row))
        .optional();
  }

  private static Row row(ResultSet row) throws SQLException {
    String hostKey = row.getString(4);
    return new Row(
        row.getLong(1),
        Optional.ofNullable(row.getBytes(2)).map(Bytes32::of),
        Objects.toString(row.getString(3), ""),
        hostKey == null
            ? Optional.empty()
            : Optional.of(new HostKey(hostKey, Signature.of(row.getBytes(5)))),
        row.getLong(6),
        row.getLong(7),
        row.getBoolean(8),
        row.getBoolean(9),
        row.getLong(10),
        RentalStage.forNumber(row.getInt(11)),
        row.getString(12),
        row.getBoolean(13),
        row.getBoolean(14),
        row.getLong(15),
        Optional.ofNullable(row.getObject(16, Long.class)),
        row.getBoolean(17));
  }

  /** Gives the volume to this rental, once. Earlier rentals lose it. */
  public static void takeVolume(Transaction tx, long jobId, Bytes32 volume, String token) {
    tx.sql(
            "UPDATE rentals SET volume=?, volume_token=?, volume_order=nextval('volume_order')"
                + " WHERE job_id=? AND volume IS NULL",
            volume,
            token,
            jobId)
        .update();
  }

  /** Counts the time since the last report, unless it was an outage. */
  public static void seen(Transaction tx, long jobId, HostKey hostKey, long nowMs) {
    tx.sql(
            "UPDATE rentals SET host_key=?, host_key_signature=?, seen_ms=greatest(seen_ms, ?),"
                + " reachable_ms=reachable_ms"
                + " + CASE WHEN ? - seen_ms BETWEEN 0 AND ? THEN ? - seen_ms ELSE 0 END"
                + " WHERE job_id=? AND job_id NOT IN (SELECT job_id FROM attempts a WHERE a.job_id=rentals.job_id AND vacated)",
            hostKey.key(),
            hostKey.signature().toArray(),
            nowMs,
            nowMs,
            SILENCE_MAX_MS,
            nowMs,
            jobId)
        .update();
  }

  /** An older database has billed less than the chain has paid. A minute is paid as it begins. */
  public static void catchUp(Transaction tx, long jobId, long paidS) {
    long ms = (Math.min(paidS, RentalTerms.TIME_MAX_S) - RentalTerms.VOUCHER_S) * 1_000;
    tx.sql("UPDATE rentals SET reachable_ms=? WHERE job_id=? AND reachable_ms<?", ms, jobId, ms)
        .update();
  }

  public static void lock(Transaction tx, long jobId) {
    var _ =
        tx.sql("SELECT 1 FROM rentals WHERE job_id=? FOR UPDATE", jobId)
            .query(Integer.class)
            .list();
  }

  public static void contact(Transaction tx, long jobId, long nowMs) {
    tx.sql("UPDATE rentals SET contact_ms=? WHERE job_id=?", nowMs, jobId).update();
  }

  /** A late report cannot take a rental back to an earlier stage. */
  public static void report(Transaction tx, long jobId, RentalStage stage, String note) {
    tx.sql(
            "UPDATE rentals SET stage=?, note=? WHERE job_id=? AND stage<=? AND stage<?",
            stage.getNumber(),
            note,
            jobId,
            stage.getNumber(),
            RentalStage.RENTAL_STAGE_DONE_VALUE)
        .update();
  }

  public static void setVolumeBytes(Transaction tx, long jobId, long bytes) {
    tx.sql("UPDATE rentals SET volume_bytes=? WHERE job_id=?", bytes, jobId).update();
  }

  public static void setUnanswered(Transaction tx, long jobId, boolean unanswered) {
    tx.sql(
            "UPDATE rentals SET unanswered=? WHERE job_id=? AND unanswered<>?",
            unanswered,
            jobId,
            unanswered)
        .update();
  }

  public static void discard(Transaction tx, long jobId) {
    tx.sql("UPDATE rentals SET discarded=true WHERE job_id=?", jobId).update();
  }

  /** The amounts of the top-ups that have not been paid in yet, in their order. */
  public static List<BigInteger> laterTranches(Transaction tx, long jobId, BigInteger funded) {
    return tx.sql(
            "SELECT amount FROM rental_tranches WHERE job_id=? AND funded>=? ORDER BY funded",
            jobId,
            new BigDecimal(funded))
        .query((row, _) -> row.getBigDecimal(1).toBigIntegerExact())
        .list();
  }

  public static void stop(Transaction tx, long jobId) {
    tx.sql("UPDATE rentals SET stopped=true WHERE job_id=?", jobId).update();
  }

  public static void putVouchers(Transaction tx, long jobId, List<MinuteVoucher> vouchers) {
    tx.batch(
        "INSERT INTO rental_vouchers VALUES (?,?,?)"
            + " ON CONFLICT (job_id, minute) DO UPDATE SET signature=excluded.signature",
        vouchers,
        voucher -> new Object[] {jobId, voucher.minute(), voucher.signature().toArray()});
  }

  public static Optional<Signature> voucher(Transaction tx, long jobId, long minute) {
    return tx.sql(
            "SELECT signature FROM rental_vouchers WHERE job_id=? AND minute=?", jobId, minute)
        .query((row, _) -> Signature.of(row.getBytes(1)))
        .optional();
  }

  public static void putTranches(Transaction tx, long jobId, List<Tranche> tranches) {
    tx.batch(
        "INSERT INTO rental_tranches VALUES (?,?,?,?,?,?) ON CONFLICT (job_id, funded) DO UPDATE"
            + " SET amount=excluded.amount, valid_after_s=excluded.valid_after_s,"
            + " valid_before_s=excluded.valid_before_s, signature=excluded.signature",
        tranches,
        tranche ->
            new Object[] {
              jobId,
              new BigDecimal(tranche.funded()),
              new BigDecimal(tranche.amount()),
              tranche.validAfterS(),
              tranche.validBeforeS(),
              tranche.signature().toArray()
            });
  }

  public static long trancheCount(Transaction tx, long jobId) {
    return tx.sql("SELECT count(*) FROM rental_tranches WHERE job_id=?", jobId)
        .query(Long.class)
        .single();
  }

  /** The tranche that follows this escrow, if it is valid now. */
  public static Optional<Tranche> dueTranche(
      Transaction tx, long jobId, BigInteger funded, long nowS) {
    return tx.sql(
            "SELECT amount, valid_after_s, valid_before_s, signature FROM rental_tranches"
                + " WHERE job_id=? AND funded=? AND valid_after_s < ?",
            jobId,
            new BigDecimal(funded),
            nowS)
        .query((row, _) ->
            new Tranche(
                funded,
                row.getBigDecimal(1).toBigIntegerExact(),
                row.getLong(2),
                row.getLong(3),
                Signature.of(row.getBytes(4))))
        .optional();
  }
}
