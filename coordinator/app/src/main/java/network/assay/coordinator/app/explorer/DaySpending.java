package network.assay.coordinator.app.explorer;

import java.math.BigInteger;
import java.util.List;
import network.assay.contracts.protocol.Address;
import network.assay.coordinator.app.figures.Span;
import network.assay.coordinator.app.store.Transaction;

/**
 * What a wallet paid on one day in UTC, after refunds, from the chain's events.
 *
 * @param inference counts when a provider claims it, and includes the wallet's hosted keys
 * @param jobs with rentals, which count when they end
 * @param questions count unless they are open or were refunded
 */
public record DaySpending(String day, BigInteger inference, BigInteger jobs, BigInteger questions) {
  private static final String QUERY =
      """
      WITH payers (account) AS (SELECT ?::bytea UNION ALL SELECT account FROM api_keys WHERE wallet=?),
      own AS (SELECT session FROM network_events JOIN payers USING (account) WHERE kind='SESSION_OPENED'),
      paid (at_s, inference, jobs, questions) AS (
        SELECT at_s, amount, 0, 0 FROM network_events JOIN own USING (session) WHERE kind='SESSION_CHARGED'
        UNION ALL
        SELECT e.at_s, -e.refund, 0, 0 FROM network_events e
          LEFT JOIN inference_receipts r ON r.id=e.request
          JOIN own ON own.session=coalesce(e.session, r.session)
          WHERE e.kind IN ('RESPONSE_FAILED', 'CHARGE_REFUNDED')
        UNION ALL
        SELECT ended_s, 0, paid, 0 FROM network_settled WHERE consumer=? AND paid>0
        UNION ALL
        SELECT ended_s, 0, 0, fee FROM network_questions WHERE asker=? AND status NOT IN ('OPEN', 'REFUNDED'))
      SELECT to_char(to_timestamp(at_s) AT TIME ZONE 'UTC', 'YYYY-MM-DD') AS day,
             sum(inference) AS inference, sum(jobs) AS jobs, sum(questions) AS questions
      FROM paid WHERE at_s>=? GROUP BY 1 ORDER BY 1 DESC
      """;

  /** Newest first. */
  public static List<DaySpending> of(Transaction tx, Span span, Address consumer) {
    return since(tx, span.fromS(), consumer);
  }

  /** All that a wallet has paid for inference, jobs and rentals. */
  public static BigInteger total(Transaction tx, Address consumer) {
    return since(tx, 0, consumer).stream()
        .map(day -> day.inference().add(day.jobs()))
        .reduce(BigInteger.ZERO, BigInteger::add);
  }

  private static List<DaySpending> since(Transaction tx, long fromS, Address consumer) {
    return tx.sql(QUERY, consumer, consumer, consumer, consumer, fromS)
        .query((row, _) ->
            new DaySpending(
                row.getString("day"),
                Rows.amount(row, "inference"),
                Rows.amount(row, "jobs"),
                Rows.amount(row, "questions")))
        .list();
  }
}
