package network.assay.contracts.service.rewards;

import java.math.BigInteger;
import java.util.Optional;
import java.util.function.Function;
import network.assay.contracts.client.reports.Distributor;
import network.assay.contracts.client.reports.Distributor.Published;
import network.assay.contracts.client.reports.RewardCalls;
import network.assay.contracts.client.reports.RewardRoot;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.rewards.RewardLedger;

/**
 * An account's rewards in one distributor, in token base units.
 *
 * @param pending in a root that can still be vetoed, until the chain time {@code pendingUntilS}
 * @param unfunded earned, but waiting for funds or routed fees
 * @param ledger that of the claimable root
 */
public record AccountRewards(
    BigInteger claimed,
    BigInteger claimable,
    BigInteger pending,
    Optional<Long> pendingUntilS,
    BigInteger unfunded,
    RewardLedger ledger) {

  public static AccountRewards read(RewardCalls calls, Distributor distributor, Address account) {
    return read(distributor, account, calls::ledger);
  }

  public static AccountRewards read(
      Distributor distributor, Address account, Function<RewardRoot, RewardLedger> ledgers) {
    Bytes32 claimableRoot = distributor.claimableRoot();
    Optional<Published> newest = distributor.published(distributor.weeks().standing());
    Optional<Published> waiting = newest.filter(each -> !each.root().root().equals(claimableRoot));
    RewardLedger latest = ledger(ledgers, newest);
    RewardLedger current =
        waiting.isEmpty()
            ? latest
            : ledger(
                ledgers,
                distributor
                    .published(waiting.get().root().previousWeek())
                    .filter(each -> each.root().root().equals(claimableRoot)));
    BigInteger claimed = distributor.claimed(account);
    BigInteger released = current.account(account).amount().max(claimed);
    BigInteger pending = latest.account(account).amount().subtract(released).max(BigInteger.ZERO);
    return new AccountRewards(
        claimed,
        released.subtract(claimed),
        pending,
        waiting.filter(_ -> pending.signum() > 0).map(Published::claimableFromS),
        latest.account(account).unfunded(),
        current);
  }

  private static RewardLedger ledger(
      Function<RewardRoot, RewardLedger> ledgers, Optional<Published> published) {
    return published.map(Published::root).map(ledgers).orElse(RewardLedger.EMPTY);
  }
}
