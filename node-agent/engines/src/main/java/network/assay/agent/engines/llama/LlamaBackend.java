package network.assay.agent.engines.llama;

import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicReference;
import network.assay.agent.engines.chat.ChatBackend;
import network.assay.agent.engines.chat.Draft;
import network.assay.contracts.protocol.inference.InferenceTier;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.workload.ChatServing;
import network.assay.oracle.inference.workload.EngineOptions;
import network.assay.oracle.inference.workload.EngineProfile;
import network.assay.oracle.models.chat.ChatCodec;
import network.assay.oracle.models.gguf.Weights;
import network.assay.oracle.models.llama.Devices;
import network.assay.oracle.models.llama.LlamaInstallation;
import network.assay.oracle.models.llama.LlamaServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/** Runs llama-server as a child process. */
public final class LlamaBackend implements ChatBackend {
  private static final Logger LOG = LoggerFactory.getLogger(LlamaBackend.class);
  private static final double GPU_SHARE = 0.9;

  /** The machine's own memory also serves jobs and the system. */
  private static final double CPU_SHARE = 0.5;

  private final LlamaServer.Options settings;
  private final Generation.Backend shared;
  private final InferenceTier tier;
  private final String precision;
  private final AtomicReference<JsonNode> lastSlots =
      new AtomicReference<>(MissingNode.getInstance());
  private final Slots slots;

  /** Returns when the model is loaded. */
  public LlamaBackend(LocalModel model, ChatCodec codec, EngineOptions options) {
    settings = settings(model, options);
    slots = new Slots(settings.slots());
    tier = options.chat().tierOf(model.manifest());
    precision = precision(model.manifest(), options.chat());
    shared =
        new Generation.Backend(
            new LlamaServer(settings), codec.vocabulary(), new OmittedTokens(codec.vocabulary()));
    if (!settings.gpus().isEmpty() && hardware().equals("CPU")) {
      LOG.warn(
          "llama-server does not report all layers of {} on {}. The offer names the CPU.",
          model.manifest().name(),
          settings.gpus());
    }
  }

  /** The weights, GPUs, slots and context with which the server runs on this machine. */
  public static LlamaServer.Options settings(LocalModel model, EngineOptions options) {
    ChatServing choices = options.chat();
    LlamaInstallation installation =
        choices.llamaHome().map(LlamaInstallation::at).orElseGet(LlamaInstallation::require);
    List<Devices.Gpu> gpus = Devices.choose(installation, choices.gpus());
    String type = precision(model.manifest(), choices);
    Weights weights =
        type.equalsIgnoreCase(model.manifest().precision())
            ? Weights.of(model)
            : Weights.of(model).quantized(type);
    int context =
        Math.min(
            model.manifest().contextTokens(),
            choices.contextTokens().orElse(ChatCodec.CONTEXT_TOKENS_MAX));
    MemoryPlan plan =
        new MemoryPlan(Math.max(1, options.slots()), context)
            .fit(
                weights.footprint(),
                Devices.freeBytes(gpus),
                gpus.isEmpty() ? CPU_SHARE : GPU_SHARE,
                choices.contextTokens().isPresent());
    return new LlamaServer.Options(
        installation,
        weights.file(),
        plan.slots(),
        plan.contextTokens(),
        options.threads(),
        gpus.stream().map(Devices.Gpu::name).toList(),
        "");
  }

  private static String precision(Manifest manifest, ChatServing choices) {
    return choices.quant().orElse(manifest.hasReference() ? "Q8_0" : manifest.precision());
  }

  @Override
  public EngineProfile identify() {
    try {
      return new EngineProfile(
          SamplerCheck.identify(shared.server(), shared.vocabulary()),
          tier,
          settings.slots(),
          settings.contextTokens());
    } catch (LlamaServer.Refusal refusal) {
      throw refused(refusal);
    }
  }

  @Override
  public void generate(Draft draft) {
    try (CallSlot slot = new CallSlot(shared.server(), slots, draft.cacheKey(), draft.context())) {
      new Generation(shared, slot, draft).run();
    } catch (LlamaServer.Refusal refusal) {
      throw refused(refusal);
    }
  }

  private static ModelException refused(LlamaServer.Refusal refusal) {
    return new ModelException("llama-server refused a request: " + refusal.getMessage(), refusal);
  }

  @Override
  public String description() {
    return "llama.cpp "
        + shared.server().get("/props").path("build_info").asString("")
        + ", "
        + precision;
  }

  @Override
  public String hardware() {
    return shared.server().hardware();
  }

  @Override
  public OptionalLong run() {
    return shared.server().isReady()
        ? OptionalLong.of(shared.server().pid())
        : OptionalLong.empty();
  }

  /** Newer builds list the progress of each slot. Older ones answer only between two batches. */
  @Override
  public boolean hasAdvanced() {
    JsonNode listed = shared.server().get("/slots");
    return !listed.equals(lastSlots.getAndSet(listed))
        || listed.findValue("n_prompt_tokens_processed") == null;
  }

  @Override
  public void restart() {
    shared.server().kill();
  }

  @Override
  public void close() {
    shared.server().close();
  }
}
