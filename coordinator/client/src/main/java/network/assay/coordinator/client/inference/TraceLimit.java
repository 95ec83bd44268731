package network.assay.coordinator.client.inference;

import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import network.assay.oracle.inference.chat.request.internal.ThinkingBudget;
import network.assay.oracle.inference.manifest.ModelKind;
import network.assay.oracle.inference.workload.Workload;

/** Holds one purchase's reasoning trace to the request's thinking budget, if it has one. */
final class TraceLimit {
  private final Optional<ThinkingBudget> budget;
  private final boolean isCheckpoint;
  private final ToLongFunction<String> countTokens;

  private boolean isPassed;
  private boolean isCut;

  TraceLimit(
      Optional<ThinkingBudget> budget, Workload workload, ToLongFunction<String> countTokens) {
    this.budget = budget;
    this.isCheckpoint = budget.isPresent() && ModelKind.of(workload.kind()).isUsedAsPublished();
    this.countTokens = countTokens;
  }

  /**
   * A checkpoint need not stream its trace, and its template may ignore the switch.
   *
   * @param modelThinks empty if that is unknown
   */
  void requireEnforceable(Supplier<Optional<Boolean>> modelThinks) {
    if (!isCheckpoint) {
      return;
    }
    Optional<Boolean> thinks = modelThinks.get();
    if (thinks.orElse(true)) {
      throw budget
          .orElseThrow()
          .refuse(
              "The proxy cannot end a checkpoint's trace"
                  + (thinks.isEmpty()
                      ? ", and needs --rpc to see whether this one writes any"
                      : ""));
    }
  }

  /** A new watch for one attempt, if the request has a budget that can bind. */
  Optional<TraceWatch> watch() {
    return budget
        .filter(_ -> !isCheckpoint)
        .map(limit -> new TraceWatch(limit.tokens(), countTokens));
  }

  void notePassed() {
    isPassed = true;
  }

  /**
   * Notes how a response ended, and returns whether it needs a second one for the answer. A device
   * may have finished before the cancellation reached it.
   */
  boolean endsCut(boolean cancelled) {
    isCut = isPassed && cancelled;
    return isCut;
  }

  boolean isCut() {
    return isCut;
  }
}
