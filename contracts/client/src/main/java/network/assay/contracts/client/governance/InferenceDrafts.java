package network.assay.contracts.client.governance;

import java.util.List;
import java.util.Optional;
import network.assay.contracts.bindings.abi.InferenceMarketAbi;
import network.assay.contracts.bindings.abi.OracleCommitteeAbi;
import network.assay.contracts.bindings.abi.TokenVaultAbi;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.ClearingCalls;
import network.assay.contracts.client.assay.ContractCall;
import network.assay.contracts.client.assay.ContractReader;
import network.assay.contracts.client.assay.InferenceCalls;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.inference.InferenceWindow;

/** Drafts proposals about the inference market. */
public record InferenceDrafts(AssayContracts contracts) {
  /** Names who gets the coordinator's fee of devices that name nobody, as agents of 0.2.0 do. */
  public Draft defaultCoordinator(Address payee) {
    Address before = clearing(contracts.inference()).coordinator(Address.ZERO).payee();
    return new Draft(
        List.of(
            new ContractCall(market(), InferenceMarketAbi.nameCoordinator(Address.ZERO, payee))),
        List.of(new Draft.Change("default coordinator", before.hex(), payee.hex())),
        List.of());
  }

  /** Clears or refunds a provider's oldest uncleared windows. */
  public Draft resolve(Address provider, int count, boolean refund) {
    return resolve(contracts.inference(), provider, count, refund);
  }

  /** The same on the market that an upgrade replaced. */
  public Draft resolvePrevious(Address provider, int count, boolean refund) {
    return resolve(marketAt(previous()).orElseThrow(), provider, count, refund);
  }

  private static Draft resolve(InferenceCalls market, Address provider, int count, boolean refund) {
    return Draft.of(
        clearing(market).uncleared(provider).stream()
            .limit(Math.max(0, count))
            .map(id -> market.resolve("-", id, refund))
            .map(intent -> new ContractCall(intent.to().orElseThrow(), intent.data()))
            .toList());
  }

  /** From this chain time on, a proposal to resolve the window is due when its delay ends. */
  public long proposableAtS(InferenceCalls market, Bytes32 window) {
    long overlapS =
        new ContractReader(contracts.rpc())
            .read(contracts.deployment().committee(), OracleCommitteeAbi.overlapS());
    return market.window(window).committedAt()
        + overlapS
        + 1
        - contracts.governance().timelockDelayS();
  }

  /** Empty if the call resolves no window. */
  Optional<Long> proposableAtS(ContractCall call) {
    if (!InferenceMarketAbi.ResolveCall.TYPE.matches(call.data())) {
      return Optional.empty();
    }
    InferenceWindow terms =
        InferenceMarketAbi.ResolveCall.TYPE.decode(call.data()).orElseThrow().terms();
    return marketAt(call.target())
        .map(market -> proposableAtS(market, terms.digest(market.domain())));
  }

  private Optional<InferenceCalls> marketAt(Address address) {
    return contracts.inferenceMarkets().stream()
        .filter(market -> market.domain().verifyingContract().equals(address))
        .findFirst();
  }

  /** The replaced market then takes no new funds, and still pays out what it holds. */
  public Draft retirePrevious() {
    return Draft.of(
        List.of(
            new ContractCall(
                contracts.deployment().vault(), TokenVaultAbi.retireModule(previous()))));
  }

  private Address previous() {
    return contracts
        .deployment()
        .find(InferenceCalls.PREVIOUS)
        .orElseThrow(() ->
            new GovernanceException(
                "This address book has no replaced inference market. Use the one that the upgrade wrote."));
  }

  private static ClearingCalls clearing(InferenceCalls market) {
    if (!market.params().clears()) {
      throw new GovernanceException(
          "This inference market is that of release 0.2.0. Replace it with assay deploy --upgrade.");
    }
    return market.clearing();
  }

  private Address market() {
    return contracts.deployment().place(InferenceCalls.CONTRACT);
  }
}
