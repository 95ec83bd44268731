package network.assay.agent.app;

import static network.assay.contracts.service.Amounts.dollars;

import java.math.BigInteger;
import java.time.Instant;
import java.time.LocalDate;
import java.util.List;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.inference.AuditFailure;

/** A provider's inference pay in a period, from the market's events. */
record InferencePay(List<Held> held, List<Day> days, List<Failure> failures) {
  /**
   * A window whose pay is not released yet.
   *
   * @param pay before fees and debt
   * @param holdUntil chain time; audits can delay the release beyond it
   */
  record Held(Bytes32 window, BigInteger pay, long holdUntil) {}

  /**
   * A day in UTC.
   *
   * @param paid what became withdrawable, after fees and debt
   * @param lost refunds and penalties
   */
  record Day(LocalDate date, BigInteger paid, BigInteger lost) {}

  /** A response that was refunded. {@code lost} is the refund and the penalty. */
  record Failure(LocalDate date, Bytes32 request, BigInteger lost, String reason) {}

  static String reason(int kind) {
    return switch (kind) {
      case AuditFailure.SAMPLED -> "it failed a random audit, or was withheld from it";
      case AuditFailure.REQUESTED ->
          "it failed the audit that its consumer paid for, or was withheld from it";
      case AuditFailure.CONTRADICTION -> "its token counts contradict its transcript";
      case AuditFailure.UNJUDGED ->
          "the oracles could not judge it, so it was refunded without a penalty";
      case AuditFailure.INVALID -> "a complaint showed that it is invalid";
      case AuditFailure.ROUNDED_UP -> "it failed an audit, and was drawn for the minimum penalty";
      default -> "a failure of kind " + kind;
    };
  }

  String text() {
    StringBuilder text = new StringBuilder();
    if (!held.isEmpty()) {
      BigInteger pay = held.stream().map(Held::pay).reduce(BigInteger.ZERO, BigInteger::add);
      long lastS = held.stream().mapToLong(Held::holdUntil).max().orElseThrow();
      text.append(
          "held          %s before fees, until %s or the end of its audits%n"
              .formatted(dollars(pay), Instant.ofEpochSecond(lastS)));
    }
    String row = "%n%-12s  %14s  %14s";
    text.append(row.formatted("day (UTC)", "inference pay", "lost"));
    days.forEach(
        day -> text.append(row.formatted(day.date(), dollars(day.paid()), dollars(day.lost()))));
    if (!failures.isEmpty()) {
      text.append(System.lineSeparator());
    }
    for (Failure failure : failures) {
      text.append(
          "%n%s  %s cost %s: %s"
              .formatted(
                  failure.date(), failure.request(), dollars(failure.lost()), failure.reason()));
    }
    return text.toString();
  }
}
