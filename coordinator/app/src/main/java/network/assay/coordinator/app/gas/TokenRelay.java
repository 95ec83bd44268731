package network.assay.coordinator.app.gas;

import static network.assay.coordinator.app.chain.ContractsChain.ask;

import java.math.BigInteger;
import java.util.Optional;
import network.assay.contracts.client.assay.ContractCall;
import network.assay.contracts.client.assay.MoneyCalls;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.rpc.TxReceipt;
import network.assay.contracts.client.send.TransactionSender;
import network.assay.contracts.client.send.TransactionSender.Status;
import network.assay.contracts.client.send.TxIntent;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Hex;
import network.assay.contracts.protocol.TypedStruct;
import network.assay.contracts.protocol.payment.AccountSignature;
import network.assay.contracts.protocol.payment.PaymentAuthorization;
import network.assay.contracts.service.wallet.RelayClient.Progress;
import network.assay.contracts.service.wallet.RelayClient.RelayState;
import network.assay.coordinator.app.chain.Chain;
import network.assay.coordinator.app.problem.RefusedException;
import network.assay.coordinator.app.store.Call;

/** Checks and sends EIP-3009 authorisations. The sender's journal sends each only once. */
public record TokenRelay(Chain chain, RpcEndpoints rpc, TransactionSender sender) {
  /** An authorisation that expires on its way would waste the gas. */
  private static final long VALIDITY_MIN_S = 60;

  private static final Progress SENDING = new Progress(RelayState.SENDING, "", "");

  /** The call that submits an authorisation. Throws if the token would refuse it. */
  public Call checked(
      TypedStruct authorization, BigInteger validBefore, AccountSignature signature) {
    if (validBefore.compareTo(BigInteger.valueOf(chain.nowS() + VALIDITY_MIN_S)) < 0) {
      throw RefusedException.malformed(
          "DEADLINE_TOO_SOON",
          "validBefore must be at least " + VALIDITY_MIN_S + " s after the chain's time.");
    }
    Optional<String> fault =
        chain.signatures().paymentFault(authorization, chain.deployment().tokenDomain(), signature);
    if (fault.isPresent()) {
      throw RefusedException.forbidden("WRONG_SIGNATURE", fault.get());
    }
    chain.requireGas();
    Call call = call(chain.deployment().token(), authorization, signature);
    Optional<String> revert = chain.wouldRevert(call);
    if (revert.isPresent()) {
      throw RefusedException.conflict(
          "TRANSFER_WOULD_REVERT", "The token would refuse the transfer: " + revert.get());
    }
    return call;
  }

  /** The same without checks. */
  public static Call call(Address token, TypedStruct authorization, AccountSignature signature) {
    boolean receives = authorization instanceof PaymentAuthorization;
    var function = MoneyCalls.authorizationCall(receives, authorization.words(), signature);
    return new Call(token, new ContractCall(token, function).bytes());
  }

  public String key(String prefix, TypedStruct authorization) {
    return prefix + authorization.digest(chain.deployment().tokenDomain()).hex();
  }

  public Progress send(String key, Call call) {
    sender.enqueue(TxIntent.call(key, call.to(), Hex.encode(call.data())));
    return SENDING;
  }

  /** Empty if nothing was sent under this key. */
  public Optional<Progress> progress(String key) {
    return sender
        .status(key)
        .map(status ->
            switch (status.phase()) {
              case QUEUED, SENT -> SENDING;
              case REFUSED, DISPLACED ->
                  new Progress(RelayState.FAILED, "", "It reverts, or needs too much gas.");
              case MINED, FINAL -> receipt(status).map(TokenRelay::outcome).orElse(SENDING);
            });
  }

  private Optional<TxReceipt> receipt(Status status) {
    return status.hashes().stream()
        .flatMap(hash -> ask(() -> rpc.read("a receipt", node -> node.receipt(hash))).stream())
        .findFirst();
  }

  private static Progress outcome(TxReceipt receipt) {
    return receipt.succeeded()
        ? new Progress(RelayState.DONE, receipt.transactionHash(), "")
        : new Progress(RelayState.FAILED, receipt.transactionHash(), "The token refused it.");
  }
}
