package network.assay.agent.app.host;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import network.assay.agent.app.inference.InferenceConfig;
import network.assay.oracle.inference.workload.ChatServing;

/** Follows which GPUs the agent's models need, also while they download or restart. */
public final class ModelGpus implements GpuUse.Models {
  private final GpuPlan plan;
  private final List<LocalServer> servers;
  private final Supplier<Optional<List<InferenceConfig.Model>>> listedChat;
  private final Function<ChatServing, List<String>> llama;
  private final boolean reserves;
  private List<InferenceConfig.Model> chatModels;
  private Map<String, String> reserved = Map.of();
  private long rounds;

  /**
   * Treats every configured model as a chat model until the catalog has been read.
   *
   * @param listedChat the entries that match a listed chat model; empty if the catalog cannot be
   *     read
   * @param llama see {@link LlamaGpus#usedBy}
   */
  public ModelGpus(
      GpuPlan plan,
      List<InferenceConfig.Model> configured,
      Supplier<Optional<List<InferenceConfig.Model>>> listedChat,
      Function<ChatServing, List<String>> llama) {
    List<InferenceConfig.Model> unplaced =
        configured.stream()
            .filter(model -> model.chat().vllm().isPresent() && model.chat().gpus().isEmpty())
            .toList();
    this.plan = plan;
    this.servers = plan.isExplicit() ? List.of() : LocalServer.of(unplaced);
    this.listedChat = listedChat;
    this.llama = llama;
    this.reserves = unplaced.size() < configured.size();
    this.chatModels = configured;
  }

  @Override
  public Map<String, String> needs(boolean useIsVisible) {
    if (reserves && rounds % TestedHost.RETEST_ROUNDS == 0) {
      chatModels = listedChat.get().orElse(chatModels);
      reserved = reservations();
    }
    rounds++;
    Map<String, String> reasons = new HashMap<>(reserved);
    serverDoubt(useIsVisible)
        .ifPresent(why -> plan.uuids().forEach(uuid -> reasons.putIfAbsent(uuid, why)));
    return reasons;
  }

  private Map<String, String> reservations() {
    Map<String, String> reasons = new HashMap<>();
    for (InferenceConfig.Model model : chatModels) {
      ChatServing chat = plan.assign(model.chat());
      for (String uuid : chat.vllm().isEmpty() ? llama.apply(chat) : plan.named(chat.gpus())) {
        reasons.putIfAbsent(uuid, "it is reserved for the model " + model.name());
      }
    }
    return reasons;
  }

  /** Why any GPU may belong to a local vLLM server. */
  private Optional<String> serverDoubt(boolean useIsVisible) {
    if (!servers.stream().allMatch(LocalServer::answers)) {
      return Optional.of("a local vLLM server does not answer, and may need it");
    }
    return !servers.isEmpty() && !useIsVisible
        ? Optional.of("the driver does not show which GPUs the local vLLM server uses")
        : Optional.empty();
  }
}
