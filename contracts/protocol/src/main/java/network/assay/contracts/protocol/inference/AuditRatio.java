package network.assay.contracts.protocol.inference;

import java.math.BigDecimal;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.StructType;
import network.assay.contracts.protocol.TypedStruct;

/**
 * An oracle's signed measurement of one re-run of a checkpoint. It accompanies the {@link
 * AuditResult}, and decides nothing.
 *
 * @param thousandths the answer's distance from the oracle's 32-bit pass, over that of the oracle's
 *     own BF16 pass. An honest BF16 engine has about 1,000.
 * @param tokens how many of the answer's positions were compared
 */
public record AuditRatio(Bytes32 request, Bytes32 transcriptHash, long thousandths, long tokens)
    implements TypedStruct {
  public static final StructType TYPE =
      StructType.of(
          "AuditRatio(bytes32 request,bytes32 transcriptHash,uint32 thousandths,uint32 tokens)");

  public AuditRatio {
    var _ = TYPE.encode(request, transcriptHash, thousandths, tokens);
  }

  /** Parses the canonical encoding. Rejects a wrong length and values out of range. */
  public static AuditRatio fromWords(byte[] words) {
    Object[] v = TYPE.decode(words);
    return new AuditRatio((Bytes32) v[0], (Bytes32) v[1], (long) v[2], (long) v[3]);
  }

  /** The ratio itself, with three decimals. */
  public BigDecimal value() {
    return BigDecimal.valueOf(thousandths, 3);
  }

  /** Whether it measures this very response. */
  public boolean isAbout(InferenceResponse response) {
    return request.equals(response.request()) && transcriptHash.equals(response.transcriptHash());
  }

  @Override
  public StructType type() {
    return TYPE;
  }

  @Override
  public Object[] values() {
    return new Object[] {request, transcriptHash, thousandths, tokens};
  }
}
