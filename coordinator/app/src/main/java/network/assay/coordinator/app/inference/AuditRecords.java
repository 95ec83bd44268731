package network.assay.coordinator.app.inference;

import java.util.Map;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import network.assay.contracts.protocol.Bytes32;
import org.springframework.jdbc.core.simple.JdbcClient;

/** The counts of each model's audited receipts, which a trigger in the database keeps. */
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
      counts =
          jdbc
              .sql("SELECT model, passed, failed FROM inference_audit_counts")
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
