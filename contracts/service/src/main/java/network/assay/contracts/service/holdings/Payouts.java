package network.assay.contracts.service.holdings;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import network.assay.contracts.bindings.abi.InferenceMarketAbi.WindowQueued;
import network.assay.contracts.client.assay.InferenceCalls;
import network.assay.contracts.client.assay.InferenceState;
import network.assay.contracts.client.assay.SettlementCalls;
import network.assay.contracts.client.reports.Distributor;
import network.assay.contracts.client.reports.RewardCalls;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.service.holdings.Holding.Kind;
import network.assay.contracts.service.rewards.AccountRewards;

/** Pay, refunds and rewards that are on their way to an account's credit. */
record Payouts(AccountHistory history, Address account, long nowS) {
  /** The release time of a window that the oracles have not cleared. */
  private static final long NOT_CLEARED = (1L << 40) - 1;

  List<Holding> ofJobs(SettlementCalls settlement) {
    return List.of(
        Holding.of(Kind.CLAIMABLE, "", settlement.claimable(account).amount(), "")
            .releasedAt(nowS, id -> settlement.claim(id, account)),
        Holding.of(
            Kind.PENDING,
            "",
            settlement.pending(account).amount(),
            "It is due when its jobs' challenge windows end."));
  }

  List<Holding> ofInference(InferenceCalls market) {
    InferenceState.Account seller = market.account(account);
    List<Holding> all = new ArrayList<>();
    if (seller.windowsHeld() > 0) {
      history
          .events(market.domain().verifyingContract(), WindowQueued.TYPE)
          .toList()
          .reversed()
          .stream()
          .flatMap(queued -> window(market, queued.id()).stream())
          .limit(seller.windowsHeld())
          .forEach(all::add);
    }
    if (all.size() < seller.windowsHeld()) {
      history.addGap("the pay of some inference windows. See assay agent earnings.");
    }
    all.add(
        Holding.of(Kind.RESERVE, "", seller.reserve(), "To free it: assay agent inference leave"));
    return all;
  }

  private static Optional<Holding> window(InferenceCalls market, Bytes32 window) {
    InferenceState.Window state = market.window(window);
    if (state.phase() != InferenceState.Phase.OPEN) {
      return Optional.empty();
    }
    Holding pay =
        Holding.of(
            Kind.HELD_PAY,
            window.hex(),
            state.pay(),
            "It is paid after its audits, less fees and penalties.");
    long afterS = market.releasableAfter(window);
    return Optional.of(
        afterS >= NOT_CLEARED ? pay : pay.releasedAt(afterS + 1, id -> market.release(id, window)));
  }

  List<Holding> rewards(RewardCalls calls) {
    List<Holding> all = new ArrayList<>();
    for (Distributor source : calls.distributors()) {
      AccountRewards rewards =
          AccountRewards.read(
              source, account, root -> calls.ledger(root, history.index()::rewardPage));
      String name = source.source().name().toLowerCase(Locale.ROOT);
      all.add(
          Holding.of(Kind.REWARD, name, rewards.claimable(), "")
              .releasedAt(nowS, id -> source.claim(id, account, rewards.ledger())));
      all.add(
          new Holding(
              Kind.REWARD,
              name,
              rewards.pending(),
              "It can still be vetoed.",
              rewards.pendingUntilS(),
              Optional.empty()));
    }
    return all;
  }
}
