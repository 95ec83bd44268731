package network.assay.coordinator.app.keys;

import java.math.BigInteger;
import java.util.Optional;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.PersonalMessage;
import network.assay.contracts.protocol.payment.AccountSignature;
import network.assay.contracts.service.Amounts;
import network.assay.contracts.service.wallet.RelayClient.Progress;
import network.assay.contracts.service.wallet.RelayClient.RelayState;
import network.assay.coordinator.app.chain.GasAllowance.Relay;
import network.assay.coordinator.app.gas.TokenRelay;
import network.assay.coordinator.app.problem.RefusedException;
import network.assay.coordinator.app.store.Call;
import network.assay.coordinator.client.keys.internal.NamedKey;
import network.assay.coordinator.pay.TransferAuthorization;

/** Creates, refills and revokes keys on a wallet's signature. Each call can be repeated. */
record KeyIntake(HostedKeys keys, TokenRelay relay) {
  Progress create(
      KeySettings settings, TransferAuthorization transfer, AccountSignature signature) {
    Address account = transfer.to();
    if (!transfer.nonce().equals(settings.nonce(account))) {
      throw RefusedException.malformed(
          "WRONG_NONCE", "The transfer's nonce must be the hash of the key's settings.");
    }
    String id = relay.key("fund-key/" + account.hex() + "/", transfer);
    return relay.progress(id).orElseGet(() -> relay.send(id, add(settings, transfer, signature)));
  }

  /** Stores the key, and returns the call that funds it. */
  private Call add(
      KeySettings settings, TransferAuthorization transfer, AccountSignature signature) {
    requireAmount(transfer.value(), BigInteger.ZERO);
    NamedKey limits = settings.checked(model -> keys.inference().models().find(model).isPresent());
    Call call = relay.checked(transfer, transfer.validBefore(), signature);
    Address wallet = transfer.from();
    int number = keys.accounts().nextNumber(wallet);
    if (keys.accounts().signer(wallet, number).address().equals(transfer.to())) {
      // Like a purchase, this holds the gas of its end: the return of the balance.
      keys.chain().allowance().reserve(wallet, Relay.PURCHASE, transfer.to().hex());
      keys.rows().add(new ApiKey(transfer.to(), wallet, number, limits, settings.reduced()));
    }
    if (keys.rows()
        .find(transfer.to())
        .filter(key -> key.wallet().equals(wallet) && key.limits().equals(limits))
        .isEmpty()) {
      throw RefusedException.conflict(
          "WRONG_ACCOUNT",
          "This is not the account of the wallet's next key. Nothing was paid. Try again.");
    }
    return call;
  }

  Progress refill(TransferAuthorization transfer, AccountSignature signature) {
    String id = relay.key("transfer/", transfer);
    return relay
        .progress(id)
        .orElseGet(() -> relay.send(id, checkedRefill(id, transfer, signature)));
  }

  private Call checkedRefill(
      String id, TransferAuthorization transfer, AccountSignature signature) {
    Call call = relay.checked(transfer, transfer.validBefore(), signature);
    ApiKey key = keys.accounts().confirm(find(transfer.to()));
    if (!key.wallet().equals(transfer.from()) || key.isRevoked() || !key.hasSecret()) {
      throw RefusedException.conflict(
          "WRONG_ACCOUNT",
          "A wallet can refill only its own keys that are in use. Nothing was paid.");
    }
    requireAmount(transfer.value(), keys.balance(key));
    keys.chain().allowance().reserve(key.wallet(), Relay.TRANSFER, id);
    return call;
  }

  private void requireAmount(BigInteger amount, BigInteger held) {
    BigInteger balanceMax =
        keys.balanceMax()
            .orElseThrow(() ->
                RefusedException.conflict(
                    "NO_API_KEYS", "This coordinator takes no money for API keys."));
    if (amount.signum() == 0 || held.add(amount).compareTo(balanceMax) > 0) {
      throw RefusedException.conflict(
          "WRONG_AMOUNT",
          "The amount must be positive, and a key holds at most %s here. This one holds %s. Nothing was paid."
              .formatted(Amounts.dollars(balanceMax), Amounts.dollars(held)));
    }
  }

  /** The key stops at once. The revocation is done when the chain records it. */
  Progress revoke(Address account, AccountSignature signature) {
    ApiKey key =
        signed(
            account,
            "Assay: revoke the API key %s and return its balance".formatted(account.hex()),
            signature);
    keys.rows().revoke(key.account(), keys.nowS());
    return new Progress(
        keys.accounts().isRevokedOnChain(account) ? RelayState.DONE : RelayState.SENDING, "", "");
  }

  /** The key, if its wallet has signed this text. */
  ApiKey signed(Address account, String text, AccountSignature signature) {
    ApiKey key = find(account);
    Optional<String> fault =
        keys.chain().signatures().fault(key.wallet(), PersonalMessage.digest(text), signature);
    if (fault.isPresent()) {
      throw RefusedException.forbidden(
          "WRONG_SIGNATURE", "The key's wallet must sign \"%s\". %s".formatted(text, fault.get()));
    }
    return key;
  }

  private ApiKey find(Address account) {
    return keys.rows()
        .find(account)
        .orElseThrow(() -> RefusedException.notFound("NOT_FOUND", "No API key has this account."));
  }
}
