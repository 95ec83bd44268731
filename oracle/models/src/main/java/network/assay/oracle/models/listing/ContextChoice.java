package network.assay.oracle.models.listing;

import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntSupplier;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.manifest.RatioLimits;
import network.assay.oracle.models.listing.CalibrationRuns.ReferenceCheck;

/** The longest text on which a calibration compares vLLM with the reference server, and why. */
record ContextChoice(int tokens, String reason) {
  static final int TOKENS_MIN = 4_500;

  /** The time of a pass grows with the square of its length. */
  static final ContextChoice LONGEST =
      new ContextChoice(262_144, "A longer context needs --context.");

  private static final int FALLBACK_TOKENS = 32_768;

  /** Free memory varies between starts, and a calibration resumes only with the same prompts. */
  private static final int STEP_TOKENS = 4_096;

  private static final double MEMORY_SHARE = 0.95;

  /** A longer text could reject limits that are sound for all that the listing allows. */
  static ContextChoice toCheck(Manifest listed) {
    int stated = listed.bands().getOrDefault(RatioLimits.CONTEXT, 0.0).intValue();
    return new ContextChoice(
        Math.max(stated, FALLBACK_TOKENS), "The context covers the listing's.");
  }

  /**
   * Shortens this context to what the model and the machine allow.
   *
   * @param given by {@code --context}, which replaces it
   * @param engineTokens starts vLLM to learn its longest context
   */
  ContextChoice fit(
      Optional<Integer> given,
      int modelTokens,
      ReferenceCheck reference,
      IntSupplier engineTokens) {
    ContextChoice model = new ContextChoice(modelTokens, "The context is the model's own.");
    if (given.isPresent()) {
      return model.atMost(given.get(), "--context sets the context.");
    }
    if (!reference.hasGpu()) {
      return model.atMost(
          TOKENS_MIN, "The reference server runs on a CPU, so the context is short.");
    }
    ContextChoice wanted =
        model.atMost(tokens, reason).within(reference.contextTokens(), "The reference server");
    try {
      return wanted.within(engineTokens.getAsInt(), "vLLM");
    } catch (ModelException _) {
      // If the context was not the cause, the next start reports the error.
      return wanted.atMost(
          FALLBACK_TOKENS,
          "vLLM did not start with --max-model-len auto, so the context is a default.");
    }
  }

  /**
   * Memory limits are estimates, and engines drift apart on long texts, so a shorter try may pass.
   */
  <T> T runOrShorten(Function<ContextChoice, T> calibration, Consumer<String> progress) {
    try {
      return calibration.apply(this);
    } catch (ModelException e) {
      if (tokens <= FALLBACK_TOKENS || Thread.currentThread().isInterrupted()) {
        throw e;
      }
      String failure = "A calibration with %,d tokens failed.".formatted(tokens);
      progress.accept("Warning: " + failure + " " + e.getMessage());
      return calibration.apply(new ContextChoice(FALLBACK_TOKENS, failure));
    }
  }

  private ContextChoice within(int limitTokens, String server) {
    if (limitTokens >= tokens) {
      return this;
    }
    int withMargin = (int) (MEMORY_SHARE * limitTokens) / STEP_TOKENS * STEP_TOKENS;
    int least = limitTokens >= FALLBACK_TOKENS ? FALLBACK_TOKENS : TOKENS_MIN;
    return atMost(
        Math.max(withMargin, least),
        "%s has room for a context of %,d tokens.".formatted(server, limitTokens));
  }

  private ContextChoice atMost(int limitTokens, String why) {
    return limitTokens < tokens ? new ContextChoice(limitTokens, why) : this;
  }
}
