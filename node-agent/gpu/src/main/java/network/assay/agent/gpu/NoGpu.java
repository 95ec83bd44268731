package network.assay.agent.gpu;

import java.util.List;
import network.assay.agent.execute.Gpu;
import network.assay.contracts.protocol.TelemetrySample;

/**
 * The implementation for a machine without a detectable GPU.
 *
 * @param reason why none was found, for {@code status} and the log
 */
public record NoGpu(String reason) implements Gpu {

  @Override
  public List<TelemetrySample.Gpu> read() {
    return List.of();
  }

  /**
   * Returns whether no GPU was found because the driver was updated, so that its library and kernel
   * module differ in version. Running containers keep their GPUs.
   */
  public boolean isDriverUpdated() {
    return reason.contains(NvmlReturn.describe(NvmlReturn.VERSION_MISMATCH));
  }

  @Override
  public String describe() {
    return "no GPU: " + reason;
  }
}
