package network.assay.oracle.replay;

import ai.onnxruntime.OrtException;
import ai.onnxruntime.OrtSession;
import java.util.HashMap;
import java.util.Map;

/**
 * Keeps one reference-counted ONNX session per model and process, which many threads can use at
 * once. A development network runs several oracles and agents in one process, and each would
 * otherwise load its own copy of the weights.
 */
final class SharedModels {

  private static final Map<String, Shared> LOADED = new HashMap<>();

  private SharedModels() {}

  /** A loaded model and its reference count. */
  static final class Shared {
    final OnnxNetwork network;
    final WordPieceTokenizer tokenizer;
    private int handles;

    private Shared(OnnxNetwork network, WordPieceTokenizer tokenizer) {
      this.network = network;
      this.tokenizer = tokenizer;
    }
  }

  /** Returns the cache key. Precision variants with the same files share one ONNX session. */
  private static String files(ModelId model) {
    return model.weightsSha256() + model.tokenizerSha256();
  }

  /** Returns the shared model, loading it if necessary. Other callers wait for the load. */
  static synchronized Shared acquire(ModelId model) {
    Shared shared = LOADED.get(files(model));
    if (shared == null) {
      shared = load(model);
      LOADED.put(files(model), shared);
    }
    shared.handles++;
    return shared;
  }

  /** Releases one handle. Releasing the last one frees the weights. */
  static synchronized void release(ModelId model, Shared shared) {
    if (--shared.handles > 0) {
      return;
    }
    LOADED.remove(files(model));
    try {
      shared.network.close();
    } catch (OrtException e) {
      throw new IllegalStateException("cannot free " + model.name() + ": " + e.getMessage(), e);
    }
  }

  static synchronized int handles(ModelId model) {
    Shared shared = LOADED.get(files(model));
    return shared == null ? 0 : shared.handles;
  }

  private static Shared load(ModelId model) {
    WordPieceTokenizer tokenizer = WordPieceTokenizer.read(ModelFiles.tokenizer(model));
    try (OrtSession.SessionOptions options = options()) {
      return new Shared(new OnnxNetwork(ModelFiles.weights(model), options), tokenizer);
    } catch (OrtException e) {
      throw new IllegalStateException(
          "cannot load " + model.name() + " into ONNX Runtime: " + e.getMessage(), e);
    }
  }

  /**
   * Returns options that fix the order of float operations: one thread, sequential execution, and
   * the BASIC optimisation level, whose rewrites do not depend on the CPU. EXTENDED and ALL fuse
   * operators differently across releases and machines.
   */
  static OrtSession.SessionOptions options() throws OrtException {
    OrtSession.SessionOptions options = new OrtSession.SessionOptions();
    options.setIntraOpNumThreads(1);
    options.setInterOpNumThreads(1);
    options.setExecutionMode(OrtSession.SessionOptions.ExecutionMode.SEQUENTIAL);
    options.setOptimizationLevel(OrtSession.SessionOptions.OptLevel.BASIC_OPT);
    // Passages differ in length, so memory patterns cached per shape would accumulate.
    options.setMemoryPatternOptimization(false);
    options.setDeterministicCompute(true);
    return options;
  }
}
