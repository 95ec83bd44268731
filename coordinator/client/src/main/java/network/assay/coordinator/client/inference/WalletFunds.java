package network.assay.coordinator.client.inference;

import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import network.assay.contracts.client.internal.LastKnown;

/** What the wallet can still deposit. Without an RPC endpoint, only refusals tell. Thread-safe. */
final class WalletFunds {
  /** After this time, the wallet may have been refilled. */
  private static final Duration REFUSAL_AGE_MAX = Duration.ofMinutes(10);

  private final InferenceClient.Builder settings;

  /** Requests share one reading, and do not wait out an outage of the endpoint. */
  private final LastKnown<Optional<BigInteger>> reading = new LastKnown<>(this::read);

  /** The sessions whose deposits may have left the wallet after its balance was read. */
  private final List<PaidSession> paidSince = new ArrayList<>();

  private Optional<BigInteger> balance = Optional.empty();
  private BigInteger depositMax = BigInteger.ZERO;
  private Instant depositMaxUntil = Instant.MIN;

  WalletFunds(InferenceClient.Builder settings) {
    this.settings = settings;
  }

  void refresh() {
    var _ = reading.get();
  }

  private Optional<BigInteger> read() {
    List<PaidSession> included;
    synchronized (this) {
      included = paidSince.stream().filter(each -> each.opened.isDone()).toList();
    }
    Optional<BigInteger> found =
        settings.chain.flatMap(chain -> chain.balance(settings.wallet.address()));
    synchronized (this) {
      paidSince.removeAll(included);
      balance = found;
    }
    return found;
  }

  boolean isHosted() {
    return settings.host.isPresent();
  }

  synchronized boolean isKnown() {
    return balance.isPresent();
  }

  synchronized void pay(PaidSession session) {
    paidSince.add(session);
    var _ = session.opened.thenRun(this::raiseDepositMax);
  }

  /** A refilled wallet would otherwise open one small session after another. */
  private synchronized void raiseDepositMax() {
    depositMax().ifPresent(most -> depositMax = most.shiftLeft(1));
  }

  /** As much of an amount as the wallet has, or all of it if the balance is unknown. */
  synchronized BigInteger affordable(BigInteger amount) {
    BigInteger paid =
        paidSince.stream()
            .map(each -> each.terms.budget())
            .reduce(BigInteger.ZERO, BigInteger::add);
    return balance.map(read -> read.subtract(paid).max(BigInteger.ZERO).min(amount)).orElse(amount);
  }

  synchronized void couldNotPay(BigInteger deposit) {
    depositMax = deposit.shiftRight(1);
    depositMaxUntil = settings.clock.instant().plus(REFUSAL_AGE_MAX);
  }

  /** Present after a recent refusal. It halves with each refusal, and doubles with each payment. */
  synchronized Optional<BigInteger> depositMax() {
    return Optional.of(depositMax).filter(_ -> settings.clock.instant().isBefore(depositMaxUntil));
  }
}
