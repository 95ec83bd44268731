package network.assay.contracts.service.holdings;

import static network.assay.contracts.service.Amounts.dollars;

import java.math.BigInteger;
import java.util.List;
import network.assay.contracts.service.holdings.Holding.Kind;

/** The summary of a consumer's open inference sessions. */
public record SessionEscrow(BigInteger amount, List<Session> sessions) {
  /**
   * An open session.
   *
   * @param balance the budget that no committed window has charged yet
   * @param refundableAfter the chain time after which anyone can return the balance to the wallet
   */
  public record Session(String id, BigInteger balance, long refundableAfter) {}

  static SessionEscrow of(List<Holding> all) {
    List<Holding> held = all.stream().filter(each -> each.kind() == Kind.SESSION).toList();
    return new SessionEscrow(
        Holding.sum(held),
        held.stream()
            .map(each -> new Session(each.id(), each.amount(), each.returnsAt().orElseThrow() - 1))
            .toList());
  }

  String text() {
    return "%s in %d inference session%s"
        .formatted(dollars(amount), sessions.size(), sessions.size() == 1 ? "" : "s");
  }
}
