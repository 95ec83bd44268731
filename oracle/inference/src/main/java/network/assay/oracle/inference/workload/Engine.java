package network.assay.oracle.inference.workload;

import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Runs a model for a provider. Thread-safe; restarts its child process after a crash. */
public interface Engine extends AutoCloseable {
  /** The codec of the same model; it is closed with the engine. */
  RequestCodec codec();

  /**
   * Answers a request. Blocks while all slots are busy.
   *
   * @param deltas receives the text as it is generated, where the workload streams
   * @param cancelled once true, the engine ends the answer early and reports what it generated
   * @throws RequestRefused where the request is invalid
   * @throws network.assay.oracle.inference.manifest.ModelException where the engine failed
   */
  Answer answer(Call call, Consumer<String> deltas, BooleanSupplier cancelled);

  /** The device that really runs the model: {@code CPU}, or a GPU's name. */
  String hardware();

  /** False while the engine restarts. */
  boolean isReady();

  /** Why the engine is not ready. */
  default String obstacle() {
    return "The engine has stopped and is restarting.";
  }

  /**
   * Tests the engine again in the background, after a failed audit. It stops being ready if that
   * fails.
   */
  default void requalify() {}

  /** What a chat engine offers. */
  default Optional<EngineProfile> profile() {
    return Optional.empty();
  }

  @Override
  void close();
}
