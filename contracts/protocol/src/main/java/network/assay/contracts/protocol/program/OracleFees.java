package network.assay.contracts.protocol.program;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.ByteReader;
import network.assay.contracts.protocol.Bytes;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.Hex;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.StructType;
import network.assay.contracts.protocol.TypedStruct;
import network.assay.contracts.protocol.payment.PaymentAuthorization;

/**
 * A wallet's EIP-3009 transfers to the operators of the committee, in the order of its keys. The
 * provider sends them before it starts.
 *
 * @param payer the consumer, or the wallet that prepared a contract's order
 * @param validBefore chain time; it must lie after the order's deadline
 */
public record OracleFees(Address payer, long validBefore, List<Signature> signatures) {
  /**
   * How long before {@code validBefore} the transfers become valid, which bounds the search for
   * them.
   */
  public static final long VALID_S = 3_600;

  private static final StructType TRANSFER =
      StructType.of(PaymentAuthorization.TYPE.signature().replace("Receive", "Transfer"));

  /** One oracle's fee, signed in the token's domain. */
  public record Transfer(
      Address from, Address to, BigInteger value, long validBefore, Bytes32 nonce)
      implements TypedStruct {
    @Override
    public StructType type() {
      return TRANSFER;
    }

    @Override
    public Object[] values() {
      return new Object[] {
        from,
        to,
        value,
        BigInteger.valueOf(Math.max(0, validBefore - VALID_S)),
        BigInteger.valueOf(validBefore),
        nonce
      };
    }
  }

  public static OracleFees parse(String text) {
    ByteReader in =
        new ByteReader(Hex.decode(text, Address.SIZE + 5 + Committee.SIZE_MAX * Signature.SIZE));
    Address payer = Address.of(in.raw(Address.SIZE));
    long validBefore = in.u40();
    List<Signature> signatures = new ArrayList<>();
    while (in.remaining() > 0) {
      signatures.add(Signature.of(in.raw(Signature.SIZE)));
    }
    return new OracleFees(payer, validBefore, signatures);
  }

  public String toText() {
    Bytes out = Bytes.start().raw(payer).u40(validBefore);
    signatures.forEach(signature -> out.raw(signature.toArray()));
    return Hex.encode(out.toArray());
  }

  /** Binds a fee to one consumer, one piece of work and one oracle. */
  public Bytes32 nonce(Address consumer, ProgramJob job, Bytes32 inputRoot, Address oracle) {
    return Keccak.hash(
        "assay/program/fee/v1".getBytes(UTF_8),
        Bytes.start()
            .raw(consumer)
            .raw(job.program())
            .u32(job.first())
            .u32(job.count())
            .raw(inputRoot)
            .u40(validBefore)
            .raw(oracle)
            .toArray());
  }
}
