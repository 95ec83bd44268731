package network.assay.coordinator.app.keys;

import java.math.BigInteger;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.function.Supplier;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.payment.AccountSignature;
import network.assay.contracts.protocol.payment.PaymentAuthorization;
import network.assay.contracts.service.Amounts;
import network.assay.contracts.service.wallet.GasPrepayment;
import network.assay.contracts.service.wallet.GasPrepayment.Terms;
import network.assay.contracts.service.wallet.RelayClient;
import network.assay.contracts.service.wallet.RelayClient.Progress;
import network.assay.contracts.service.wallet.RelayClient.RelayState;
import network.assay.coordinator.app.problem.RefusedException;
import network.assay.oracle.inference.workload.RequestRefused;

/**
 * Prepays its wallet's gas from a key's balance, so that an unattended application keeps running.
 */
record KeyGas(HostedKeys keys, ApiKey key) {
  /** Stands in place of a model's name in the key's charges. */
  static final String CHARGE = "(prepaid gas)";

  private static final Duration POLL = Duration.ofMillis(500);
  private static final int POLLS_MAX = 360;

  /** Does nothing if the wallet has gas by now. */
  void prepay() {
    Terms terms = poll(() -> keys.prepayments().terms(key.wallet()), Terms::isPending);
    if (terms.isEnough()) {
      return;
    }
    requireAffordable(terms.suggested());
    try {
      pay(terms);
    } catch (RefusedException e) {
      // After another key's prepayment, the session is tried again.
      if (!e.reason().equals("PREPAYMENT_PENDING")) {
        throw refusal(e.detail());
      }
    }
  }

  private void requireAffordable(BigInteger amount) {
    BigInteger today = keys.charges().today(key.account(), CHARGE, keys.nowS());
    if (today.add(amount).compareTo(GasPrepayment.DEFAULT_MAX) > 0) {
      throw refusal(
          "A key prepays at most %s a day. Try later."
              .formatted(Amounts.dollars(GasPrepayment.DEFAULT_MAX)));
    }
    if (keys.tokens(key).compareTo(amount) < 0) {
      throw refusal(
          "Refill the key on the page /account, so that it can prepay "
              + Amounts.dollars(amount)
              + ".");
    }
    keys.spending(key).requireRoom("", amount);
  }

  private void pay(Terms terms) {
    BigInteger validBefore =
        BigInteger.valueOf(terms.chainTimeS() + RelayClient.VALIDITY.toSeconds());
    var payment =
        new PaymentAuthorization(
            key.account(),
            terms.payee(),
            terms.suggested(),
            BigInteger.ZERO,
            validBefore,
            KeyAccounts.newNonce());
    Bytes32 digest = payment.digest(keys.chain().deployment().tokenDomain());
    var signature = AccountSignature.of(keys.accounts().signer(key).sign(digest));
    Progress progress =
        poll(
            () -> keys.prepayments().take(payment, signature),
            each -> each.state() == RelayState.SENDING);
    if (progress.state() != RelayState.FAILED) {
      keys.charges().add(key.account(), digest, CHARGE, terms.suggested(), keys.nowS());
    }
  }

  private static <T> T poll(Supplier<T> read, Predicate<T> isPending) {
    T last = read.get();
    for (int polls = 0; polls < POLLS_MAX && isPending.test(last); polls++) {
      LockSupport.parkNanos(POLL.toNanos());
      last = read.get();
    }
    return last;
  }

  private static RequestRefused refusal(String cause) {
    return new RequestRefused(
        402,
        "insufficient_quota",
        "",
        "The free gas for this key's wallet is used up today. " + cause);
  }
}
