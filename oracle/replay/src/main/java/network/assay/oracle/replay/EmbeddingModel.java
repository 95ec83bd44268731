package network.assay.oracle.replay;

import ai.onnxruntime.OrtException;
import java.util.concurrent.locks.ReentrantReadWriteLock;

/**
 * A handle on a registered embedding model. Results are bit-identical across runs, threads and
 * handles on one machine. Across machines they may differ by about 1e-6 in relative L2 distance,
 * which is within the tolerance for fp32.
 *
 * <p>Each passage runs alone, without padding, because batching changes the tensor shapes and, on
 * some machines, the last bits. This class is thread-safe, and runs on the calling thread.
 */
public final class EmbeddingModel implements AutoCloseable {

  /** The limit on tokens, including [CLS] and [SEP]. The model was trained on texts this short. */
  public static final int TOKENS_MAX = 256;

  /** The width of an embedding, and of a row of the last hidden layer. */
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
   * Loads the model, which takes about a second, or shares a copy that is already loaded.
   *
   * @throws IllegalStateException if its files are missing, have the wrong hash, or fail to load
   */
  public static EmbeddingModel load(ModelId model) {
    return new EmbeddingModel(model, SharedModels.acquire(model));
  }

  public ModelId model() {
    return model;
  }

  /**
   * Returns the 2 to {@link #TOKENS_MAX} token ids that {@link #run} would use. It is cheap,
   * because it does not run the network.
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

  /** Returns the last hidden layer for these token ids. Package-private for tests. */
  float[][] lastHidden(int[] tokens) throws OrtException {
    return shared.network.lastHidden(tokens);
  }

  /** Waits for runs in progress and releases this handle. A second call does nothing. */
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
