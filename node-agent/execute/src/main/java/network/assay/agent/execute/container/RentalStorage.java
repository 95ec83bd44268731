package network.assay.agent.execute.container;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/** What a sandbox keeps of a rental beyond its container, until {@link Sandbox#forget}. */
public interface RentalStorage {
  /** Stores a rental's opened input, so that a restarted agent needs no input key for it. */
  void keepInput(RunId run, byte[] input) throws IOException;

  Optional<byte[]> input(RunId run) throws IOException;

  /** Whether an ended rental's disk is waiting for its last snapshot. */
  boolean isUnsaved(RunId run);

  /** Whether the host lacks the space for another disk of this rental's size. */
  boolean blocksHost(RunId run);

  /**
   * Tries the last snapshot once.
   *
   * @return why that failed; empty if it worked
   */
  Optional<String> save(RunId run, String password, VolumeAccess access, Duration timeout)
      throws InterruptedException;
}
