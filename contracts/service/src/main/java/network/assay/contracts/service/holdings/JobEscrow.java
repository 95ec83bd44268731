package network.assay.contracts.service.holdings;

import static network.assay.contracts.service.Amounts.dollars;

import java.math.BigInteger;
import java.util.List;
import network.assay.contracts.service.holdings.Holding.Kind;

/** The summary of a consumer's jobs and rentals that have no verdict yet. */
public record JobEscrow(BigInteger amount, List<Job> jobs) {
  /**
   * A job with funds in escrow.
   *
   * @param refundableAfter the chain time after which anyone can refund it, unless it has advanced
   */
  public record Job(String id, BigInteger escrow, long refundableAfter) {}

  static JobEscrow of(List<Holding> all) {
    List<Holding> held =
        all.stream()
            .filter(each -> each.kind() == Kind.JOB || each.kind() == Kind.METERED_JOB)
            .toList();
    return new JobEscrow(
        Holding.sum(held),
        held.stream()
            .map(each -> new Job(each.id(), each.amount(), each.returnsAt().orElseThrow() - 1))
            .toList());
  }

  String text() {
    return "%s in %d %s"
        .formatted(
            dollars(amount), jobs.size(), jobs.size() == 1 ? "job or rental" : "jobs and rentals");
  }
}
