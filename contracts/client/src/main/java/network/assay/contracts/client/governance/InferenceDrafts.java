package network.assay.contracts.client.governance;

import java.util.List;
import network.assay.contracts.bindings.abi.InferenceMarketAbi;
import network.assay.contracts.bindings.abi.TokenVaultAbi;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.ClearingCalls;
import network.assay.contracts.client.assay.ContractCall;
import network.assay.contracts.client.assay.InferenceCalls;
import network.assay.contracts.protocol.Address;

/** Drafts proposals about the inference market. */
public record InferenceDrafts(AssayContracts contracts) {
  /** Names who gets the coordinator's fee of devices that name nobody, as agents of 0.2.0 do. */
  public Draft defaultCoordinator(Address payee) {
    Address before = clearing().coordinator(Address.ZERO).payee();
    return new Draft(
        List.of(
            new ContractCall(market(), InferenceMarketAbi.nameCoordinator(Address.ZERO, payee))),
        List.of(new Draft.Change("default coordinator", before.hex(), payee.hex())),
        List.of());
  }

  /** Clears or refunds a provider's oldest uncleared windows. */
  public Draft resolve(Address provider, int count, boolean refund) {
    return Draft.of(
        clearing().uncleared(provider).stream()
            .limit(Math.max(0, count))
            .map(id -> contracts.inference().resolve("-", id, refund))
            .map(intent -> new ContractCall(market(), intent.data()))
            .toList());
  }

  /** The replaced market then takes no new funds, and still pays out what it holds. */
  public Draft retirePrevious() {
    Address previous =
        contracts
            .deployment()
            .find(InferenceCalls.PREVIOUS)
            .orElseThrow(() ->
                new GovernanceException(
                    "This address book has no replaced inference market. Use the one that the upgrade wrote."));
    return Draft.of(
        List.of(
            new ContractCall(
                contracts.deployment().vault(), TokenVaultAbi.retireModule(previous))));
  }

  private ClearingCalls clearing() {
    if (!contracts.inference().params().clears()) {
      throw new GovernanceException(
          "This inference market is that of release 0.2.0. Replace it with assay deploy --upgrade.");
    }
    return contracts.inference().clearing();
  }

  private Address market() {
    return contracts.deployment().place(InferenceCalls.CONTRACT);
  }
}
