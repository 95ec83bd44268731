package network.assay.coordinator.client.inference;

import java.io.IOException;
import java.math.BigInteger;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.inference.InferenceSession;
import network.assay.contracts.protocol.inference.SessionClose;
import network.assay.contracts.protocol.payment.PaymentAuthorization;
import network.assay.contracts.protocol.payment.PaymentMethods;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.KeyFiles;
import network.assay.contracts.service.wallet.GasPrepayment;
import network.assay.contracts.service.wallet.RelayClient;
import network.assay.coordinator.client.hosting.internal.HostedAccount;
import network.assay.coordinator.client.hosting.internal.Market;
import network.assay.oracle.inference.workload.RequestRefused;

/** Opens sessions. */
final class SessionManager {
  /** Each session costs gas, and one that expires forces its device to commit a window early. */
  static final long LIFE_MAX_S = 86_400;

  static final long PAYMENT_VALID_S = 300;
  private static final SecureRandom RANDOM = new SecureRandom();

  private final Market api;
  private final InferenceClient.Builder settings;
  private final Eip712Domain domain;
  private final GasPrepayment prepayment;
  private final SessionCloser closer;

  SessionManager(
      Market api, InferenceClient.Builder settings, Eip712Domain domain, SessionCloser closer) {
    this.api = api;
    this.settings = settings;
    this.domain = domain;
    this.prepayment = new GasPrepayment(settings.coordinator, settings.deployment, settings.wallet);
    this.closer = closer;
  }

  /** A session with a fresh key, which is neither paid nor stored yet. */
  PaidSession draft(ModelOffer offer, BigInteger deposit) {
    Secp256k1.PrivateKey key = KeyFiles.random();
    // The margin allows for a chain whose next block is a little behind the coordinator's time.
    long lifeS = Math.clamp(offer.terms().sessionMaxS() * 9 / 10, 1, LIFE_MAX_S);
    var terms =
        new InferenceSession(
            settings.wallet.address(),
            key.address(),
            offer.device(),
            offer.model(),
            offer.prices().input(),
            offer.prices().output(),
            deposit,
            PaymentMethods.EIP3009,
            offer.terms().timeS() + lifeS,
            settings
                .host
                .map(HostedAccount::sessionSalt)
                .orElseGet(() -> RANDOM.nextLong(Long.MAX_VALUE)));
    return new PaidSession(offer, terms, terms.digest(domain), key, settings.clock.instant());
  }

  /** Returns once the session is open. The first caller pays, and the others wait for it. */
  void ensureOpen(PaidSession session) {
    if (session.openingStarted.compareAndSet(false, true)) {
      try {
        open(session);
        session.opened.complete(null);
      } catch (IOException e) {
        session.opened.completeExceptionally(
            new RequestRefused(500, "CANNOT_STORE", "", "A session cannot be stored: " + e));
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        session.opened.completeExceptionally(Errors.stopping());
      } catch (RuntimeException e) {
        session.opened.completeExceptionally(e);
      }
    }
    try {
      session.opened.join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
  }

  private void open(PaidSession session) throws IOException, InterruptedException {
    closer.add(session, new SessionClose(session.id).sign(domain, session.key));
    var payment =
        new PaymentAuthorization(
            session.terms.consumer(),
            settings.deployment.vault(),
            session.terms.budget(),
            BigInteger.ZERO,
            BigInteger.valueOf(session.offer.terms().timeS() + PAYMENT_VALID_S),
            session.id);
    Signature signature = settings.wallet.sign(payment.digest(settings.deployment.tokenDomain()));
    submit(session.terms, payment, signature);
  }

  /** Repeats the same payment while the coordinator is full, so that only one deposit is made. */
  private void submit(InferenceSession terms, PaymentAuthorization payment, Signature signature)
      throws InterruptedException {
    var backoff = new Backoff(settings, Duration.ofSeconds(PAYMENT_VALID_S / 2));
    while (true) {
      try {
        openWithGas(terms, payment, signature);
        return;
      } catch (RequestRefused refused) {
        if (!Errors.isOverload(refused) || backoff.isOver()) {
          throw refused;
        }
        backoff.pause(api.retryAfter());
      }
    }
  }

  private void openWithGas(
      InferenceSession terms, PaymentAuthorization payment, Signature signature) {
    try {
      var _ =
          prepayment.paying(
              () -> {
                api.open(terms, payment, signature);
                return terms;
              },
              terms.budget(),
              e -> e instanceof RequestRefused refused ? refused.code() : "",
              settings.prepaysGas);
    } catch (ConfigProblem e) {
      // Funding answers a lack of funds with a smaller deposit, which may leave enough for the gas.
      boolean isShort = RelayClient.codeOf(e).equals(GasPrepayment.LOW_BALANCE);
      String code = isShort ? Errors.INSUFFICIENT_FUNDS : GasPrepayment.USED_UP;
      throw new RequestRefused(409, code, "", String.valueOf(e.getMessage()));
    }
  }
}
