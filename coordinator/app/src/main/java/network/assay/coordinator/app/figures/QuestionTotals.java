package network.assay.coordinator.app.figures;

import io.swagger.v3.oas.annotations.media.Schema;
import java.math.BigInteger;
import network.assay.coordinator.app.store.Transaction;
import org.jspecify.annotations.Nullable;

/** The questions that were asked in a span, by their present status. */
public record QuestionTotals(
    long fromS,
    long toS,
    @Schema(description = "The last block that was read for every router; absent before the first")
        @Nullable Long throughBlock,
    long asked,
    @Schema(description = "Neither answered nor refunded, even if expired") long open,
    long decided,
    long undecided,
    long steerable,
    long cut,
    long refunded,
    @Schema(description = "Token base units that askers paid, before refunds") BigInteger fees,
    BigInteger feesRefunded) {

  private static final String SUMS =
      """
      SELECT count(*) AS asked,
        count(*) FILTER (WHERE status='OPEN') AS open,
        count(*) FILTER (WHERE status='DECIDED') AS decided,
        count(*) FILTER (WHERE status='UNDECIDED') AS undecided,
        count(*) FILTER (WHERE status='STEERABLE') AS steerable,
        count(*) FILTER (WHERE status='CUT') AS cut,
        count(*) FILTER (WHERE status='REFUNDED') AS refunded,
        coalesce(sum(fee), 0) AS fees,
        coalesce(sum(fee) FILTER (WHERE status='REFUNDED'), 0) AS fees_refunded,
        (SELECT min(tip) FROM (SELECT max(number) AS tip FROM follower_block WHERE starts_with(follower, ?)
                               GROUP BY follower) tips) AS through_block
      FROM network_questions WHERE asked_s>=? AND asked_s<?
      """;

  static QuestionTotals of(Transaction tx, Span span) {
    return tx.sql(SUMS, QuestionFeed.NAME_PREFIX, span.fromS(), span.toS())
        .query((row, _) ->
            new QuestionTotals(
                span.fromS(),
                span.toS(),
                row.getObject("through_block", Long.class),
                row.getLong("asked"),
                row.getLong("open"),
                row.getLong("decided"),
                row.getLong("undecided"),
                row.getLong("steerable"),
                row.getLong("cut"),
                row.getLong("refunded"),
                row.getBigDecimal("fees").toBigIntegerExact(),
                row.getBigDecimal("fees_refunded").toBigIntegerExact()))
        .single();
  }
}
