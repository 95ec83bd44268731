package network.assay.contracts.protocol;

import java.util.Optional;

/**
 * The consumer's signed approval of a result, which releases the payment for a job of grade
 * ACCEPTED. {@code resultHash} identifies the result that the consumer decrypted and checked.
 */
public record Acceptance(long jobId, Bytes32 resultHash) implements TypedStruct {
  public static final StructType TYPE =
      StructType.of("Acceptance(uint64 jobId,bytes32 resultHash)");

  public Acceptance {
    var _ = TYPE.encode(jobId, resultHash);
  }

  /**
   * Creates the message that the consumer must sign for a result to be paid. For a metered job, the
   * message also covers the container's evidence, which includes the billed run time: {@code
   * resultHash = H(result hash ‖ workRoot)}.
   *
   * @param resultHash the result hash of the verdict
   */
  public static Acceptance of(long jobId, Bytes32 resultHash, Bytes32 workRoot) {
    return new Acceptance(
        jobId,
        JobIds.isMetered(jobId)
            ? Keccak.hash(resultHash.toArray(), workRoot.toArray())
            : resultHash);
  }

  /** Creates the message that the consumer must sign for this work to be paid. */
  public static Acceptance of(WorkCommit commit) {
    return of(
        commit.jobId(),
        PackedVerdict.resultHash(commit.ciphertextRoot(), commit.plaintextRoot()),
        commit.workRoot());
  }

  /** Decodes the struct from its ABI words, and rejects a wrong length or out-of-range values. */
  public static Acceptance fromWords(byte[] words) {
    Object[] v = TYPE.decode(words);
    return new Acceptance((long) v[0], (Bytes32) v[1]);
  }

  /** An acceptance with its signature, as it is sent over the network. */
  public record Signed(Acceptance message, Signature signature) {
    public static final int SIZE = TYPE.wordsLength() + Signature.SIZE;

    public byte[] toBytes() {
      return Bytes.start().raw(message.words()).raw(signature.toArray()).toArray();
    }

    /** Decodes a signed acceptance, and rejects a wrong length with WRONG_LENGTH. */
    public static Signed of(byte[] bytes) {
      if (bytes.length != SIZE) {
        throw new ProtocolException("WRONG_LENGTH", SIZE + " bytes", bytes.length);
      }
      ByteReader in = new ByteReader(bytes);
      return new Signed(
          fromWords(in.raw(TYPE.wordsLength())), Signature.of(in.raw(Signature.SIZE)));
    }

    /** Whether {@code consumer} signed this acceptance in the market's EIP-712 domain. */
    public boolean isBy(Address consumer, Eip712Domain market) {
      return Secp256k1.recover(message.digest(market), signature).equals(Optional.of(consumer));
    }

    /** Whether these untrusted bytes encode {@code want}, signed by {@code consumer}. */
    public static boolean isFor(
        Acceptance want, byte[] bytes, Address consumer, Eip712Domain market) {
      try {
        Signed got = of(bytes);
        return got.message().equals(want) && got.isBy(consumer, market);
      } catch (ProtocolException notOne) {
        return false;
      }
    }
  }

  @Override
  public StructType type() {
    return TYPE;
  }

  @Override
  public Object[] values() {
    return new Object[] {jobId, resultHash};
  }
}
