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

  /** Returns the listed container program with this id, or empty if this oracle does not run it. */
  default Optional<Program> program(Bytes32 id) {
    return Optional.empty();
  }

  /** Re-runs parts (units) of a container program's jobs, such as single frames. Thread-safe. */
  interface Program {
    ProgramManifest manifest();

    /** Returns false if a local failure kept this oracle from storing one of the job's files. */
    boolean keptFilesOf(long jobId);

    /**
     * Re-runs one unit of the job and checks the provider's output. The unit's files come from
     * {@code input} or from the files that the device uploaded separately for this job.
     */
    Finding check(long jobId, UnitTask task, FilePackage.Input input);
  }

  /** A loaded chat model. Thread-safe. */
  interface Talker {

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

    /** Returns the model's number format, such as {@code fp32}. The model's hash covers it. */
    String precision();

    /** Returns the length of the model's embeddings and of its hidden states. */
    int dimensions();

    /** Returns the passage's token count, at least one, without running the model. */
    int tokens(String passage);

    /**
     * Runs the model on one passage of text, without batching.
     *
     * @throws IllegalStateException if the run fails on this machine, which is not the provider's
     *     fault
     */
    Rerun run(String passage);
  }

  /**
   * The output of a run. All values are finite. The arrays are shared and must not be modified.
   *
   * @param rows the last hidden states after {@link MixedRows}, indexed as [token][dimension]
   */
  @SuppressWarnings("ArrayRecordComponent") // this record is never compared with equals
  record Rerun(float[][] rows, float[] embedding) {}
}
