package network.assay.coordinator.app.store;

import java.time.Duration;
import network.assay.contracts.protocol.Address;
import org.springframework.jdbc.core.simple.JdbcClient;

/** The one payer of each forwarding address, as a lease that all replicas share. */
public final class ForwardingClaims {
  /** Much longer than a price can be paid. */
  private static final Duration TERM = Duration.ofHours(1);

  /** The values of a lease's fence. */
  private static final int RESERVED = 0;

  private static final int FINAL = 1;

  private final JdbcClient jdbc;

  public ForwardingClaims(JdbcClient jdbc) {
    this.jdbc = jdbc;
  }

  /** False if another payer has claimed the address. A payer can repeat its own claim. */
  public boolean claim(Address forwarding, Address payer) {
    return take(forwarding, payer, FINAL);
  }

  /** Like {@link #claim}, but {@link #release} can undo it until the payer claims the address. */
  public boolean reserve(Address forwarding, Address payer) {
    return take(forwarding, payer, RESERVED);
  }

  /** Leaves a claim in place, because a concurrent request may have sent the payer's transfer. */
  public void release(Address forwarding, Address payer) {
    jdbc.sql("DELETE FROM leases WHERE name = ? AND holder = ? AND fence = ?")
        .params(name(forwarding), payer.hex(), RESERVED)
        .update();
  }

  private boolean take(Address forwarding, Address payer, int fence) {
    removeExpired();
    return jdbc.sql(
                """
                INSERT INTO leases AS l (name, holder, fence, expires_at)
                VALUES (?, ?, ?, clock_timestamp() + ? * interval '1 second')
                ON CONFLICT (name) DO UPDATE
                  SET expires_at = excluded.expires_at, fence = greatest(l.fence, excluded.fence)
                  WHERE l.holder = excluded.holder
                """)
            .params(name(forwarding), payer.hex(), fence, TERM.toSeconds())
            .update()
        == 1;
  }

  private static String name(Address forwarding) {
    return "forwarding/" + forwarding.hex();
  }

  private void removeExpired() {
    jdbc.sql(
            """
            DELETE FROM leases WHERE name IN (SELECT name FROM leases
              WHERE name LIKE 'forwarding/%' AND expires_at < now() FOR UPDATE SKIP LOCKED)
            """)
        .update();
  }
}
