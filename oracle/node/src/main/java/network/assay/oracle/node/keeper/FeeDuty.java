package network.assay.oracle.node.keeper;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.AssayEvent;
import network.assay.contracts.client.assay.FeeCalls;
import network.assay.contracts.client.assay.SettlementCalls;
import network.assay.oracle.verify.Check;

/** Claims final fees, routes them, and pays the oracles, once in each pay period. */
final class FeeDuty implements Duty {
  /** The inference market's events are not followed, so its fees are found by this check. */
  private static final long IDLE_S = 3_600;

  private static final BigInteger BPS = BigInteger.valueOf(10_000);

  private final AssayContracts contracts;
  private final FeeCalls fees;
  private final long bucketS;
  private final LongSupplier cycleS;

  /**
   * @param cycleS the time in which every committee member has a turn
   */
  FeeDuty(AssayContracts contracts, LongSupplier cycleS) {
    this.contracts = contracts;
    this.fees = contracts.fees();
    this.bucketS = Long.parseLong(contracts.deployment().argument("JobMarket", "bucketS"));
    this.cycleS = cycleS;
  }

  @Override
  public String name() {
    return "fees";
  }

  @Override
  public boolean isRecurring() {
    return true;
  }

  @Override
  public Optional<Check> after(AssayEvent event) {
    return switch (event) {
      case AssayEvent.ReportAccepted _, AssayEvent.VoucherPaid _, AssayEvent.DisputeResolved _ ->
          Optional.of(Check.NETWORK_NOW);
      default -> Optional.empty();
    };
  }

  /**
   * Collecting starts a cycle of turns before the payment is due. Otherwise anyone could keep the
   * fees from ever being routed, by calling {@code pay} on dust at the start of each period.
   */
  @Override
  public Plan plan(String subject, long nowS) {
    long payableFromS = fees.payableFromS();
    long collectFromS = payableFromS - cycleS.getAsLong();
    if (nowS < collectFromS) {
      return Plan.waitUntil(collectFromS);
    }
    List<Call> calls = collectingCalls();
    long nextS = hasPendingFees() ? Math.ceilDiv(nowS, bucketS) * bucketS + 1 : Long.MAX_VALUE;
    BigInteger funds = contracts.money().credit(contracts.deployment().place("OracleStake"));
    if (funds.signum() > 0 && nowS >= payableFromS) {
      calls.add(Call.collecting("pay-oracles", contracts.oracleStake()::pay, funds));
    } else if (funds.signum() > 0) {
      nextS = Math.min(nextS, payableFromS);
    }
    return new Plan(calls, Math.min(nextS, nowS + IDLE_S));
  }

  private List<Call> collectingCalls() {
    List<Call> calls = new ArrayList<>();
    List<SettlementCalls> settlements = fees.settlements();
    for (SettlementCalls settlement : settlements) {
      BigInteger claimable = settlement.claimable(fees.router()).amount();
      if (claimable.signum() > 0) {
        calls.add(
            Call.collecting(
                "claim-fees-" + settlements.indexOf(settlement),
                id -> settlement.claim(id, fees.router()),
                oraclesShare(fees, claimable)));
      }
    }
    routing(contracts).ifPresent(calls::add);
    return calls;
  }

  /** The call that splits the fees that have reached the router, if there are any. */
  static Optional<Call> routing(AssayContracts contracts) {
    FeeCalls fees = contracts.fees();
    return Optional.of(contracts.money().credit(fees.router()))
        .filter(unrouted -> unrouted.signum() > 0)
        .map(unrouted -> Call.collecting("route-fees", fees::route, oraclesShare(fees, unrouted)));
  }

  private boolean hasPendingFees() {
    return contracts.settlement().pending(fees.router()).amount().signum() > 0;
  }

  private static BigInteger oraclesShare(FeeCalls fees, BigInteger amount) {
    return amount.multiply(BigInteger.valueOf(fees.oracleBps())).divide(BPS);
  }
}
