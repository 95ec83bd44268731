package network.assay.agent.app.check;

import java.util.List;
import network.assay.contracts.service.preflight.Finding;

/** Warns about an offer that may not fit the machine's GPUs. */
public final class OfferChecks {
  private OfferChecks() {}

  public static List<Finding> deviceClass(String name, int gpus) {
    if (gpus == 0 || !name.startsWith("cpu/")) {
      return List.of();
    }
    return List.of(
        Finding.look(
            "device class",
            "this machine has a GPU, but orders for a GPU class do not match " + name,
            "set deviceClass before the first start, which makes it permanent"));
  }

  /** Compares the limit on jobs with the number of GPUs for containers. */
  public static List<Finding> sharing(int concurrentMax, long gpus) {
    if (gpus < 2) {
      return List.of();
    }
    String found =
        "%d GPUs serve %d job(s) at a time, at one price for any number of GPUs"
            .formatted(gpus, concurrentMax);
    return List.of(
        concurrentMax < gpus
            ? Finding.look("offer", found, "see offer.concurrentMax in docs/provide/rentals.md")
            : Finding.good("offer", found));
  }
}
