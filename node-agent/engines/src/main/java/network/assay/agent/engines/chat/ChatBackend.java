package network.assay.agent.engines.chat;

import java.util.OptionalLong;
import network.assay.oracle.inference.workload.EngineProfile;
import network.assay.oracle.models.checkpoint.LongSample;

/**
 * Generates tokens and their logits. Assay itself does the template, the text and the tool calls.
 * Thread-safe.
 */
public interface ChatBackend extends AutoCloseable {
  /**
   * Finds the sampler by replay, and the capacity. Fails with the cause if oracles could not replay
   * it.
   */
  EngineProfile identify();

  /** Adds tokens to the draft while it wants more. */
  void generate(Draft draft);

  /** How far a checkpoint's engine lies from the manifest's reference logits. */
  default double referenceDistance() {
    throw new IllegalStateException("Only a checkpoint has reference logits.");
  }

  /** How far it lies from the manifest's long sample, while it generates that answer. */
  default double generatedDistance(LongSample sample) {
    throw new IllegalStateException("Only a checkpoint has a long sample.");
  }

  /** The engine and the weights, for people. */
  String description();

  String hardware();

  /** A number that changes with each restart, or empty while the engine is down. */
  OptionalLong run();

  /**
   * Whether a call that reports no progress itself has advanced since the last check. May block
   * while the engine is stuck.
   */
  boolean hasAdvanced();

  /** Starts a new run of an engine that is stuck. */
  void restart();

  @Override
  void close();
}
