package network.assay.agent.execute;

import java.util.List;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.admission.Resources;

/**
 * The hardware that this device reports, which is matched against consumers' requirements.
 *
 * @param cards the GPUs as the driver reports them; at most {@link #CARDS_MAX}
 * @param shared whether several jobs run at once, so that none has a whole GPU
 * @param tee 0 for no TEE, 1 if the CPU's memory is attested, 2 if GPU memory is too
 * @param driverVersion empty if there is no driver
 * @param engines the container engines, such as {@code podman/4.3.1}
 * @param cpuModels the offered models and workloads that run on the CPU even if there are GPUs
 * @param limits the most resources that one job gets
 */
public record NodeHardware(
    List<Gpu.Card> cards,
    boolean shared,
    int tee,
    String driverVersion,
    List<String> engines,
    List<Bytes32> cpuModels,
    Resources limits) {
  public static final int CARDS_MAX = 62;

  public static final NodeHardware UNKNOWN =
      new NodeHardware(List.of(), true, 0, "", List.of(), List.of(), Resources.NONE);

  public NodeHardware {
    cards = List.copyOf(cards.subList(0, Math.min(CARDS_MAX, cards.size())));
    engines = List.copyOf(engines);
    cpuModels = List.copyOf(cpuModels);
    if (tee < 0 || tee > 2) {
      throw new IllegalArgumentException("expected a TEE level of 0 to 2, got " + tee);
    }
  }
}
