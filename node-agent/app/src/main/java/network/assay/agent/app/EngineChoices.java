package network.assay.agent.app;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import network.assay.contracts.protocol.inference.InferenceTier;
import network.assay.oracle.inference.workload.ChatServing;
import network.assay.oracle.inference.workload.EngineOptions;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The options that choose a chat engine for a test. */
final class EngineChoices {
  static final EngineOptions DEFAULTS = new EngineOptions(4, 0);

  @Option(
      names = "--vllm",
      paramLabel = "URL",
      description =
          "Test this running vLLM server instead of llama.cpp. Its API key is $VLLM_API_KEY.")
  private Optional<String> vllm = Optional.empty();

  @Option(
      names = "--vllm-model",
      paramLabel = "NAME",
      description = "The model's name in vLLM, if it serves several.")
  private Optional<String> vllmModel = Optional.empty();

  @Option(
      names = "--gpus",
      split = ",",
      paramLabel = "GPU",
      description = "GPUs for llama.cpp, such as 0,1 or CUDA0. Default: all.")
  private List<String> gpus = new ArrayList<>();

  @Option(
      names = "--quant",
      paramLabel = "TYPE",
      description = "Weights for llama.cpp. Default: Q8_0.")
  private Optional<String> quant = Optional.empty();

  @Option(
      names = "--context",
      paramLabel = "TOKENS",
      description = "Context of each request. Default: as much as fits.")
  private Optional<Integer> context = Optional.empty();

  @Option(names = "--tier", paramLabel = "TIER", description = "full or reduced. Default: full.")
  private Optional<String> tier = Optional.empty();

  @Option(
      names = "--threads",
      paramLabel = "N",
      description = "CPU threads. Default: the engine's choice.")
  private int threads;

  /** Takes from {@code base} what the command line does not choose. */
  EngineOptions options(CommandLine command, EngineOptions base) {
    boolean choosesEngine = vllm.isPresent() || !gpus.isEmpty() || quant.isPresent();
    if (vllm.isPresent() && !gpus.isEmpty()) {
      throw new ParameterException(
          command, "--gpus applies only to llama.cpp. Choose them in vLLM's own command line.");
    }
    ChatServing chat = base.chat();
    try {
      return new EngineOptions(
          base.slots(),
          threads > 0 ? threads : base.threads(),
          new ChatServing(
              choosesEngine ? server() : chat.vllm(),
              chat.llamaHome(),
              choosesEngine ? gpus : chat.gpus(),
              context.or(chat::contextTokens),
              choosesEngine ? quant : chat.quant(),
              tier.map(label -> InferenceTier.ofLabel(label).orElse(InferenceTier.NONE))
                  .orElse(chat.tier())));
    } catch (IllegalArgumentException e) {
      throw new ParameterException(command, String.valueOf(e.getMessage()), e);
    }
  }

  private Optional<ChatServing.Vllm> server() {
    return vllm.map(
        url -> new ChatServing.Vllm(url, Optional.empty(), vllmModel, Optional.empty()));
  }
}
