package network.assay.agent.execute;

import java.util.List;
import java.util.OptionalLong;

/**
 * The error state of one GPU.
 *
 * @param uncorrected uncorrectable memory errors since the driver was loaded; empty without ECC
 * @param xids the driver's error codes since the previous query, oldest first
 * @param remapFailed whether a bad memory row could not be replaced
 * @param lost whether the driver can no longer reach the GPU
 */
public record GpuErrors(
    OptionalLong uncorrected, List<Long> xids, boolean remapFailed, boolean lost) {
  public static final GpuErrors NONE = new GpuErrors(OptionalLong.empty(), List.of(), false, false);

  public GpuErrors {
    xids = List.copyOf(xids);
  }
}
