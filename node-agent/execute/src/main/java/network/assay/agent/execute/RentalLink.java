package network.assay.agent.execute;

import java.util.List;
import java.util.Optional;
import network.assay.agent.execute.container.Sandbox;
import network.assay.agent.execute.container.VolumeAccess;

/** The connection between a rented machine and the coordinator. */
public interface RentalLink extends AutoCloseable {
  /**
   * What the coordinator wants.
   *
   * @param end why the rental must end; empty while it goes on
   * @param tunnels the ids of SSH connections that wait
   * @param volumeLost whether the store takes no further snapshot
   * @param warning for the renter; empty for none
   */
  record Orders(
      String end, List<String> tunnels, VolumeAccess volume, boolean volumeLost, String warning) {}

  /**
   * Reports the machine's state, and waits a few seconds for news.
   *
   * @param hostKey present while the machine runs, which is the time that is billed. The device
   *     signs it.
   * @param warning for the renter; empty for none
   */
  Orders watch(Optional<String> hostKey, String warning) throws PortException;

  /** Reports that the machine is gone, and that its volume is not saved yet. */
  Orders saving(String note) throws PortException;

  /** Reports that nothing is left of the rental. */
  void done(String note) throws PortException;

  /** Joins a waiting connection to a server, and returns when either side has closed. */
  void tunnel(String id, Sandbox.Connection server) throws PortException, InterruptedException;

  @Override
  void close();
}
