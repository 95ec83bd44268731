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
   */
  record Orders(String end, List<String> tunnels, VolumeAccess volume) {}

  /**
   * Reports the machine's state, and waits a few seconds for news.
   *
   * @param hostKey present while the machine runs, which is the time that is billed. The device
   *     signs it.
   */
  Orders watch(Optional<String> hostKey) throws PortException;

  /** Joins a waiting connection to a server, and returns when either side has closed. */
  void tunnel(String id, Sandbox.Connection server) throws PortException, InterruptedException;

  @Override
  void close();
}
