package network.assay.agent.runtime.container;

import java.io.IOException;
import java.nio.file.Files;
import network.assay.agent.execute.container.ContainerSpec;
import network.assay.contracts.protocol.ContainerFeature;

/** What a restarted agent does with a run that has begun and has no outcome. */
enum Recovery {
  /** Starts it from the beginning. */
  START,
  /** Waits for its end, and judges it. */
  FOLLOW,
  /** Reports it as killed, which is the provider's failure. */
  ABANDON;

  static Recovery of(ContainerSpec spec, RunFolder folder, Engine.State state) throws IOException {
    boolean isAbsent = state instanceof Engine.State.Absent;
    if (isAbsent && !Files.exists(folder.launched()) && !Files.exists(folder.unsaved())) {
      return START;
    }
    // A second start would give a renter an empty disk.
    if (state instanceof Engine.State.Running || spec.options().has(ContainerFeature.RENTAL)) {
      return FOLLOW;
    }
    // A reboot unmounts the disk. The exit code may be the shutdown's, and a second start would be
    // billed even if the order's deadline cut it short.
    if (!Disk.isMounted(folder.disk())) {
      return ABANDON;
    }
    return isAbsent ? START : FOLLOW;
  }
}
