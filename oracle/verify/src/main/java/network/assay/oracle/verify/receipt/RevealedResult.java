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
 * What a sealed result is, once its one-time key is revealed. No oracle can see that before: it
 * judges the roots and the work, and takes the ciphertext for what the device says of it. So a
 * consumer who got garbage shows his key, and everybody can open the result and compare it with
 * what the device committed to.
 *
 * <p>An honest device is safe from any key and any order: what it sealed to the Order's key opens
 * with the secret of exactly that key, to what it committed to.
 *
 * @param why with got and want
 */
public record RevealedResult(Says says, String why) {

  /** What came of it. */
  public enum Says {
    /** It is what the device committed to: the complaint is groundless. */
    RESULT_IS_FINE,
    /** The device committed to a ciphertext that is not sealed to the Order's key for this job. */
    DOES_NOT_OPEN,
    /** It opens to something else than the device committed to. */
    WRONG_PLAINTEXT,
    /** The secret is of another key, and proves nothing against the device. */
    KEY_IS_NOT_THE_ORDERS,
    /** These bytes are not the ones committed to: nothing can be said before those are here. */
    OTHER_CIPHERTEXT;

    /** Whether the device's own signature stands behind what is wrong. */
    public boolean isFraud() {
      return this == DOES_NOT_OPEN || this == WRONG_PLAINTEXT;
    }
  }

  /**
   * Opens the result that a receipt is about.
   *
   * @param receipt verified, so that order, specification and commitment belong together
   * @param ciphertext hostile
   * @param secret hostile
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

  /** The same of the order, its specification, and the device's commitment for it. */
  public static RevealedResult of(
      Order order, JobSpec spec, WorkCommit commit, byte[] ciphertext, Bytes32 secret) {
    Bytes32 key = ResultSealing.publicKey(secret);
    if (!key.equals(order.resultKey())) {
      return differs(Says.KEY_IS_NOT_THE_ORDERS, "the secret's public key", key, order.resultKey());
    }
    if (ciphertext.length != commit.ciphertextBytes()) {
      return differs(
          Says.OTHER_CIPHERTEXT,
          "the sealed result's length",
          ciphertext.length,
          commit.ciphertextBytes());
    }
    Bytes32 sealed = ContentRoot.of(ciphertext);
    if (!sealed.equals(commit.ciphertextRoot())) {
      return differs(
          Says.OTHER_CIPHERTEXT, "the sealed result's root", sealed, commit.ciphertextRoot());
    }
    byte[] plaintext;
    try {
      plaintext = ResultSealing.open(secret, commit.jobId(), order.specHash(), ciphertext);
    } catch (ProtocolException refused) {
      return new RevealedResult(
          Says.DOES_NOT_OPEN, "the result does not open: " + refused.getMessage());
    }
    return compared(spec, commit, plaintext);
  }

  private static RevealedResult compared(JobSpec spec, WorkCommit commit, byte[] plaintext) {
    try {
      Bytes32 got = root(spec, plaintext);
      if (!got.equals(commit.plaintextRoot())) {
        return differs(
            Says.WRONG_PLAINTEXT, "the opened result's root", got, commit.plaintextRoot());
      }
      if (spec.kind() == Workload.CONTAINER) {
        // Replicas are compared by their evidence alone: the files must be those that it names.
        Bytes32 evidence =
            FilePackage.readResult(plaintext, spec.resultBytesMax()).evidence().workRoot();
        if (!evidence.equals(commit.workRoot())) {
          return differs(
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

  private static RevealedResult differs(Says says, String what, Object got, Object want) {
    return new RevealedResult(says, what + " is " + got + ", expected " + want);
  }

  /** The plaintextRoot that belongs to an opened result; refuses by name what can be none. */
  private static Bytes32 root(JobSpec spec, byte[] plaintext) {
    return switch (spec.kind()) {
      case EMBEDDINGS -> embeddings(EmbeddingLeaves.readPlaintext(plaintext));
      case CONTAINER -> ContentRoot.of(plaintext);
      case MATRIX -> MatrixResult.parse(plaintext, spec.inputBytes()).workRoot();
      case TRAINING, CHAT -> Merkle.leaf(plaintext);
    };
  }

  private static Bytes32 embeddings(float[][] all) {
    List<Bytes32> leaves = new ArrayList<>();
    for (int unit = 0; unit < all.length; unit++) {
      leaves.add(Merkle.leaf(EmbeddingLeaves.result(unit, all[unit])));
    }
    return Merkle.root(leaves);
  }
}
