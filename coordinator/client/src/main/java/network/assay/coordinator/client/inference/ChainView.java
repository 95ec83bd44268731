package network.assay.coordinator.client.inference;

import java.math.BigInteger;
import java.util.Optional;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.InferenceState;
import network.assay.contracts.client.rpc.RpcException;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.oracle.inference.catalog.ListedModel;
import network.assay.oracle.inference.catalog.ModelCatalog;
import network.assay.oracle.inference.workload.RequestRefused;

/** What the client reads from the chain itself instead of believing the coordinator. */
interface ChainView {
  /** The listed model that a buyer means by this name or id. */
  Optional<ListedModel> model(String nameOrId);

  /** The most that a session can be charged in all. It is final once the session is closed. */
  record Charge(BigInteger most, boolean isFinal) {}

  /** Empty if the session is not on chain. */
  Optional<Charge> charge(Bytes32 session);

  /** A wallet's dollars, in token base units. Empty if they cannot be read. */
  default Optional<BigInteger> balance(Address wallet) {
    return Optional.empty();
  }

  static ChainView of(AssayContracts contracts) {
    var catalog = new ModelCatalog(contracts);
    return new ChainView() {
      @Override
      public Optional<BigInteger> balance(Address wallet) {
        try {
          return Optional.of(contracts.money().tokenBalance(wallet));
        } catch (RpcException _) {
          return Optional.empty();
        }
      }

      @Override
      public Optional<ListedModel> model(String nameOrId) {
        try {
          return ModelCatalog.resolveForBuyer(catalog.listed(), nameOrId);
        } catch (RpcException e) {
          throw new RequestRefused(
              503, "CHAIN_UNAVAILABLE", "", "The model catalog cannot be read: " + e.getMessage());
        }
      }

      @Override
      public Optional<Charge> charge(Bytes32 session) {
        return Optional.of(contracts.inference().session(session))
            .filter(state -> state.phase() != InferenceState.Phase.NONE)
            .map(state ->
                new Charge(
                    state.charged().add(state.balance()),
                    state.phase() == InferenceState.Phase.CLOSED));
      }
    };
  }
}
