package network.assay.oracle.verify.receipt;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ContentRoot;
import network.assay.contracts.protocol.FilePackage;
import network.assay.contracts.protocol.JobSpec;
import network.assay.contracts.protocol.Merkle;
import network.assay.contracts.protocol.Order;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.Receipt;
import network.assay.contracts.protocol.ResultSealing;
import network.assay.contracts.protocol.WorkCommit;
import network.assay.contracts.protocol.Workload;
import network.assay.contracts.protocol.matrix.MatrixResult;
import network.assay.contracts.protocol.work.EmbeddingLeaves;

/**
 * The outcome of checking a sealed result after its one-time key is revealed. Until then, oracles
 * verify only the roots and the work, and cannot check the ciphertext's content. A consumer that
 * received an invalid result reveals its secret key. Anyone can then decrypt the result and compare
 * it with the device's commitment.
 *
 * <p>No choice of key or order can incriminate an honest device. Only the secret of the Order's key
 * is accepted, and it decrypts an honest device's result to the committed plaintext.
 *
 * @param why the explanation, with the actual and expected values
 */
public record RevealedResult(Says says, String why) {

  /** The possible outcomes. */
  public enum Says {
    /** The result matches the device's commitment, so the complaint is unfounded. */
    RESULT_IS_FINE,
    /**
     * The ciphertext that the device committed to is not encrypted to the Order's key for this job.
     */
    DOES_NOT_OPEN,
    /** The decrypted result is malformed or differs from the device's commitment. */
    WRONG_PLAINTEXT,
    /** The secret does not belong to the Order's key and proves nothing against the device. */
    KEY_IS_NOT_THE_ORDERS,
    /** The supplied ciphertext differs from the device's commitment, so no decision is possible. */
    OTHER_CIPHERTEXT;

    /** Whether the outcome proves that the device signed a commitment to an invalid result. */
    public boolean isFraud() {
      return this == DOES_NOT_OPEN || this == WRONG_PLAINTEXT;
    }
  }

  /**
   * Decrypts and checks the result of a receipt's job.
   *
   * @param receipt a verified receipt, so that its order, specification and commitment belong
   *     together
   * @param ciphertext the sealed result; untrusted
   * @param secret the revealed secret key; untrusted
   */
  public static RevealedResult of(Receipt receipt, byte[] ciphertext, Bytes32 secret) {
    Receipt.Authenticated part = receipt.authenticated();
    return of(
        Order.fromWords(Order.TYPE.wordsFromText(part.order())),
        JobSpec.parse(part.spec().getBytes(StandardCharsets.UTF_8)),
        WorkCommit.fromWords(WorkCommit.TYPE.wordsFromText(part.workCommit().message())),
        ciphertext,
        secret);
  }

  /** Decrypts and checks a result, given the order, its specification and the commitment. */
  public static RevealedResult of(
      Order order, JobSpec spec, WorkCommit commit, byte[] ciphertext, Bytes32 secret) {
    Bytes32 key = ResultSealing.publicKey(secret);
    if (!key.equals(order.resultKey())) {
      return mismatch(
          Says.KEY_IS_NOT_THE_ORDERS, "the secret's public key", key, order.resultKey());
    }
    if (ciphertext.length != commit.ciphertextBytes()) {
      return mismatch(
          Says.OTHER_CIPHERTEXT,
          "the sealed result's length",
          ciphertext.length,
          commit.ciphertextBytes());
    }
    Bytes32 sealedRoot = ContentRoot.of(ciphertext);
    if (!sealedRoot.equals(commit.ciphertextRoot())) {
      return mismatch(
          Says.OTHER_CIPHERTEXT, "the sealed result's root", sealedRoot, commit.ciphertextRoot());
    }
    byte[] plaintext;
    try {
      plaintext = ResultSealing.open(secret, commit.jobId(), order.specHash(), ciphertext);
    } catch (ProtocolException refused) {
      return new RevealedResult(
          Says.DOES_NOT_OPEN, "the result does not open: " + refused.getMessage());
    }
    return checkPlaintext(spec, commit, plaintext);
  }

  private static RevealedResult checkPlaintext(JobSpec spec, WorkCommit commit, byte[] plaintext) {
    try {
      Bytes32 got = plaintextRoot(spec, plaintext);
      if (!got.equals(commit.plaintextRoot())) {
        return mismatch(
            Says.WRONG_PLAINTEXT, "the opened result's root", got, commit.plaintextRoot());
      }
      if (spec.kind() == Workload.CONTAINER) {
        // Replicas are compared only by their evidence, so the files must match that evidence.
        Bytes32 evidence =
            FilePackage.readResult(plaintext, spec.resultBytesMax()).evidence().workRoot();
        if (!evidence.equals(commit.workRoot())) {
          return mismatch(
              Says.WRONG_PLAINTEXT, "the root of its evidence", evidence, commit.workRoot());
        }
      }
    } catch (ProtocolException refused) {
      return new RevealedResult(
          Says.WRONG_PLAINTEXT,
          "the opened bytes are no result of such a job: " + refused.getMessage());
    }
    return new RevealedResult(
        Says.RESULT_IS_FINE, "the result opens to what the device committed to");
  }

  private static RevealedResult mismatch(Says says, String what, Object got, Object want) {
    return new RevealedResult(says, what + " is " + got + ", expected " + want);
  }

  /** Computes a decrypted result's plaintextRoot. Throws ProtocolException if it is malformed. */
  private static Bytes32 plaintextRoot(JobSpec spec, byte[] plaintext) {
    return switch (spec.kind()) {
      case EMBEDDINGS -> embeddingsRoot(EmbeddingLeaves.readPlaintext(plaintext));
      case CONTAINER -> ContentRoot.of(plaintext);
      case MATRIX -> MatrixResult.parse(plaintext, spec.inputBytes()).workRoot();
      case TRAINING, CHAT -> Merkle.leaf(plaintext);
    };
  }

  private static Bytes32 embeddingsRoot(float[][] all) {
    List<Bytes32> leaves = new ArrayList<>();
    for (int unit = 0; unit < all.length; unit++) {
      leaves.add(Merkle.leaf(EmbeddingLeaves.result(unit, all[unit])));
    }
    return Merkle.root(leaves);
  }
}
