package network.assay.contracts.cli.network;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import network.assay.contracts.bindings.abi.InferenceMarketAbi;
import network.assay.contracts.cli.network.Outcome.Wait;
import network.assay.contracts.client.assay.ContractCall;
import network.assay.contracts.client.assay.InferenceCalls;
import network.assay.contracts.client.governance.Draft;
import network.assay.contracts.client.governance.GovernanceException;
import network.assay.contracts.client.governance.InferenceDrafts;
import network.assay.contracts.client.governance.Proposal;
import network.assay.contracts.client.rpc.LogFilter;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.service.holdings.Holding;
import network.assay.contracts.service.holdings.Holdings;
import network.assay.contracts.service.wallet.Chain;

/** Resolves the windows of inference whose committee has lost its quorum with the lost keys. */
record LostWindows(TeamFunds funds, Governing governing, List<Address> lost) {
  /** Two hours of 32 models. A larger proposal may exceed a transaction's gas. */
  private static final int BATCH_MAX = 64;

  /** Takes the steps that are due, and returns what must wait. */
  List<Wait> resolve() throws IOException {
    List<Wait> waits = new ArrayList<>();
    for (InferenceCalls market : funds.chain().contracts().inferenceMarkets()) {
      if (market.params().clears()) {
        for (Address provider : providers(market)) {
          tryToResolve(market, provider).ifPresent(waits::add);
        }
      }
    }
    return waits;
  }

  private List<Address> providers(InferenceCalls market) {
    var joined = InferenceMarketAbi.ProviderJoined.TYPE;
    LogFilter filter = LogFilter.of(List.of(market.domain().verifyingContract())).events(joined);
    return funds
        .rpc()
        .logs()
        .keptIn(funds.folder().root().resolve(".assay/events"))
        .all(filter, funds.chain().deployment().deployBlock())
        .stream()
        .flatMap(log -> log.decode(joined).stream())
        .map(event -> event.provider())
        .distinct()
        .toList();
  }

  /** One provider's windows must not hold up the others'. */
  private Optional<Wait> tryToResolve(InferenceCalls market, Address provider) throws IOException {
    try {
      return resolve(market, provider);
    } catch (GovernanceException e) {
      String cause = "The windows of %s are not resolved: %s".formatted(provider, e.getMessage());
      return Optional.of(new Wait(funds.chain().nowS(), cause));
    }
  }

  private Optional<Wait> resolve(InferenceCalls market, Address provider) throws IOException {
    List<Bytes32> windows =
        market.clearing().uncleared(provider).stream()
            .takeWhile(id -> lacksQuorum(market.clearing().certifiers(id).epoch()))
            .limit(BATCH_MAX)
            .toList();
    String what = " the uncleared windows of %s, which hold back its later pay".formatted(provider);
    if (!windows.isEmpty()) {
      long fromS =
          new InferenceDrafts(funds.chain().contracts()).proposableAtS(market, windows.getLast());
      if (funds.chain().nowS() < fromS) {
        return Optional.of(new Wait(fromS, "to propose resolving" + what));
      }
    }
    Governing.Change change =
        governing.check(
            "windows-" + market.domain().verifyingContract() + "-" + provider,
            draft(market, provider, windows));
    governing.propose(change);
    Optional<Proposal> pending = change.pending();
    if (pending.filter(each -> each.state() == Proposal.State.READY).isPresent()) {
      governing.execute(pending.get());
      return resolve(market, provider);
    }
    return pending.map(each -> new Wait(each.readyAtS(), "to resolve" + what));
  }

  private boolean lacksQuorum(long epoch) {
    Committee committee = funds.chain().contracts().committee().committee(epoch);
    return committee.keys().stream().filter(key -> !lost.contains(key)).count()
        < committee.quorum();
  }

  /** A debt comes from a proven failure. A demand proves nothing, as any oracle can make one. */
  private static Draft draft(InferenceCalls market, Address provider, List<Bytes32> windows) {
    boolean refunds = market.account(provider).debt().signum() > 0;
    List<ContractCall> calls =
        windows.stream()
            .map(id -> market.resolve("-", id, refunds))
            .map(intent -> new ContractCall(intent.to().orElseThrow(), intent.data()))
            .toList();
    return new Draft(calls, List.of(), List.of());
  }

  /** The new agent does not know the old device's windows, so it would never release their pay. */
  void releaseOwnPay() {
    Chain chain = funds.chain();
    Address provider = funds.folder().account(TeamFolder.PROVIDER + "/provider.key");
    for (Holding pay : Holdings.of(chain, provider, true, funds.progress()).searched().read()) {
      if (pay.kind() == Holding.Kind.HELD_PAY && pay.isDueAt(chain.nowS())) {
        governing.send("Releasing the " + pay.name() + ".", pay.release().orElseThrow());
      }
    }
  }
}
