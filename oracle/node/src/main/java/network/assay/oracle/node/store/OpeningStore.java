package network.assay.oracle.node.store;

import static network.assay.oracle.node.store.Jdbc.sql;

import java.sql.Connection;
import java.util.List;
import java.util.Optional;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;

/** The content of the inference responses that this oracle audits, with its verdicts. */
public final class OpeningStore {
  private OpeningStore() {}

  /**
   * The outcome of a re-run.
   *
   * @param outcome as in an AuditResult, or 0 before the re-run
   * @param contradiction whether the signed counts differ from the signed transcript
   * @param lessPrecise whether a failed answer would have passed at the tier {@code reduced}
   */
  public record Verdict(
      int outcome, boolean contradiction, long promptTag, boolean lessPrecise, Ratio ratio) {
    public static final Verdict PENDING = new Verdict(0, false, 0);

    public Verdict(int outcome, boolean contradiction, long promptTag) {
      this(outcome, contradiction, promptTag, false, Ratio.NONE);
    }

    public Verdict with(Ratio measured) {
      return new Verdict(outcome, contradiction, promptTag, lessPrecise, measured);
    }
  }

  /** What a reference server measured, as in an AuditRatio. */
  public record Ratio(long thousandths, long tokens) {
    public static final Ratio NONE = new Ratio(0, 0);

    public boolean isMeasured() {
      return tokens > 0;
    }
  }

  /**
   * A stored opening without its content.
   *
   * @param leaf identifies the response
   * @param window zero where a complaint brought the opening
   * @param complaint whether the response is known to fail the exact checks
   */
  public record Held(
      Bytes32 leaf,
      Bytes32 request,
      Bytes32 window,
      Address provider,
      boolean complaint,
      long chargeableUntilS,
      long bytes,
      Verdict verdict) {
    public Held with(Verdict reached) {
      return new Held(leaf, request, window, provider, complaint, chargeableUntilS, bytes, reached);
    }

    public Held asComplaint() {
      return new Held(leaf, request, window, provider, true, chargeableUntilS, bytes, verdict);
    }
  }

  public static void insert(Connection tx, Held held, byte[] message) {
    sql(
            tx,
            "INSERT INTO inference_opening VALUES(?,?,?,?,?,?,0,0,0,?,0,0,0)",
            held.leaf(),
            held.request(),
            held.window(),
            held.provider(),
            held.complaint(),
            held.chargeableUntilS(),
            message)
        .update();
  }

  public static void update(Connection tx, Held held) {
    sql(
            tx,
            "UPDATE inference_opening SET complaint=?, outcome=?, contradiction=?, prompt_tag=?,"
                + " less_precise=?, ratio_thousandths=?, ratio_tokens=? WHERE leaf=?",
            held.complaint(),
            held.verdict().outcome(),
            held.verdict().contradiction(),
            held.verdict().promptTag(),
            held.verdict().lessPrecise(),
            held.verdict().ratio().thousandths(),
            held.verdict().ratio().tokens(),
            held.leaf())
        .update();
  }

  public static List<Held> all(Connection tx) {
    return sql(
            tx,
            "SELECT leaf, request, window_id, provider, complaint, chargeable_until_s, length(message),"
                + " outcome, contradiction, prompt_tag, less_precise, ratio_thousandths, ratio_tokens"
                + " FROM inference_opening")
        .query((row, _) ->
            new Held(
                Bytes32.of(row.getBytes(1)),
                Bytes32.of(row.getBytes(2)),
                Bytes32.of(row.getBytes(3)),
                Address.of(row.getBytes(4)),
                row.getInt(5) != 0,
                row.getLong(6),
                row.getLong(7),
                new Verdict(
                    row.getInt(8),
                    row.getInt(9) != 0,
                    row.getLong(10),
                    row.getInt(11) != 0,
                    new Ratio(row.getLong(12), row.getLong(13)))))
        .list();
  }

  /** The encoded ResponseOpening. */
  public static Optional<byte[]> message(Connection tx, Bytes32 leaf) {
    return sql(tx, "SELECT message FROM inference_opening WHERE leaf=?", leaf)
        .query((row, _) -> row.getBytes(1))
        .optional();
  }

  public static void delete(Connection tx, Bytes32 leaf) {
    sql(tx, "DELETE FROM inference_opening WHERE leaf=?", leaf).update();
  }
}
