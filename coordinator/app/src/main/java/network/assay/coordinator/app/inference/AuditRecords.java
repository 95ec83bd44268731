package network.assay.coordinator.app.inference;

import java.util.Map;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import network.assay.contracts.protocol.Bytes32;
import org.springframework.jdbc.core.simple.JdbcClient;

/** Counts each model's audited receipts. */
public final class AuditRecords {
  private static final long AGE_MAX_MS = 10_000;

  /** How the audits of a model's responses ended. */
  public record Counts(long passed, long failed) {}

  private final JdbcClient jdbc;
  private final LongSupplier clockMs;
  private Map<Bytes32, Counts> counts = Map.of();
  private long validUntilMs = Long.MIN_VALUE;

  AuditRecords(JdbcClient jdbc, LongSupplier clockMs) {
    this.jdbc = jdbc;
    this.clockMs = clockMs;
  }

  public synchronized Counts of(Bytes32 model) {
    if (clockMs.getAsLong() > validUntilMs) {
      // The model is the fourth word of a session.
      counts =
          jdbc
              .sql(
                  """
                  SELECT substring(s.words FROM 97 FOR 32), count(*) FILTER (WHERE audit_state = 'PASSED'),
                         count(*) FILTER (WHERE audit_state = 'FAILED')
                  FROM inference_receipts r JOIN inference_sessions s ON s.id = r.session
                  WHERE audit_state IN ('PASSED', 'FAILED') GROUP BY 1
                  """)
              .query((row, _) ->
                  Map.entry(
                      Bytes32.of(row.getBytes(1)), new Counts(row.getLong(2), row.getLong(3))))
              .list()
              .stream()
              .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
      validUntilMs = clockMs.getAsLong() + AGE_MAX_MS;
    }
    return counts.getOrDefault(model, new Counts(0, 0));
  }
}
