package network.assay.agent.execute.container;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The GPUs of this machine that containers may use. Each serves one job at a time.
 *
 * @param cards the GPUs, sorted by UUID
 */
public record GpuPool(List<Card> cards) {
  private static final String NVIDIA = "nvidia.com/gpu";

  /**
   * A GPU that can be assigned to a container.
   *
   * @param uuid the driver's identifier, which also appears in evidence
   * @param device its CDI name, such as {@code nvidia.com/gpu=0}
   */
  public record Card(String uuid, String device) {}

  public GpuPool {
    cards = cards.stream().sorted(Comparator.comparing(Card::uuid)).toList();
  }

  public static GpuPool none() {
    return new GpuPool(List.of());
  }

  /** Returns the NVIDIA GPUs that have a Container Device Interface (CDI) name, as a pool. */
  public static GpuPool of(List<String> uuids, Set<String> cdiNames) {
    return of(uuids, cdiNames, NVIDIA);
  }

  /**
   * Returns the pool of GPUs that have a CDI name of the given kind.
   *
   * @param kind the vendor and class: the part of a CDI name before the equals sign
   */
  public static GpuPool of(List<String> uuids, Set<String> cdiNames, String kind) {
    List<Card> known = new ArrayList<>();
    for (int index = 0; index < uuids.size(); index++) {
      String uuid = uuids.get(index);
      device(uuid, index, cdiNames, kind)
          .filter(_ -> !uuid.isEmpty())
          .ifPresent(device -> known.add(new Card(uuid, device)));
    }
    return new GpuPool(known);
  }

  /** Finds a GPU's CDI name, which the driver's tools derive from its UUID, its index or both. */
  public static Optional<String> device(String uuid, int index, Set<String> cdiNames, String kind) {
    // The Kubernetes device plug-in adds a prefix to the CDI names that it generates.
    return Stream.of(kind, "k8s.device-plugin." + kind)
        .flatMap(each -> Stream.of(each + "=" + uuid, each + "=" + index))
        .filter(cdiNames::contains)
        .findFirst();
  }

  /**
   * Returns why containers cannot use a GPU that has no CDI name, if the cause is known. For a GPU
   * in MIG mode, NVIDIA's toolkit lists only the partitions. Under WSL, it lists only the device
   * {@code all}.
   */
  public static Optional<String> unsupported(String uuid, int index, Set<String> cdiNames) {
    List<String> names = cdiNames.stream().filter(name -> name.startsWith(NVIDIA + "=")).toList();
    if (device(uuid, index, cdiNames, NVIDIA).isPresent()) {
      return Optional.empty();
    }
    if (names.stream().anyMatch(name -> name.matches(".*=(" + index + ":\\d+|MIG-.*)"))) {
      return Optional.of("unsupported for containers: it is in MIG mode, and jobs get whole GPUs");
    }
    return names.equals(List.of(NVIDIA + "=all"))
        ? Optional.of("unsupported for containers: CDI lists only the device \"all\", as under WSL")
        : Optional.empty();
  }

  /** Chooses {@code count} GPUs whose UUIDs are not in {@code taken}, or empty if too few exist. */
  public Optional<List<Card>> choose(int count, Set<String> taken) {
    return choose(count, taken, SharedCards.NONE);
  }

  /** Chooses free GPUs, preferring those that earn the least by serving models. */
  public Optional<List<Card>> choose(int count, Set<String> taken, SharedCards shared) {
    Map<String, Double> earnings = new HashMap<>();
    cards.forEach(card -> earnings.put(card.uuid(), shared.earningsPerHour(card.uuid())));
    List<Card> free =
        cards.stream()
            .filter(card -> !taken.contains(card.uuid()))
            .sorted(Comparator.comparingDouble(card -> earnings.getOrDefault(card.uuid(), 0.0)))
            .limit(count)
            .sorted(Comparator.comparing(Card::uuid))
            .toList();
    return free.size() == count ? Optional.of(free) : Optional.empty();
  }
}
