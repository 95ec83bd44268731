package network.assay.contracts.client.assay;

import network.assay.contracts.bindings.abi.Call;
import network.assay.contracts.bindings.abi.CallbackRouterAbi;
import network.assay.contracts.bindings.abi.Structs;
import network.assay.contracts.client.rpc.RpcException;
import network.assay.contracts.client.send.GasLimits;
import network.assay.contracts.client.send.TxIntent;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.JobCard;
import network.assay.contracts.protocol.JobOutcome;
import network.assay.contracts.protocol.Order;

/** Calls the CallbackRouter, which delivers a job's outcome to the contract that ordered it. */
public final class CallbackCalls {
  private final ContractReader reader;
  private final Address router;

  CallbackCalls(ContractReader reader, Address router) {
    this.reader = reader;
    this.router = router;
  }

  /**
   * The data of a FINAL job that the caller must supply, because the market stores only hashes.
   *
   * @param ciphertextRoot zero if there is no result, as is plaintextRoot
   */
  public record Shown(
      Order order,
      int attempt,
      Bytes32 offerHash,
      JobCard card,
      JobOutcome outcome,
      Bytes32 ciphertextRoot,
      Bytes32 plaintextRoot) {}

  public Address router() {
    return router;
  }

  public boolean isDelivered(long jobId) {
    return reader.read(router, CallbackRouterAbi.isDelivered(jobId));
  }

  /**
   * Simulates a delivery at the latest block and returns whether the callback accepts it. Returns
   * false if the job is not FINAL or was already delivered. A later transaction can still fail.
   */
  public boolean wouldDeliver(Shown shown) {
    try {
      // Limit the gas: under Ethereum's Amsterdam rules, any gas above the execution cap would let
      // the callback spend more on storage than its own gas limit allows.
      return reader.read(router, delivery(shown), GasLimits.EXECUTION_GAS_MAX);
    } catch (RpcException.ErrorAnswer refused) {
      if (refused.isRevert()) {
        return false;
      }
      throw refused;
    }
  }

  /** Delivers a FINAL job's outcome. Anyone may send it, and retry if the callback fails. */
  public TxIntent deliver(String id, Shown shown) {
    return TxIntent.call(id, router, delivery(shown).data());
  }

  private static Call<Boolean> delivery(Shown shown) {
    return CallbackRouterAbi.deliver(
        new Structs.CallbackRouterShown(
            shown.order(),
            shown.attempt(),
            shown.offerHash(),
            shown.card(),
            shown.outcome(),
            shown.ciphertextRoot(),
            shown.plaintextRoot()));
  }
}
