package network.assay.contracts.protocol.inference;

import java.math.BigInteger;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.StructType;
import network.assay.contracts.protocol.TypedStruct;

/**
 * A batch of responses for which a device claims payment. Its digest is the window id. See {@link
 * Windows} for how it is built.
 *
 * @param epoch the committee epoch of all its sessions
 * @param amountLargest the price of its most expensive response, which sets the reserve target on
 *     the market of release 0.2.0; its top bit is {@link #isSampledByBlock}
 * @param attestation hash of the {@link Enclave} statement that covers all responses, or zero
 */
public record InferenceWindow(
    Address device,
    Bytes32 model,
    long epoch,
    Bytes32 root,
    long count,
    Bytes32 chargesHash,
    BigInteger auditFees,
    BigInteger amountLargest,
    Bytes32 attestation)
    implements TypedStruct {
  public static final StructType TYPE =
      StructType.of(
          "InferenceWindow(address device,bytes32 model,uint64 epoch,bytes32 root,"
              + "uint32 count,bytes32 chargesHash,uint96 auditFees,uint96 amountLargest,"
              + "bytes32 attestation)");

  /** The most responses in one window. */
  public static final int COUNT_MAX = 4_096;

  /** The most sessions in one window; bounds the gas of its transaction. */
  public static final int SESSIONS_MAX = 128;

  private static final int SAMPLED_BY_BLOCK_BIT = 95;

  public InferenceWindow {
    var _ =
        TYPE.encode(
            device, model, epoch, root, count, chargesHash, auditFees, amountLargest, attestation);
  }

  /** Parses the canonical encoding. Rejects a wrong length and values out of range. */
  public static InferenceWindow fromWords(byte[] words) {
    Object[] v = TYPE.decode(words);
    return new InferenceWindow(
        (Address) v[0],
        (Bytes32) v[1],
        (long) v[2],
        (Bytes32) v[3],
        (long) v[4],
        (Bytes32) v[5],
        (BigInteger) v[6],
        (BigInteger) v[7],
        (Bytes32) v[8]);
  }

  /** Whether the hash of the commit's block enters the sample; see {@link AuditSampling}. */
  public boolean isSampledByBlock() {
    return amountLargest.testBit(SAMPLED_BY_BLOCK_BIT);
  }

  /** The same window, asking for that rule. Oracles of release 0.3.0 refuse to certify it. */
  public InferenceWindow sampledByBlock() {
    BigInteger marked = amountLargest.setBit(SAMPLED_BY_BLOCK_BIT);
    return new InferenceWindow(
        device, model, epoch, root, count, chargesHash, auditFees, marked, attestation);
  }

  @Override
  public StructType type() {
    return TYPE;
  }

  @Override
  public Object[] values() {
    return new Object[] {
      device, model, epoch, root, count, chargesHash, auditFees, amountLargest, attestation
    };
  }
}
