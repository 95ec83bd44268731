package network.assay.agent.app.check;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import network.assay.agent.app.fault.FaultDetector;
import network.assay.agent.execute.Gpu;
import network.assay.agent.execute.GpuErrors;
import network.assay.contracts.service.preflight.Finding;

/** The GPUs and their driver. */
public final class DriverChecks {
  private static final String REPAIR = "reset or replace the GPU";

  private DriverChecks() {}

  public static List<Finding> run(Gpu gpu) {
    if (gpu.cards().isEmpty()) {
      return List.of(
          Finding.look(
              "driver",
              gpu.describe(),
              "to sell a GPU, install its driver, reboot, and check that nvidia-smi lists it"));
    }
    String version = gpu.driverVersion().isEmpty() ? "unknown" : gpu.driverVersion();
    List<Finding> found = new ArrayList<>();
    found.add(Finding.good("driver", "version " + version + ", " + gpu.describe()));
    List<GpuErrors> errors = gpu.errors();
    for (int index = 0; index < errors.size(); index++) {
      String name = "GPU " + index;
      if (errors.get(index).lost()) {
        found.add(Finding.stop(name, "it does not respond", REPAIR));
      }
      FaultDetector.reported(name, errors.get(index), Instant.now().getEpochSecond())
          .forEach(fault -> found.add(Finding.stop(name, fault.detail(), REPAIR)));
    }
    return found;
  }
}
