package network.assay.agent.app;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import network.assay.agent.execute.Gpu;
import network.assay.contracts.service.ConfigProblem;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.manifest.ModelFile;
import network.assay.oracle.inference.manifest.RatioLimits;
import network.assay.oracle.inference.workload.ChatServing;
import network.assay.oracle.models.llama.Footprint;
import network.assay.oracle.models.vllm.EngineCapacity;
import network.assay.oracle.models.vllm.Sizing;

/**
 * How {@code agent init} chooses slots and context.
 *
 * @param slots given by {@code --slots}
 * @param contextTokens given by {@code --context}
 */
record InitialSizing(
    Optional<Integer> slots,
    Optional<Integer> contextTokens,
    Optional<ChatServing.Vllm> vllm,
    Supplier<List<Gpu.Card>> cards,
    Consumer<String> warnings) {
  private static final int DEFAULT_SLOTS = 4;
  private static final int SLOTS_MAX = 1024;
  private static final int CONTEXT_TOKENS_MIN = 256;

  /** llama.cpp reserves each slot's whole cache, also while the slot is idle. */
  private static final int LLAMA_SLOTS_MAX = 16;

  /** The weights are not downloaded yet, so this assumes the large KV cache of Llama 70B. */
  private static final long LLAMA_TOKEN_BYTES = 320 << 10;

  private record Limit(int value, String reason) {
    Limit min(Limit other) {
      return other.value < value ? other : this;
    }
  }

  private record Limits(Limit slots, Limit context) {}

  InitialSizing {
    if (slots.filter(count -> count < 1 || count > SLOTS_MAX).isPresent()) {
      throw new ConfigProblem("--slots must be from 1 to " + SLOTS_MAX + ".");
    }
    if (contextTokens.filter(tokens -> tokens < CONTEXT_TOKENS_MIN).isPresent()) {
      throw new ConfigProblem("--context must be at least " + CONTEXT_TOKENS_MIN + " tokens.");
    }
  }

  /** One for each model, with equal slots because the configuration has one value for all. */
  List<Sizing> choose(List<Manifest> models) {
    List<Limits> limits = models.stream().map(model -> limitsOf(model, models.size())).toList();
    Limit common =
        slots
            .map(count -> new Limit(count, "--slots sets the slots."))
            .orElseGet(() -> limits.stream().map(Limits::slots).reduce(Limit::min).orElseThrow());
    return limits.stream()
        .map(Limits::context)
        .map(context ->
            new Sizing(common.value(), context.value(), common.reason() + " " + context.reason()))
        .toList();
  }

  private Limits limitsOf(Manifest model, int modelCount) {
    Limit own = new Limit(model.contextTokens(), "The context is the model's own.");
    if (!model.modelKind().isChat()) {
      return new Limits(
          new Limit(
              DEFAULT_SLOTS, model.name() + " is not a chat model, so more slots need --slots."),
          own);
    }
    int calibrated = model.bands().getOrDefault(RatioLimits.CONTEXT, 0.0).intValue();
    Limit context =
        own.min(
                new Limit(
                    calibrated > 0 ? calibrated : own.value(),
                    "The listing's calibration limits the context."))
            .min(new Limit(contextTokens.orElse(own.value()), "--context sets the context."));
    if (vllm.isPresent()) {
      return onVllm(vllm.get(), model, context);
    }
    Limit count =
        modelCount > 1
            ? new Limit(DEFAULT_SLOTS, "Several models share the memory.")
            : llamaSlots(model, context.value());
    return new Limits(
        count,
        new Limit(
            context.value(), context.reason() + " The agent offers less if memory is short."));
  }

  private Limits onVllm(ChatServing.Vllm server, Manifest model, Limit context) {
    try {
      EngineCapacity engine = EngineCapacity.read(server, model.name());
      return new Limits(
          new Limit(engine.slots(), engine.slotsReason()),
          context.min(
              new Limit(engine.contextTokens(), "vLLM's max_model_len limits the context.")));
    } catch (ModelException e) {
      // The server may still be loading, or be one that the agent will start.
      warnings.accept(
          "Warning: cannot read the capacity of vLLM at %s (%s). To use it, wait until vLLM has started, delete agent.json and repeat this command."
              .formatted(server.url(), e.getMessage()));
      return new Limits(
          new Limit(
              EngineCapacity.SLOTS_MAX, "vLLM's capacity is unknown, so the slots are a default."),
          context);
    }
  }

  /** llama.cpp divides its memory between the slots, so each further one needs a whole context. */
  private Limit llamaSlots(Manifest model, int tokens) {
    long memoryBytes =
        cards.get().stream().mapToLong(Gpu.Card::memoryBytes).filter(bytes -> bytes > 0).sum();
    if (memoryBytes == 0) {
      return new Limit(DEFAULT_SLOTS, "No GPU memory was found for llama.cpp.");
    }
    long weightBytes = model.files().values().stream().mapToLong(ModelFile::bytes).sum();
    long contexts = (memoryBytes - weightBytes) / LLAMA_TOKEN_BYTES / tokens;
    return new Limit(
        Math.clamp(contexts, DEFAULT_SLOTS, LLAMA_SLOTS_MAX),
        "llama.cpp has " + Footprint.text(memoryBytes) + " of GPU memory.");
  }
}
