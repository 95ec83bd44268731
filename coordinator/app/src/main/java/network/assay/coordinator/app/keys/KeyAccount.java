package network.assay.coordinator.app.keys;

import java.math.BigInteger;
import java.time.InstantSource;
import java.util.Optional;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.sign.EcdsaSigner;
import network.assay.contracts.client.sign.KeySigner;
import network.assay.contracts.protocol.inference.InferenceTier;
import network.assay.contracts.service.Amounts;
import network.assay.coordinator.app.api.ProblemHandler;
import network.assay.coordinator.app.chain.Chain;
import network.assay.coordinator.app.inference.http.InferenceController;
import network.assay.coordinator.app.inference.http.LocalMarket;
import network.assay.coordinator.client.hosting.internal.HostedAccount;
import network.assay.coordinator.client.hosting.internal.HostedLedger;
import network.assay.coordinator.client.hosting.internal.Market;
import network.assay.oracle.inference.catalog.ListedModel;
import network.assay.oracle.inference.workload.RequestRefused;

/** One key's account, as the proxy's client uses it. */
final class KeyAccount implements HostedAccount, LocalMarket.Payer {
  /** A recalled session's rest is normally back within this time. */
  private static final long REFUND_S = 30;

  private final HostedKeys keys;
  private final ApiKey key;
  private final Market market;
  private volatile long refundsUntilS;

  KeyAccount(HostedKeys keys, ApiKey key, InferenceController routes) {
    this.keys = keys;
    this.key = key;
    this.market = new LocalMarket(routes, keys.inference(), key.wallet().hex(), this);
  }

  /** Requests that were refused together share one prepayment. */
  @Override
  public synchronized void prepayGas() {
    new KeyGas(keys, key).prepay();
  }

  @Override
  public boolean recallFunds(BigInteger needed) {
    if (balance().compareTo(needed) >= 0
        && keys.sessions().recall(key, keys.spending(key).isRunning())) {
      refundsUntilS = keys.nowS() + REFUND_S;
    }
    return keys.nowS() < refundsUntilS;
  }

  @Override
  public Deployment deployment() {
    return keys.chain().deployment();
  }

  @Override
  public EcdsaSigner signer() {
    return KeySigner.of(keys.accounts().signer(key));
  }

  @Override
  public long sessionSalt() {
    return keys.sessions().salt();
  }

  @Override
  public InferenceTier lowestTier() {
    return key.buysReduced() ? InferenceTier.REDUCED : InferenceTier.FULL;
  }

  @Override
  public InstantSource clock() {
    return keys.clock();
  }

  @Override
  public Market market() {
    return market;
  }

  @Override
  public HostedLedger ledger() {
    return keys.spending(key);
  }

  @Override
  public Optional<ListedModel> model(String nameOrId) {
    return keys.inference().models().find(nameOrId);
  }

  @Override
  public Optional<BigInteger> tokens() {
    try {
      return Optional.of(keys.tokens(key));
    } catch (Chain.ChainUnavailable _) {
      return Optional.empty();
    }
  }

  @Override
  public BigInteger balance() {
    return keys.balance(key);
  }

  /** The proxy's advice about money is for a wallet with a command line. */
  @Override
  public RequestRefused refusal(RuntimeException failure) {
    RequestRefused refused = ProblemHandler.refusal(failure);
    return refused.code().equals("INSUFFICIENT_FUNDS")
        ? new RequestRefused(
            402,
            "insufficient_quota",
            "",
            "The balance of the API key \"%s\", %s, is too small for the most that this request can cost. Refill it on the coordinator's page /account, or set a lower max_tokens."
                .formatted(key.limits().name(), Amounts.dollars(balance())))
        : refused;
  }
}
