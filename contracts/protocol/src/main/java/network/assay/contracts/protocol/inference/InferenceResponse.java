package network.assay.contracts.protocol.inference;

import java.math.BigInteger;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Merkle;
import network.assay.contracts.protocol.StructType;
import network.assay.contracts.protocol.TypedStruct;

/**
 * What a device answered and what it charges. Signed by the device, at most once per request: two
 * different signed responses to one request slash the provider's bond.
 *
 * @param outputHash see {@link Payload#commit}
 * @param transcriptHash see {@link Payload#commit}
 * @param amount the price of the tokens
 * @param auditFee charged in addition, for the oracles; see {@link InferenceRequest#auditFee}
 */
public record InferenceResponse(
    Bytes32 request,
    Bytes32 session,
    Bytes32 outputHash,
    Bytes32 transcriptHash,
    long inputTokens,
    long outputTokens,
    BigInteger amount,
    BigInteger auditFee)
    implements TypedStruct {
  public static final StructType TYPE =
      StructType.of(
          "InferenceResponse(bytes32 request,bytes32 session,bytes32 outputHash,"
              + "bytes32 transcriptHash,uint32 inputTokens,uint32 outputTokens,uint96 amount,"
              + "uint96 auditFee)");

  public InferenceResponse {
    var _ =
        TYPE.encode(
            request,
            session,
            outputHash,
            transcriptHash,
            inputTokens,
            outputTokens,
            amount,
            auditFee);
  }

  /** Parses the canonical encoding. Rejects a wrong length and values out of range. */
  public static InferenceResponse fromWords(byte[] words) {
    Object[] v = TYPE.decode(words);
    return new InferenceResponse(
        (Bytes32) v[0],
        (Bytes32) v[1],
        (Bytes32) v[2],
        (Bytes32) v[3],
        (long) v[4],
        (long) v[5],
        (BigInteger) v[6],
        (BigInteger) v[7]);
  }

  /**
   * The price without a discount. An audit fee is a multiple of it, because oracles may have to
   * read the whole prompt.
   */
  public BigInteger fullPrice(TokenPrices prices) {
    return prices.amount(inputTokens, outputTokens);
  }

  /** What the session is charged. */
  public BigInteger total() {
    return amount.add(auditFee);
  }

  /** This response's leaf in {@link InferenceWindow#root}. */
  public Bytes32 leaf() {
    return Merkle.leaf(words());
  }

  @Override
  public StructType type() {
    return TYPE;
  }

  @Override
  public Object[] values() {
    return new Object[] {
      request, session, outputHash, transcriptHash, inputTokens, outputTokens, amount, auditFee
    };
  }
}
