package network.assay.coordinator.client;

import java.math.BigInteger;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import network.assay.contracts.client.governance.Units;

/**
 * The cost of each order for work that was ordered again after its device failed. Amounts are in
 * token base units, as the coordinator reports them.
 */
public record WorkAccount(List<Part> orders) {
  public WorkAccount {
    orders = List.copyOf(orders);
  }

  /**
   * One of the work's orders.
   *
   * @param escrow the amount paid in
   * @param held the amount that is not yet paid out or refunded
   * @param deadlineS the chain time after which the held amount is refunded, if nothing is
   *     delivered
   */
  public record Part(
      String orderHash,
      String jobId,
      String device,
      String state,
      BigInteger escrow,
      BigInteger paid,
      BigInteger refunded,
      BigInteger held,
      long deadlineS) {

    static Part of(JobStatus status, BigInteger amount) {
      JobStatus.Attempt newest = status.newest();
      BigInteger escrow =
          newest.metered().map(metered -> new BigInteger(metered.funded())).orElse(amount);
      BigInteger paid = new BigInteger(newest.paid());
      BigInteger refunded = new BigInteger(newest.refunded());
      BigInteger held =
          status.settled() ? BigInteger.ZERO : escrow.subtract(paid).subtract(refunded);
      return new Part(
          status.orderHash(),
          newest.jobId(),
          newest.device(),
          status.state(),
          escrow,
          paid,
          refunded,
          held.max(BigInteger.ZERO),
          newest.deadlineS());
    }

    Map<String, Object> json() {
      Map<String, Object> out = new LinkedHashMap<>();
      out.put("orderHash", orderHash);
      out.put("jobId", jobId);
      out.put("device", device);
      out.put("state", state);
      out.put("escrow", escrow.toString());
      out.put("paid", paid.toString());
      out.put("refunded", refunded.toString());
      out.put("held", held.toString());
      out.put("deadlineS", deadlineS);
      return out;
    }

    String line() {
      String money =
          held.signum() > 0
              ? "%s held; back after %s"
                  .formatted(Units.dollars(held), Instant.ofEpochSecond(deadlineS))
              : "%s paid, %s back".formatted(Units.dollars(paid), Units.dollars(refunded));
      return "%s on %s: %s, %s".formatted(orderHash, device, state, money);
    }
  }

  public BigInteger paid() {
    return sum(Part::paid);
  }

  public BigInteger refunded() {
    return sum(Part::refunded);
  }

  public BigInteger held() {
    return sum(Part::held);
  }

  private BigInteger sum(Function<Part, BigInteger> amount) {
    return orders.stream().map(amount).reduce(BigInteger.ZERO, BigInteger::add);
  }

  /** Returns a human-readable summary with one line for each order. */
  public String text() {
    return "its device died, and the work was ordered again:\n"
        + orders.stream().map(part -> "  " + part.line()).collect(Collectors.joining("\n"));
  }

  /** Adds the totals and each order to a summary: as objects for JSON, otherwise as lines. */
  public void putInto(Map<String, Object> summary, boolean json) {
    summary.put("paid", paid().toString());
    summary.put("refunded", refunded().toString());
    summary.put("held", held().toString());
    for (int i = 0; i < orders.size() && !json; i++) {
      summary.put("order " + (i + 1), orders.get(i).line());
    }
    if (json) {
      summary.put("orders", orders.stream().map(Part::json).toList());
    }
  }
}
