package network.assay.coordinator.app.store;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Optional;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.payment.Voucher;

/** Passes a container's run time to its consumer, and the consumer's vouchers to its device. */
public final class JobVouchers {
  private JobVouchers() {}

  public record SignedVoucher(Voucher voucher, Signature signature) {}

  public static void putRunTime(Transaction tx, long jobId, long runS) {
    tx.sql(
            "INSERT INTO job_vouchers(job_id, run_s) VALUES (?,?)"
                + " ON CONFLICT (job_id) DO UPDATE SET run_s=excluded.run_s",
            jobId,
            runS)
        .update();
  }

  public static long runS(Transaction tx, long jobId) {
    return tx.sql("SELECT run_s FROM job_vouchers WHERE job_id=?", jobId)
        .query((row, _) -> row.getLong(1))
        .optional()
        .orElse(0L);
  }

  /** Stores a voucher unless the job has a higher one. */
  public static void put(Transaction tx, Voucher voucher, Signature signature) {
    tx.sql(
            "INSERT INTO job_vouchers(job_id, cumulative, words, signature) VALUES (?,?,?,?)"
                + " ON CONFLICT (job_id) DO UPDATE SET cumulative=excluded.cumulative,"
                + " words=excluded.words, signature=excluded.signature"
                + " WHERE job_vouchers.cumulative<excluded.cumulative",
            voucher.jobId(),
            new BigDecimal(voucher.cumulative()),
            voucher.words(),
            signature.toArray())
        .update();
  }

  public static Optional<SignedVoucher> highest(Transaction tx, long jobId) {
    return tx.sql(
            "SELECT words, signature FROM job_vouchers WHERE job_id=? AND words IS NOT NULL", jobId)
        .query((row, _) ->
            new SignedVoucher(Voucher.fromWords(row.getBytes(1)), Signature.of(row.getBytes(2))))
        .optional();
  }

  /** The amount of the highest voucher, or 0. */
  public static BigInteger amount(Transaction tx, long jobId) {
    return highest(tx, jobId).map(signed -> signed.voucher().cumulative()).orElse(BigInteger.ZERO);
  }
}
