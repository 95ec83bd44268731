package network.assay.coordinator.app.inference;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.IntSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import network.assay.contracts.wire.Replicas;
import network.assay.oracle.inference.routing.Router;
import org.springframework.jdbc.core.simple.JdbcClient;

/**
 * The coordinators that share this database. They learn of each other only through its table {@code
 * inference_replicas}.
 */
final class ReplicaDirectory {
  private static final Duration YOUNG = Duration.ofMinutes(2);
  private static final Duration POLL = Duration.ofMillis(100);
  private static final int POLLS_MAX = 50;

  private record Row(String id, int devices, Set<String> paused) {}

  private final String id = UUID.randomUUID().toString();
  private final JdbcClient jdbc;
  private volatile List<Row> others = List.of();
  private volatile long catchUpUntilNs = System.nanoTime() + YOUNG.toNanos();

  ReplicaDirectory(JdbcClient jdbc) {
    this.jdbc = jdbc;
  }

  String id() {
    return id;
  }

  /** Renews this replica's row, and reads the others. */
  void renew(int devices, Set<Router.Target> paused) {
    jdbc.sql(
            "INSERT INTO inference_replicas VALUES (?, now(), ?, ?) ON CONFLICT (id) DO UPDATE SET seen_at = now(), devices = excluded.devices, paused = excluded.paused")
        .params(
            id,
            devices,
            paused.stream().map(ReplicaDirectory::name).collect(Collectors.joining(" ")))
        .update();
    jdbc.sql("DELETE FROM inference_replicas WHERE seen_at < now() - interval '10 seconds'")
        .update();
    others =
        jdbc.sql(
                "SELECT id, devices, paused FROM inference_replicas WHERE id <> ? ORDER BY id LIMIT 63")
            .param(id)
            .query((row, _) ->
                new Row(row.getString(1), row.getInt(2), Set.of(row.getString(3).split(" ", -1))))
            .list();
  }

  Replicas listing() {
    return Replicas.newBuilder()
        .setAnswering(id)
        .addAllAll(Stream.concat(Stream.of(id), others.stream().map(Row::id)).sorted().toList())
        .build();
  }

  boolean isPausedElsewhere(Router.Target offer) {
    return others.stream().anyMatch(other -> other.paused.contains(name(offer)));
  }

  /**
   * Consumers reach a new replica as soon as agents do. Its first requests therefore wait briefly
   * for the devices that the others have.
   */
  void catchUp(IntSupplier devices) {
    for (int poll = 0; System.nanoTime() - catchUpUntilNs < 0; poll++) {
      if (poll == POLLS_MAX
          || others.stream().allMatch(other -> other.devices <= devices.getAsInt())
          || !Futures.pause(POLL)) {
        catchUpUntilNs = System.nanoTime();
      }
    }
  }

  private static String name(Router.Target offer) {
    return offer.device().hex() + ":" + offer.model().hex();
  }
}
