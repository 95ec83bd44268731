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
 * Port: re-runs registered models. The implementation on ONNX Runtime is in {@code oracle/replay};
 * tests bring their own.
 *
 * <p>Safety depends on: the model that answers to a hash consists of exactly the bytes with that
 * hash. Liveness depends on: a run ends.
 */
public interface ModelRunner {

  /** The registered model of that hash, or nothing where this oracle has none such. */
  Optional<Model> model(Bytes32 modelHash);

  /** The registered model of that hash that answers, or nothing where this oracle has none such. */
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

    /** False if this node's own fault kept it from storing a file of the job. */
    boolean keptFilesOf(long jobId);

    /** The files that are not in the input have come with the job's openings. */
    Finding check(long jobId, UnitTask task, FilePackage.Input input);
  }

  /** A model that answers conversations, ready to run. Safe for use from many threads. */
  interface Talker {

    /** As {@link Model#precision}. */
    String precision();

    /**
     * Reads an answer in one run, each token after all before it.
     *
     * @throws ProtocolException if it has a token that this model cannot say
     * @throws IllegalStateException if the machine cannot
     */
    Reread read(Conversation asked, ChatAnswer answer);
  }

  /**
   * What reading an answer gave.
   *
   * @param promptTokens before the answer
   * @param text that its tokens stand for
   * @param choices one for each of its tokens, and one more for the end where the model ended it
   */
  record Reread(long promptTokens, String text, List<Choice> choices) {}

  /**
   * Where a token was said.
   *
   * @param said its logit
   * @param largest logit of any token there
   * @param length of all logits there, L2
   */
  record Choice(double said, double largest, double length) {

    /** From the logits there, one for each token that the model knows. */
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

  /** A model, ready to run. Safe for use from many threads. */
  interface Model {

    /** Precision profile that is part of the model's hash, such as {@code fp32}. */
    String precision();

    /** Width of rows and embeddings. */
    int dimensions();

    /** How many rows {@link #run} would give: at least one. Cheap. */
    int tokens(String passage);

    /**
     * Runs one passage alone.
     *
     * @throws IllegalStateException if the machine cannot: the finding is then inconclusive, never
     *     against the provider
     */
    Rerun run(String passage);
  }

  /**
   * What a run gave. Arrays are shared; treat them as read-only.
   *
   * @param rows [tokens][dimensions], finite: {@link MixedRows} of the last hidden rows
   * @param embedding [dimensions], finite
   */
  @SuppressWarnings("ArrayRecordComponent") // compared number by number, never with equals
  record Rerun(float[][] rows, float[] embedding) {}
}
