package network.assay.oracle.verify.work;

import java.util.List;
import java.util.Optional;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.FilePackage;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.program.ProgramManifest;
import network.assay.contracts.protocol.program.UnitTask;
import network.assay.contracts.protocol.work.ChatAnswer;
import network.assay.contracts.protocol.work.Conversation;
import network.assay.oracle.verify.Finding;

/**
 * Re-runs registered models. The ONNX Runtime implementation is in {@code oracle/replay}.
 *
 * <p>For safety, an implementation must run exactly the model bytes that match the requested hash.
 * For liveness, every run must terminate.
 */
public interface ModelRunner {

  /** Returns the embedding model with this hash, or empty if this oracle does not have it. */
  Optional<Model> model(Bytes32 modelHash);

  /** Returns the chat model with this hash, or empty if this oracle does not have it. */
  default Optional<Talker> talker(Bytes32 modelHash) {
    return Optional.empty();
  }

  /** The program of this id, if this oracle re-runs it. */
  default Optional<Program> program(Bytes32 id) {
    return Optional.empty();
  }

  /** Re-runs the units of one program. Thread-safe. */
  interface Program {
    ProgramManifest manifest();

    /** Returns false if a local failure kept this oracle from storing one of the job's files. */
    boolean keptFilesOf(long jobId);

    /** Checks a unit. Files that are not in the input were received with the job's openings. */
    Finding check(long jobId, UnitTask task, FilePackage.Input input);
  }

  /** A loaded chat model. Thread-safe. */
  interface Talker {

    /** Returns the precision profile; see {@link Model#precision}. */
    String precision();

    /**
     * Evaluates an answer in one pass, with each token conditioned on all earlier ones.
     *
     * @throws ProtocolException if the answer has a token that this model cannot generate
     * @throws IllegalStateException if the run fails on this machine
     */
    Reread read(Conversation asked, ChatAnswer answer);
  }

  /**
   * The result of evaluating an answer.
   *
   * @param promptTokens the number of tokens before the answer
   * @param text the answer's tokens decoded to text
   * @param choices one per answer token, plus one for the end token if the model ended the answer
   */
  record Reread(long promptTokens, String text, List<Choice> choices) {}

  /**
   * A summary of the re-run's logits at one position of an answer.
   *
   * @param said the logit of the provider's token
   * @param largest the largest logit
   * @param length the L2 norm of all logits
   */
  record Choice(double said, double largest, double length) {

    /** Summarises one position's logits, where {@code said} is the provider's token id. */
    public static Choice of(float[] logits, int said) {
      double largest = Double.NEGATIVE_INFINITY;
      double squares = 0;
      for (float logit : logits) {
        largest = Math.max(largest, logit);
        squares += (double) logit * logit;
      }
      return new Choice(logits[said], largest, Math.sqrt(squares));
    }
  }

  /** A loaded embedding model. Thread-safe. */
  interface Model {

    /** Precision profile that is part of the model's hash, such as {@code fp32}. */
    String precision();

    /** Width of rows and embeddings. */
    int dimensions();

    /** Returns the number of rows that {@link #run} would produce, at least one. This is cheap. */
    int tokens(String passage);

    /**
     * Runs one passage without batching.
     *
     * @throws IllegalStateException if the run fails on this machine; the finding is then
     *     inconclusive, never against the provider
     */
    Rerun run(String passage);
  }

  /**
   * The output of a run. The arrays are shared and must not be modified.
   *
   * @param rows [tokens][dimensions], finite: {@link MixedRows} of the last hidden rows
   * @param embedding [dimensions], finite
   */
  @SuppressWarnings("ArrayRecordComponent") // compared number by number, never with equals
  record Rerun(float[][] rows, float[] embedding) {}
}
