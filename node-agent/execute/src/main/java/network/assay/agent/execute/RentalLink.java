package network.assay.agent.execute;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import network.assay.agent.execute.container.Sandbox;
import network.assay.agent.execute.container.VolumeAccess;
import network.assay.contracts.protocol.cluster.internal.RelayRoute;

/** The connection between a rented machine and the coordinator. */
public interface RentalLink extends AutoCloseable {
  /**
   * What the coordinator wants.
   *
   * @param end why the rental must end; empty while it goes on
   * @param tunnels the ids of SSH connections that wait
   * @param volumeLost whether the store takes no further snapshot
   * @param warning for the renter; empty for none
   * @param service present once visitors may reach the rental
   * @param relay present once a node may join its cluster
   */
  record Orders(
      String end,
      List<String> tunnels,
      VolumeAccess volume,
      boolean volumeLost,
      String warning,
      Optional<ServiceRoute> service,
      Optional<RelayRoute> relay) {}

  /** Where the coordinator relays a service's connections. */
  record ServiceRoute(String ticket, int port) {}

  /** Opens a connection to a rental's served port. */
  @FunctionalInterface
  interface ServedPort {
    Sandbox.Connection connect() throws IOException, InterruptedException;
  }

  /**
   * Reports the machine's state, and waits a few seconds for news.
   *
   * @param hostKey present while the machine runs, which is the time that is billed. The device
   *     signs it.
   * @param warning for the renter; empty for none
   * @param ending whether the provider has announced the rental's end
   */
  Orders watch(Optional<String> hostKey, String warning, boolean ending) throws PortException;

  /** Sets the size of the volume's files, for the following reports. */
  default void noteVolumeBytes(long bytes) {}

  /**
   * What the coordinator says of a rental that must evict others.
   *
   * @param end why the rental must end; empty while it goes on
   * @param isPaid whether its first minute is paid
   */
  record Waiting(String end, boolean isPaid) {}

  /** Reports that the rental waits for interruptible ones to end. */
  Waiting waitForRoom() throws PortException;

  /** Reports a machine that does not run. */
  default Orders watch(String warning) throws PortException {
    return watch(Optional.empty(), warning, false);
  }

  /** Joins visitors' connections to the port, and returns when the relay has dropped the rental. */
  void serve(ServiceRoute route, ServedPort port) throws PortException, InterruptedException;

  /** Reports that the machine is gone, and that its volume is not saved yet. */
  Orders saving(String note) throws PortException;

  /** Reports that nothing is left of the rental. */
  void done(String note) throws PortException;

  /** Joins a waiting connection to a server, and returns when either side has closed. */
  void tunnel(String id, Sandbox.Connection server) throws PortException, InterruptedException;

  @Override
  void close();
}
