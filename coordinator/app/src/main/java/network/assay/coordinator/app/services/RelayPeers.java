package network.assay.coordinator.app.services;

import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import network.assay.coordinator.app.store.Database;

/** Finds the relays of the coordinator's other replicas, in the table {@code service_relays}. */
public final class RelayPeers {
  record Peer(String host, int port) {
    @Override
    public String toString() {
      return host + ":" + port;
    }
  }

  private final String id = UUID.randomUUID().toString();
  private final Database database;
  private final Optional<String> host;
  private final int port;
  private volatile Set<Peer> others = Set.of();
  private volatile Optional<Peer> shared = Optional.empty();
  private volatile boolean hasLeft;
  private boolean isFirstRenewal = true;

  /**
   * Announces nothing yet.
   *
   * @param host where the others reach this relay; if empty, the address that the database sees
   */
  public RelayPeers(Database database, Optional<String> host, int port) {
    this.database = database;
    this.host = host;
    this.port = port;
  }

  /** Announces this relay, and reads the others. Call it every second. */
  public synchronized void renew() {
    if (hasLeft) {
      return;
    }
    Peer own = announce();
    // At the start, a row with this address is that of the process before.
    database
        .jdbc()
        .sql(
            """
            DELETE FROM service_relays WHERE seen_at < now() - interval '10 seconds'
              OR (? AND id <> ? AND host = ? AND port = ?)\
            """)
        .params(isFirstRenewal, id, own.host(), own.port())
        .update();
    isFirstRenewal = false;
    Set<Peer> all =
        database
            .jdbc()
            .sql("SELECT host, port FROM service_relays WHERE id <> ?")
            .param(id)
            .query((row, _) -> new Peer(row.getString("host"), row.getInt("port")))
            .set();
    shared = Optional.of(own).filter(all::contains);
    others = all.stream().filter(peer -> !peer.equals(own)).collect(Collectors.toSet());
  }

  private Peer announce() {
    return database
        .jdbc()
        .sql(
            """
            INSERT INTO service_relays (id, host, port, seen_at)
            VALUES (?, coalesce(nullif(?, ''), host(inet_client_addr()), '127.0.0.1'), ?, now())
            ON CONFLICT (id) DO UPDATE SET seen_at = now() RETURNING host, port\
            """)
        .params(id, host.orElse(""), port)
        .query(Peer.class)
        .single();
  }

  /** Stops the announcements, so that this relay's row expires. */
  void leave() {
    hasLeft = true;
  }

  Set<Peer> others() {
    return hasLeft ? Set.of() : others;
  }

  /** This relay's address, if another replica announces it too. */
  Optional<Peer> sharedAddress() {
    return shared;
  }
}
