package network.assay.coordinator.app.agents;

import com.google.protobuf.InvalidProtocolBufferException;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Offer;
import network.assay.contracts.wire.SessionAnswer;
import network.assay.contracts.wire.SessionAsk;
import network.assay.coordinator.app.store.ChangeNotifier;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.store.StoreException;
import network.assay.coordinator.app.vouchers.SessionDevices.Standing;
import org.jspecify.annotations.Nullable;

/**
 * Shares the session streams of all replicas through the database. An ask is addressed to a device,
 * so it also reaches one that is just moving to another replica.
 */
final class SessionExchange {
  static final String ASKED = "session-ask";
  static final String ANSWERED = "session-answer";

  /** Notifications can be lost. */
  private static final long POLL_MS = 500;

  /** An ask that another replica has forwarded. */
  record Forwarded(String id, Address device, SessionAsk ask) {}

  private record Pending(byte @Nullable [] answer) {}

  private final Database database;
  private final ChangeNotifier notifier;
  private final String replica = UUID.randomUUID().toString();
  private final Map<String, Semaphore> waiting = new ConcurrentHashMap<>();

  SessionExchange(Database database, ChangeNotifier notifier) {
    this.database = database;
    this.notifier = notifier;
  }

  /** Lists this replica's devices, and returns those of the others. Call it every two seconds. */
  List<SessionSeller> share(List<SessionSeller> own) {
    return database.transaction(tx -> {
      tx.sql("DELETE FROM session_asks WHERE created_at < now() - interval '80 s'").update();
      tx.sql("DELETE FROM session_devices WHERE replica=? OR seen_at < now() - interval '6 s'")
          .param(replica)
          .update();
      tx.batch(
          "INSERT INTO session_devices(replica, device, offer, offer_hash, models, long_passages) VALUES (?,?,?,?,?,?)",
          own,
          this::columns);
      return tx.sql("SELECT * FROM session_devices WHERE replica<>? ORDER BY seen_at", replica)
          .query((row, _) -> seller(row))
          .list();
    });
  }

  private Object[] columns(SessionSeller seller) {
    Standing standing = seller.standing();
    String[] models = seller.models().stream().map(Bytes32::hex).toArray(String[]::new);
    return new Object[] {
      replica,
      seller.device(),
      standing.offer().words(),
      standing.offerHash(),
      models,
      seller.longPassages()
    };
  }

  private static SessionSeller seller(ResultSet row) throws SQLException {
    String[] models = (String[]) row.getArray("models").getArray();
    return new SessionSeller(
        new Standing(
            Offer.fromWords(row.getBytes("offer")), Bytes32.of(row.getBytes("offer_hash"))),
        Stream.of(models).map(Bytes32::fromHex).collect(Collectors.toSet()),
        row.getBoolean("long_passages"));
  }

  /** Waits for the answer. Empty if no replica takes the ask in time, or loses the device. */
  Optional<SessionAnswer> forward(Address device, SessionAsk ask) {
    String id = UUID.randomUUID().toString();
    Semaphore answered = new Semaphore(0);
    waiting.put(id, answered);
    try {
      update(
          "INSERT INTO session_asks(id, device, ask) VALUES (?,?,?)",
          id,
          device,
          ask.toByteArray());
      notifier.publish(ASKED, List.of(device.hex()));
      while (true) {
        boolean _ = answered.tryAcquire(POLL_MS, TimeUnit.MILLISECONDS);
        Optional<Pending> pending = pending(id);
        if (pending.isEmpty()) {
          return Optional.empty();
        }
        byte[] answer = pending.get().answer();
        if (answer != null) {
          return Optional.of(SessionAnswer.parseFrom(answer));
        }
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return Optional.empty();
    } catch (InvalidProtocolBufferException e) {
      throw new StoreException("a forwarded answer is malformed", e);
    } finally {
      waiting.remove(id);
      update("DELETE FROM session_asks WHERE id=?", id);
    }
  }

  /** An ask is given up two seconds after the last moment at which it can be taken. */
  private Optional<Pending> pending(String id) {
    return database.transaction(tx ->
        tx.sql(
                """
                SELECT answer FROM session_asks WHERE id=? AND (answer IS NOT NULL
                  OR created_at > now() - interval '10 s'
                  OR taken_by IN (SELECT replica FROM session_devices))
                """,
                id)
            .query((row, _) -> new Pending(row.getBytes(1)))
            .optional());
  }

  /** Takes the asks for these devices. Each is taken once. */
  List<Forwarded> take(Collection<Address> devices) {
    return database.transaction(tx ->
        tx.sql(
                """
                UPDATE session_asks SET taken_by=? WHERE taken_by IS NULL AND device=ANY(?)
                  AND created_at > now() - interval '8 s' RETURNING id, device, ask
                """,
                replica,
                devices.stream().map(Address::toArray).toArray(byte[][]::new))
            .query((row, _) -> forwarded(row))
            .list());
  }

  private static Forwarded forwarded(ResultSet row) throws SQLException {
    try {
      SessionAsk ask = SessionAsk.parseFrom(row.getBytes(3));
      return new Forwarded(row.getString(1), Address.of(row.getBytes(2)), ask);
    } catch (InvalidProtocolBufferException e) {
      throw new StoreException("a forwarded request is malformed", e);
    }
  }

  /** Hands over the device's answer, or drops the ask if there is none. */
  void reply(String id, @Nullable SessionAnswer answer) {
    if (answer == null) {
      update("DELETE FROM session_asks WHERE id=?", id);
    } else {
      update("UPDATE session_asks SET answer=? WHERE id=?", answer.toByteArray(), id);
    }
    notifier.publish(ANSWERED, List.of(id));
  }

  void onAnswered(String id) {
    Optional.ofNullable(waiting.get(id)).ifPresent(Semaphore::release);
  }

  private void update(String sql, Object... values) {
    database.run(tx -> tx.sql(sql, values).update());
  }
}
