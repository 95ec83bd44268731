package network.assay.contracts.protocol.inference;

import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.StructType;
import network.assay.contracts.protocol.TypedStruct;

/**
 * An oracle's vote that a response failed. The market applies it with 2f+1 signatures. The market
 * of release 0.2.0 knows only the first three kinds.
 *
 * @param promptTag short hash of the prompt; zero where the opening was withheld
 */
public record AuditFailure(Bytes32 window, Bytes32 request, int kind, long promptTag)
    implements TypedStruct {
  public static final StructType TYPE =
      StructType.of("AuditFailure(bytes32 window,bytes32 request,uint8 kind,uint32 promptTag)");

  /** A randomly sampled response failed or was withheld. */
  public static final int SAMPLED = 1;

  /** A response failed an audit that the consumer requested, or was withheld from it. */
  public static final int REQUESTED = 2;

  /** The signed token counts contradict the signed transcript. */
  public static final int CONTRADICTION = 3;

  /** A refund without a penalty: the response cannot be judged, or is only less precise. */
  public static final int UNJUDGED = 4;

  /** A complaint showed that the response fails the exact checks. */
  public static final int INVALID = 5;

  /** A small penalty that was drawn to cost the minimum; see {@link AuditSampling#roundsUp}. */
  public static final int ROUNDED_UP = 6;

  public AuditFailure {
    var _ = TYPE.encode(window, request, kind, promptTag);
  }

  /** Parses the canonical encoding. Rejects a wrong length and values out of range. */
  public static AuditFailure fromWords(byte[] words) {
    Object[] v = TYPE.decode(words);
    return new AuditFailure((Bytes32) v[0], (Bytes32) v[1], (int) v[2], (long) v[3]);
  }

  @Override
  public StructType type() {
    return TYPE;
  }

  @Override
  public Object[] values() {
    return new Object[] {window, request, kind, promptTag};
  }

  /** Why a response with this kind of failure was refunded, such as "it failed a random audit". */
  public static String reason(int kind) {
    return switch (kind) {
      case SAMPLED -> "it failed a random audit, or was withheld from it";
      case REQUESTED -> "it failed the audit that its consumer paid for, or was withheld from it";
      case CONTRADICTION -> "its token counts contradict its transcript";
      case UNJUDGED ->
          "it was less precise than its tier promises, or its audit had no clear result, so there is no penalty";
      case INVALID -> "a complaint showed that it is invalid";
      case ROUNDED_UP -> "it failed an audit, and was drawn for the minimum penalty";
      default -> "a failure of kind " + kind;
    };
  }
}
