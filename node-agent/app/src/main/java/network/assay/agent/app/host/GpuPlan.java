package network.assay.agent.app.host;

import java.util.List;
import java.util.Optional;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.workload.ChatServing;
import network.assay.oracle.models.llama.Devices;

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
                "give containers.gpus the numbers or UUIDs that nvidia-smi -L prints, then drain and restart the agent"))
        .toList();
  }

  public boolean isForContainers(String uuid) {
    return forContainers
        .map(chosen -> chosen.stream().anyMatch(name -> names(name, uuid)))
        .orElse(true);
  }

  /** The UUIDs of the GPUs with these numbers or UUIDs. */
  public List<String> named(List<String> names) {
    return uuids.stream()
        .filter(uuid -> names.stream().anyMatch(name -> names(name, uuid)))
        .toList();
  }

  /**
   * The GPUs of a vLLM server on this machine. Unless its model names them, they are all that it
   * could use.
   *
   * @throws ModelException if the driver lacks a named GPU
   */
  public List<String> ofServer(List<String> names) {
    if (names.isEmpty()) {
      List<String> rest = uuids.stream().filter(uuid -> !isForContainers(uuid)).toList();
      return rest.isEmpty() ? uuids : rest;
    }
    List<String> found = named(names);
    if (found.size() < names.size()) {
      throw new ModelException(
          "The driver does not list all of the model's gpus, %s. Use the numbers or UUIDs that nvidia-smi -L prints."
              .formatted(names));
    }
    return found;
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
        uuids.stream().filter(uuid -> !uuid.isEmpty() && !isForContainers(uuid)).toList();
    if (chat.vllm().isPresent()
        || !chat.gpus().isEmpty()
        || !Devices.areUuids(rest)
        || rest.size() == uuids.size()) {
      return chat;
    }
    return chat.withGpus(rest);
  }

  /** Whether the provider has set {@code containers.gpus}. */
  boolean isExplicit() {
    return forContainers.isPresent();
  }

  List<String> uuids() {
    return uuids;
  }
}
