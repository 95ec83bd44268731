package network.assay.agent.app.host;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import network.assay.agent.execute.Gpu;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.workload.ChatServing;
import network.assay.oracle.models.llama.Devices;
import network.assay.oracle.models.llama.LlamaInstallation;

/** Finds which of the driver's GPUs llama.cpp uses. In doubt, it names all that are possible. */
public final class LlamaGpus {
  private final List<Gpu.Card> cards;
  private final Map<String, String> environment;
  private final Map<LlamaInstallation, List<Devices.Gpu>> listings = new HashMap<>();

  public LlamaGpus(List<Gpu.Card> cards, Map<String, String> environment) {
    this.cards = List.copyOf(cards);
    this.environment = Map.copyOf(environment);
  }

  /** The UUIDs of the GPUs that an engine with these settings uses. */
  public List<String> usedBy(ChatServing chat) {
    if (Devices.areUuids(chat.gpus())) {
      return chat.gpus().stream().flatMap(prefix -> startingWith(prefix).stream()).toList();
    }
    try {
      return chat.llamaHome()
          .map(LlamaInstallation::at)
          .or(LlamaInstallation::find)
          .map(build -> listings.computeIfAbsent(build, Devices::gpus))
          .map(listed -> candidates(Devices.select(listed, chat.gpus())))
          .orElseGet(this::all);
    } catch (ModelException _) {
      return all();
    }
  }

  List<String> candidates(List<Devices.Gpu> devices) {
    return devices.stream()
        .flatMap(device -> byCudaNumber(device).orElseGet(() -> byProduct(device)).stream())
        .toList();
  }

  private Optional<List<String>> byCudaNumber(Devices.Gpu device) {
    if (!device.name().matches("CUDA\\d{1,3}")) {
      return Optional.empty();
    }
    String entry = device.name().substring("CUDA".length());
    String visible = environment.get("CUDA_VISIBLE_DEVICES");
    if (visible != null) {
      String[] entries = visible.split(",", -1);
      int position = Integer.parseInt(entry);
      entry = position < entries.length ? entries[position].strip() : "";
    }
    if (entry.matches("\\d{1,3}") && hasDriversOrder()) {
      return all().stream().skip(Integer.parseInt(entry)).findFirst().map(List::of);
    }
    return entry.startsWith("GPU-") ? Optional.of(startingWith(entry)) : Optional.empty();
  }

  /** By default CUDA puts the fastest GPU first. */
  private boolean hasDriversOrder() {
    return "PCI_BUS_ID".equals(environment.get("CUDA_DEVICE_ORDER"))
        || cards.stream().map(Gpu.Card::name).distinct().count() == 1;
  }

  private List<String> byProduct(Devices.Gpu device) {
    List<String> same =
        cards.stream()
            .filter(card -> card.name().equals(device.description()))
            .map(Gpu.Card::uuid)
            .toList();
    return same.isEmpty() ? all() : same;
  }

  private List<String> startingWith(String prefix) {
    return all().stream().filter(uuid -> uuid.startsWith(prefix)).toList();
  }

  private List<String> all() {
    return cards.stream().map(Gpu.Card::uuid).toList();
  }
}
