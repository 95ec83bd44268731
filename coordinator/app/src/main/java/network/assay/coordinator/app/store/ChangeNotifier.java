package network.assay.coordinator.app.store;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.postgresql.PGConnection;
import org.postgresql.PGNotification;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notifies all coordinators that share the database, including this one, of changes. It uses
 * PostgreSQL's LISTEN/NOTIFY. Notifications are lost while the connection is down, so listeners
 * also poll, and reload their state after a reconnect.
 *
 * <p>Notifications are sent in batches after the commit. A NOTIFY inside each transaction would
 * serialise all commits.
 */
public final class ChangeNotifier implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ChangeNotifier.class);
  private static final String CHANNEL = "assay";

  /** The limit on pending notifications. Further ones are merged into one per topic. */
  private static final int PENDING_MAX = 5_000;

  private static final Duration GATHER = Duration.ofMillis(3);
  private static final Duration RETRY = Duration.ofSeconds(1);
  private static final int PING_TIMEOUT_S = 5;

  public interface Listener {
    /**
     * Called when something has changed.
     *
     * @param topic the kind of object that changed, for example job, device or offer
     * @param id the object's id, or empty if any object of the topic may have changed
     */
    void onChange(String topic, String id);

    /** Called after the listening connection opens, since notifications may have been lost. */
    void onGap();
  }

  private final Database database;
  private final List<Listener> listeners = new CopyOnWriteArrayList<>();
  private final Set<String> pending = ConcurrentHashMap.newKeySet();
  private final Thread sending;
  private final Thread receiving;
  private volatile boolean closed;

  public ChangeNotifier(Database database) {
    this.database = database;
    this.sending = Thread.ofVirtual().name("notifier-out").unstarted(this::send);
    this.receiving = Thread.ofPlatform().daemon().name("notifier-in").unstarted(this::receive);
  }

  public void start() {
    sending.start();
    receiving.start();
  }

  public void add(Listener listener) {
    listeners.add(listener);
  }

  /**
   * Calls the action with the id in each notification of the topic. The id is "" if any object may
   * have changed, for example after a reconnect.
   */
  public void on(String watched, Consumer<String> action) {
    add(
        new Listener() {
          @Override
          public void onChange(String topic, String id) {
            if (topic.equals(watched)) {
              action.accept(id);
            }
          }

          @Override
          public void onGap() {
            action.accept("");
          }
        });
  }

  public void remove(Listener listener) {
    listeners.remove(listener);
  }

  /** Queues a notification. The caller must already have committed the change. */
  public void publish(String topic, Collection<String> ids) {
    if (pending.size() + ids.size() > PENDING_MAX) {
      pending.add(topic + " "); // An empty id means the whole topic.
    } else {
      ids.forEach(id -> pending.add(topic + " " + id));
    }
    LockSupport.unpark(sending);
  }

  private void send() {
    while (!closed) {
      if (pending.isEmpty()) {
        LockSupport.parkNanos(RETRY.toNanos());
        continue;
      }
      LockSupport.parkNanos(GATHER.toNanos());
      List<String> now = List.copyOf(pending);
      now.forEach(pending::remove);
      try {
        notify(now);
      } catch (RuntimeException e) {
        LOG.debug("{} messages will be sent again", now.size(), e);
        pending.addAll(now);
        LockSupport.parkNanos(RETRY.toNanos());
      }
    }
  }

  private void notify(List<String> messages) {
    database.transaction(tx -> {
      tx.sql("SET LOCAL synchronous_commit=off").update();
      return tx.sql(
              "SELECT count(pg_notify(?, r)) FROM unnest(?) AS r",
              CHANNEL,
              messages.toArray(String[]::new))
          .query()
          .singleValue();
    });
  }

  private void receive() {
    while (!closed) {
      try (Connection connection = database.dedicated();
          Statement listen = connection.createStatement()) {
        listen.execute("LISTEN " + CHANNEL);
        PGConnection wire = connection.unwrap(PGConnection.class);
        listeners.forEach(Listener::onGap);
        while (!closed) {
          PGNotification[] received = wire.getNotifications((int) RETRY.toMillis());
          for (PGNotification message : received == null ? new PGNotification[0] : received) {
            dispatch(message.getParameter());
          }
          // Ping, because a server whose host dies does not close the connection.
          if ((received == null || received.length == 0) && !connection.isValid(PING_TIMEOUT_S)) {
            break;
          }
        }
      } catch (SQLException | RuntimeException e) {
        // This also catches a listener's failure to reload its state in onGap.
        LOG.debug("the listening connection broke", e);
        LockSupport.parkNanos(RETRY.toNanos());
      }
    }
  }

  private void dispatch(String message) {
    int space = message.indexOf(' ');
    String topic = space < 0 ? message : message.substring(0, space);
    String id = space < 0 ? "" : message.substring(space + 1);
    for (Listener listener : new ArrayList<>(listeners)) {
      try {
        listener.onChange(topic, id);
      } catch (RuntimeException e) {
        LOG.warn("on \"{}\": {}", message, e.getMessage());
      }
    }
  }

  @Override
  public void close() {
    closed = true;
    LockSupport.unpark(sending);
    try {
      sending.join(Duration.ofSeconds(2));
      receiving.join(Duration.ofSeconds(3));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
