package network.assay.coordinator.app.store;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.JobIds;
import tools.jackson.databind.json.JsonMapper;

/** Stores the orders' webhooks, and the queue of messages to deliver to them. */
public final class Webhooks {
  private static final JsonMapper JSON = JsonMapper.builder().build();

  private Webhooks() {}

  public static void put(Transaction tx, Bytes32 orderHash, String url, byte[] secret) {
    tx.sql(
            "INSERT INTO webhooks(order_hash, url, secret) VALUES (?,?,?) ON CONFLICT (order_hash)"
                + " DO UPDATE SET url=excluded.url, secret=excluded.secret",
            orderHash,
            url,
            secret)
        .update();
  }

  /** Queues a message for each event whose order has a webhook. */
  static void enqueue(Transaction tx, List<JobEvent> events, long atS) {
    Set<Long> named = events.stream().map(JobEvent::jobId).collect(Collectors.toSet());
    Map<Long, byte[]> wanted = new LinkedHashMap<>();
    tx.sql(
            "SELECT a.job_id, a.order_hash FROM attempts a JOIN webhooks w USING (order_hash)"
                + " WHERE a.job_id=ANY(?)")
        .param(named.toArray(Long[]::new))
        .query((row, _) -> Map.entry(row.getLong(1), row.getBytes(2)))
        .list()
        .forEach(entry -> wanted.put(entry.getKey(), entry.getValue()));
    for (JobEvent event : events) {
      byte[] orderHash = wanted.get(event.jobId());
      if (orderHash != null) {
        tx.sql(
                "INSERT INTO deliveries(order_hash, body) VALUES (?,?)",
                orderHash,
                body(event, Bytes32.of(orderHash), atS))
            .update();
      }
    }
  }

  private static String body(JobEvent event, Bytes32 orderHash, long atS) {
    Map<String, Object> data = new LinkedHashMap<>();
    data.put("orderHash", orderHash.hex());
    data.put("jobId", JobIds.text(event.jobId()));
    data.put("event", event.name());
    data.put("block", event.block());
    data.put("transaction", event.txHash());
    data.put("values", event.values());
    Map<String, Object> out = new LinkedHashMap<>();
    out.put("type", type(event.name()));
    out.put("timestamp", java.time.Instant.ofEpochSecond(atS).toString());
    out.put("data", data);
    return JSON.writeValueAsString(out);
  }

  /** Converts an event's name to a message type, such as JobFunded to job.funded. */
  private static String type(String event) {
    return event.replaceAll("(?<!^)([A-Z])", ".$1").toLowerCase(Locale.ROOT);
  }

  public record Delivery(
      long id, Bytes32 orderHash, String url, byte[] secret, String body, int tries) {}

  /**
   * Claims due messages for {@code term}, after which any coordinator may send them again.
   *
   * @return the messages, whose {@code tries} includes this attempt
   */
  public static List<Delivery> claim(Transaction tx, Duration term, int max) {
    return tx.sql(
            "WITH due AS MATERIALIZED (SELECT id AS i FROM deliveries WHERE state='DUE'"
                + " AND next_at<=clock_timestamp() ORDER BY next_at LIMIT ? FOR UPDATE SKIP LOCKED)"
                + " UPDATE deliveries d SET tries=tries+1,"
                + " next_at=clock_timestamp() + ? * interval '1 millisecond'"
                + " FROM due, webhooks w WHERE d.id=due.i AND w.order_hash=d.order_hash"
                + " RETURNING d.id, d.order_hash, w.url, w.secret, d.body, d.tries",
            max,
            term.toMillis())
        .query((row, _) ->
            new Delivery(
                row.getLong(1),
                Bytes32.of(row.getBytes(2)),
                row.getString(3),
                row.getBytes(4),
                row.getString(5),
                row.getInt(6)))
        .list();
  }

  public static void done(Transaction tx, long id, String answer) {
    tx.sql("UPDATE deliveries SET state='DONE', answer=? WHERE id=?", answer, id).update();
  }

  /** Records a failed delivery, and schedules a retry after the given delay. */
  public static void again(Transaction tx, long id, Duration after, String answer) {
    tx.sql(
            "UPDATE deliveries SET next_at=clock_timestamp() + ? * interval '1 millisecond', answer=?"
                + " WHERE id=? AND state='DUE'",
            after.toMillis(),
            answer,
            id)
        .update();
  }

  /** Marks a message as undeliverable, which ends its retries. */
  public static void giveUp(Transaction tx, long id, String answer) {
    tx.sql(
            "UPDATE deliveries SET state='GIVEN_UP', answer=? WHERE id=? AND state='DUE'",
            answer,
            id)
        .update();
  }
}
