package network.assay.oracle.replay;

import ai.onnxruntime.OrtException;
import java.util.concurrent.locks.ReentrantReadWriteLock;

/**
 * A handle on a registered embedding model. Bit-identical over runs, threads and handles on one
 * machine; across machines it may differ by about 1e-6 in relative L2, which is what the fp32 band
 * allows for.
 *
 * <p>One passage is one session run, without padding or batching: another passage in a batch
 * changes the shapes and with them, on some machines, the last bits. Safe for use from many
 * threads; each run keeps its own thread busy.
 */
public final class EmbeddingModel implements AutoCloseable {

  /**
   * [CLS] and [SEP] included; the model was trained on sentences and short paragraphs of this
   * length.
   */
  public static final int TOKENS_MAX = 256;

  /** Width of a last hidden row and of an embedding. */
  public static final int DIMENSIONS = 384;

  private final ModelId model;
  private final SharedModels.Shared shared;
  private final ReentrantReadWriteLock openLock = new ReentrantReadWriteLock();
  private boolean closed;

  private EmbeddingModel(ModelId model, SharedModels.Shared shared) {
    this.model = model;
    this.shared = shared;
  }

  /**
   * Loads the model, about a second, or joins it where this process has it already.
   *
   * @throws IllegalStateException if its files are missing, hash to something else, or do not run
   */
  public static EmbeddingModel load(ModelId model) {
    return new EmbeddingModel(model, SharedModels.acquire(model));
  }

  /** Which model this is. */
  public ModelId model() {
    return model;
  }

  /**
   * The token ids that {@link #run} would feed in: 2..{@link #TOKENS_MAX}. Cheap; runs no network.
   */
  public int[] tokens(String passage) {
    return shared.tokenizer.encode(passage, TOKENS_MAX);
  }

  /**
   * Runs one passage.
   *
   * @throws IllegalArgumentException if the passage is longer than {@link
   *     WordPieceTokenizer#TEXT_CHARS_MAX}
   * @throws IllegalStateException if this handle is closed or the runtime fails
   */
  public Activations run(String passage) {
    openLock.readLock().lock();
    try {
      if (closed) {
        throw new IllegalStateException(
            "expected an open model, got " + model.name() + " after close");
      }
      int[] tokens = tokens(passage);
      return Activations.of(tokens, lastHidden(tokens));
    } catch (OrtException e) {
      throw new IllegalStateException(
          "ONNX Runtime cannot run " + model.name() + ": " + e.getMessage(), e);
    } finally {
      openLock.readLock().unlock();
    }
  }

  /** For tests that feed in other tokens than a text has. */
  float[][] lastHidden(int[] tokens) throws OrtException {
    return shared.network.lastHidden(tokens);
  }

  /** Gives this handle back, after runs under way; a second call does nothing. */
  @Override
  public void close() {
    openLock.writeLock().lock();
    try {
      if (!closed) {
        closed = true;
        SharedModels.release(model, shared);
      }
    } finally {
      openLock.writeLock().unlock();
    }
  }
}
