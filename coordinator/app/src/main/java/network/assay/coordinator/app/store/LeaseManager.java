package network.assay.coordinator.app.store;

import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;

/** One coordinator's leases on the tasks that only one coordinator may run at a time. */
public final class LeaseManager implements AutoCloseable {
  /**
   * How long a dead coordinator is waited for. Longer than the pauses of a loaded machine; a living
   * one that is taken over does no harm, it only stands by.
   */
  public static final Duration TERM = Duration.ofSeconds(5);

  private static final String REPLICA = "replica ";

  private final Database database;
  private final String holder = UUID.randomUUID().toString();
  private final List<Lease> leases = new CopyOnWriteArrayList<>();

  /** Tells the other coordinators that this one would take over their leases. */
  private final Lease presence;

  private boolean isReady;
  private boolean resigned;
  private volatile boolean hasSuccessor;

  public LeaseManager(Database database) {
    this.database = database;
    this.presence = new Lease(database, REPLICA + holder, holder, TERM);
  }

  /** Identifies this process. The value is never reused. */
  public String holder() {
    return holder;
  }

  public Lease lease(String name) {
    Lease lease = new Lease(database, name, holder, TERM);
    leases.add(lease);
    return lease;
  }

  /** Takes what is free, renews what is ours. */
  public synchronized void renew() {
    if (resigned) {
      findSuccessor();
    } else if (isReady) {
      presence.renew();
    }
    leases.forEach(hasSuccessor ? Lease::close : Lease::renew);
  }

  /** From now on, a stopping coordinator may hand over to this one. Its ports must be open. */
  public synchronized void volunteer() {
    isReady = true;
    presence.renew();
  }

  /** From the next renewal on, holds leases only while no other coordinator would take them. */
  public synchronized void resign() {
    resigned = true;
    presence.close();
    findSuccessor();
    database.run(tx -> Leases.deleteExpired(tx, REPLICA));
  }

  private void findSuccessor() {
    hasSuccessor = database.transaction(tx -> Leases.anyOtherHolder(tx, REPLICA, holder));
  }

  /** Whether this coordinator has resigned, and another one is running. */
  public boolean hasSuccessor() {
    return hasSuccessor;
  }

  /** Gives everything back, so that another goes on at once. */
  @Override
  public void close() {
    presence.close();
    leases.forEach(Lease::close);
  }
}
