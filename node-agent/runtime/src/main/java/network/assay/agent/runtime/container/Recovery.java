package network.assay.agent.runtime.container;

import java.io.IOException;
import java.nio.file.Files;
import network.assay.agent.execute.container.ContainerSpec;
import network.assay.agent.runtime.container.engine.Engine;
import network.assay.agent.runtime.container.host.Disk;
import network.assay.agent.runtime.container.host.RunFolder;
import network.assay.contracts.protocol.ContainerFeature;

/** What a restarted agent does with a run that has begun and has no outcome. */
enum Recovery {
  /** Starts it from the beginning, because its program has not run yet. */
  START,
  /** Waits for its end, and judges it. */
  FOLLOW,
  /** Ends a lost rental as killed, and keeps its disk for the last snapshot. */
  END_AS_KILLED,
  /** Reports a lost job as killed, which is the provider's failure. */
  ABANDON;

  static Recovery of(ContainerSpec spec, RunFolder folder, Engine.State state) throws IOException {
    boolean isAbsent = state instanceof Engine.State.Absent;
    if (isAbsent && !Files.exists(folder.launched()) && !Files.exists(folder.unsaved())) {
      return START;
    }
    // A reboot unmounts the disk, and the exit code may then be the shutdown's.
    boolean hasOwnEnd = !isAbsent && Disk.isMounted(folder.disk());
    if (state instanceof Engine.State.Running || hasOwnEnd) {
      return FOLLOW;
    }
    // A second start would give a renter an empty disk. A job's second start would be billed even
    // if the order's deadline cut it short.
    return spec.options().has(ContainerFeature.RENTAL) ? END_AS_KILLED : ABANDON;
  }
}
