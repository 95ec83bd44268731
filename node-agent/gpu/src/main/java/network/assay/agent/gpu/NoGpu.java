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

  /** Whether no GPU is listed because of a driver update. Running containers keep their GPUs. */
  public boolean isDriverUpdated() {
    return reason.contains(NvmlReturn.describe(NvmlReturn.VERSION_MISMATCH));
  }

  @Override
  public String describe() {
    return "no GPU: " + reason;
  }
}
