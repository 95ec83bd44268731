package network.assay.agent.app;

import static network.assay.contracts.service.Amounts.dollars;

import java.math.BigInteger;
import java.time.Instant;
import java.time.LocalDate;
import java.util.List;
import network.assay.agent.app.inference.journal.ExpiredPay;
import network.assay.contracts.protocol.Bytes32;

/** A provider's pay and losses in a period, from the contracts' events. */
record PayHistory(List<Held> held, List<Day> days, List<Failure> failures) {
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
   * @param inference the pay that was released, after fees and debt
   * @param jobs the pay of jobs and rentals that was credited, after fees
   * @param lost refunds, penalties, slashed stake and expired pay
   */
  record Day(LocalDate date, BigInteger inference, BigInteger jobs, BigInteger lost) {
    Day with(List<ExpiredPay.Day> expired) {
      var ofDay = expired.stream().filter(day -> day.date().equals(date.toString())).toList();
      return new Day(date, inference, jobs, lost.add(ExpiredPay.total(ofDay)));
    }
  }

  /** A response that was refunded. {@code lost} is the refund and the penalty. */
  record Failure(LocalDate date, Bytes32 request, BigInteger lost, String reason) {}

  /** Adds the losses that only the agent knows. */
  PayHistory with(List<ExpiredPay.Day> expired) {
    return new PayHistory(held, days.stream().map(day -> day.with(expired)).toList(), failures);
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
    String row = "%n%-12s  %14s  %14s  %14s";
    text.append(row.formatted("day (UTC)", "inference pay", "job pay", "lost"));
    days.forEach(day ->
        text.append(
            row.formatted(
                day.date(), dollars(day.inference()), dollars(day.jobs()), dollars(day.lost()))));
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
