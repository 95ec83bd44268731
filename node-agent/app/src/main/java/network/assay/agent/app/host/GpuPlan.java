package network.assay.agent.app.host;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import network.assay.agent.app.inference.InferenceConfig;
import network.assay.oracle.inference.workload.ChatServing;

/** Divides the machine's GPUs between containers and the agent's own engines. */
public final class GpuPlan {
  private final List<String> uuids;
  private final Optional<List<String>> forContainers;

  /**
   * Resolves the provider's choice.
   *
   * @param uuids of all GPUs, in the driver's order
   * @param chosen {@code containers.gpus}: numbers or UUIDs
   */
  public GpuPlan(List<String> uuids, Optional<List<String>> chosen) {
    this.uuids = List.copyOf(uuids);
    this.forContainers = chosen;
  }

  /**
   * The entries of {@code containers.gpus} that match no GPU. A lost GPU must not stop a restart.
   */
  public List<Failure> unknown() {
    return forContainers.orElse(List.of()).stream()
        .filter(name -> uuids.stream().noneMatch(uuid -> names(name, uuid)))
        .map(name ->
            new Failure(
                "GPU " + name,
                "the driver lists no such GPU",
                "give containers.gpus the numbers or UUIDs that nvidia-smi -L prints, and restart the agent"))
        .toList();
  }

  public boolean isForContainers(String uuid) {
    return forContainers
        .map(chosen -> chosen.stream().anyMatch(name -> names(name, uuid)))
        .orElse(true);
  }

  private boolean names(String name, String uuid) {
    return name.equalsIgnoreCase(uuid) || name.equals(number(uuid));
  }

  private String number(String uuid) {
    return Integer.toString(uuids.indexOf(uuid));
  }

  /**
   * A llama.cpp engine that names no GPUs gets those that are not for containers, if there are any.
   */
  public ChatServing assign(ChatServing chat) {
    List<String> rest =
        uuids.stream().filter(uuid -> !isForContainers(uuid)).map(this::number).toList();
    if (chat.vllm().isPresent() || !chat.gpus().isEmpty() || rest.size() == uuids.size()) {
      return chat;
    }
    return new ChatServing(
        chat.vllm(), chat.llamaHome(), rest, chat.contextTokens(), chat.quant(), chat.tier());
  }

  /**
   * Why containers never get a GPU, by its UUID. A model keeps its GPUs while it downloads or
   * restarts too.
   *
   * @param mayBeChat takes a model's name; other models run on the CPU
   */
  public Map<String, String> reserved(
      List<InferenceConfig.Model> models, Predicate<String> mayBeChat) {
    Map<String, String> reasons = new HashMap<>();
    for (String uuid : uuids) {
      if (!isForContainers(uuid)) {
        reasons.put(uuid, "it is not in containers.gpus");
        continue;
      }
      models.stream()
          .filter(model -> uses(assign(model.chat()), uuid) && mayBeChat.test(model.name()))
          .findFirst()
          .ifPresent(model -> reasons.put(uuid, "the model " + model.name() + " uses it"));
    }
    return reasons;
  }

  /** llama.cpp names a GPU by its number, with or without a prefix such as CUDA. */
  private boolean uses(ChatServing chat, String uuid) {
    return chat.vllm().isEmpty()
        && (chat.gpus().isEmpty()
            || chat.gpus().stream().anyMatch(name -> name.matches("[A-Za-z]*" + number(uuid))));
  }
}
