package network.assay.coordinator.app.store;

import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;

/** One coordinator's leases on the tasks that only one coordinator may run at a time. */
public final class LeaseManager implements AutoCloseable {
  /**
   * The time until a dead coordinator's leases can be taken over. It exceeds the pauses of an
   * overloaded machine. A needless takeover is harmless: the old holder just becomes a standby.
   */
  public static final Duration TERM = Duration.ofSeconds(5);

  private static final String REPLICA = "replica ";

  private final Database database;
  private final String holder = UUID.randomUUID().toString();
  private final List<Lease> leases = new CopyOnWriteArrayList<>();

  /** A lease whose only purpose is to show other coordinators that this one can take over. */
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

  /** Acquires or renews all leases. Releases them instead if {@link #hasSuccessor} is true. */
  public synchronized void renew() {
    if (resigned) {
      findSuccessor();
    } else if (isReady) {
      presence.renew();
    }
    leases.forEach(hasSuccessor ? Lease::close : Lease::renew);
  }

  /** Announces that this coordinator can take over leases. Its ports must already be open. */
  public synchronized void volunteer() {
    isReady = true;
    presence.renew();
  }

  /**
   * Starts handing the leases over. From the next renewal on, this coordinator holds leases only
   * while no other coordinator is available to take them.
   */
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

  @Override
  public void close() {
    presence.close();
    leases.forEach(Lease::close);
  }
}
