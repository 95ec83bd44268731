package network.assay.contracts.protocol.inference;

import java.math.BigInteger;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.StructType;
import network.assay.contracts.protocol.TypedStruct;

/**
 * Authorises one response. Signed by the session's signer; its digest is the request id.
 *
 * @param payloadHash see {@link Payload#hash}
 * @param amountMax the most that the response may cost, audit fee included
 * @param issuedAt Unix time; a device refuses the request outside {@link #CLOCK_SKEW_MAX_S}
 */
public record InferenceRequest(
    Bytes32 session, Bytes32 payloadHash, BigInteger amountMax, int flags, long issuedAt)
    implements TypedStruct {
  public static final StructType TYPE =
      StructType.of(
          "InferenceRequest(bytes32 session,bytes32 payloadHash,uint96 amountMax,"
              + "uint8 flags,uint40 issuedAt)");

  /** Flag: the response is always audited, and the consumer pays the audit fee. */
  public static final int AUDIT = 1;

  /** Flag: payload and response are encrypted for an enclave. */
  public static final int SEALED = 2;

  public static final long CLOCK_SKEW_MAX_S = 120;

  public InferenceRequest {
    var _ = TYPE.encode(session, payloadHash, amountMax, flags, issuedAt);
  }

  /** Parses the canonical encoding. Rejects a wrong length and values out of range. */
  public static InferenceRequest fromWords(byte[] words) {
    Object[] v = TYPE.decode(words);
    return new InferenceRequest(
        (Bytes32) v[0], (Bytes32) v[1], (BigInteger) v[2], (int) v[3], (long) v[4]);
  }

  public boolean auditRequested() {
    return (flags & AUDIT) != 0;
  }

  /** Whether this build knows the request's rules, and it is not both audited and sealed. */
  public boolean hasValidFlags() {
    return InferenceRules.ofFlags(flags).isPresent() && !(sealed() && auditRequested());
  }

  /**
   * The rules that the flags name.
   *
   * @throws ProtocolException if this build does not know them
   */
  public InferenceRules rules() {
    return InferenceRules.ofFlags(flags)
        .orElseThrow(() ->
            new ProtocolException(
                "UNKNOWN_RULES",
                "a known tier, and rules up to version " + InferenceRules.VERSION,
                "flags " + flags));
  }

  public boolean sealed() {
    return (flags & SEALED) != 0;
  }

  @Override
  public StructType type() {
    return TYPE;
  }

  @Override
  public Object[] values() {
    return new Object[] {session, payloadHash, amountMax, flags, issuedAt};
  }
}
