package network.assay.coordinator.app.keys;

import java.math.BigInteger;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.payment.AccountSignature;
import network.assay.coordinator.app.chain.Chain;
import network.assay.coordinator.app.chain.GasAllowance.Relay;
import network.assay.coordinator.app.chain.Sender;
import network.assay.coordinator.app.gas.TokenRelay;
import network.assay.coordinator.pay.TransferAuthorization;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends a revoked key's money back to its wallet, and whatever another key holds above the cap. */
final class KeyReturns {
  private static final Logger LOG = LoggerFactory.getLogger(KeyReturns.class);
  private static final int RUNNING_MAX = 64;
  private static final long RETRY_S = 30;
  private static final long VALID_S = 3_600;

  /**
   * The balance, and two late refunds. Anyone can send a key more money, so further returns need
   * the wallet's gas allowance.
   */
  private static final int GUARANTEED_RETURNS = 3;

  private final HostedKeys keys;
  private final Sender sender;
  private final Set<Address> running = ConcurrentHashMap.newKeySet();

  KeyReturns(HostedKeys keys, Sender sender) {
    this.keys = keys;
    this.sender = sender;
  }

  /** Starts the check of every key that is due. */
  void sweep() {
    long nowS = keys.nowS();
    for (KeyRows.Due due :
        keys.rows().claimDue(nowS, nowS + RETRY_S, Math.max(0, RUNNING_MAX - running.size()))) {
      if (running.add(due.key().account())) {
        Thread.startVirtualThread(() -> run(due));
      }
    }
  }

  private void run(KeyRows.Due due) {
    Address account = due.key().account();
    try {
      boolean hasReturned = due.key().isRevoked() ? empty(due) : trim(due.key());
      long ageS = due.key().isRevoked() ? keys.nowS() - due.revokedS() : 0;
      keys.rows()
          .finishCheck(
              account,
              hasReturned ? 1 : 0,
              keys.nowS() + Math.clamp(ageS / 4, 2, KeyCharges.DAY_S));
    } catch (RuntimeException e) {
      LOG.warn("The return from the API key {} will be retried. {}", account, e.getMessage());
    } finally {
      running.remove(account);
    }
  }

  private boolean empty(KeyRows.Due due) {
    ApiKey key = due.key();
    keys.sessions().endAll(key);
    BigInteger tokens = keys.accounts().tokens(key.account());
    // Only a key's creation reserves gas, and anyone can make a key appear that was never created.
    boolean isGuaranteed = key.hasSecret() && due.returns() < GUARANTEED_RETURNS;
    if (!keys.accounts().isRevokedOnChain(key.account())) {
      return send(key, tokens, KeyAccounts.REVOKED, isGuaranteed);
    }
    return tokens.signum() > 0 && send(key, tokens, KeyAccounts.newNonce(), isGuaranteed);
  }

  /** Does not count as a return, so that a revocation keeps its guaranteed ones. */
  private boolean trim(ApiKey key) {
    BigInteger excess = keys.excess(keys.accounts().tokens(key.account()));
    boolean _ = excess.signum() > 0 && send(key, excess, KeyAccounts.newNonce(), false);
    return false;
  }

  private boolean send(ApiKey key, BigInteger amount, Bytes32 nonce, boolean isGuaranteed) {
    Chain chain = keys.chain();
    var transfer =
        new TransferAuthorization(
            key.account(),
            key.wallet(),
            amount,
            BigInteger.ZERO,
            BigInteger.valueOf(chain.nowS() + VALID_S),
            nonce);
    Bytes32 digest = transfer.digest(chain.deployment().tokenDomain());
    var signature = AccountSignature.of(keys.accounts().signer(key).sign(digest));
    chain.allowance().reserve(key.wallet(), Relay.FUNDED, key.account().hex());
    String id =
        String.join("/", isGuaranteed ? "back" : "return", key.account().hex(), digest.hex());
    Sender.Sent sent =
        sender.send(id, TokenRelay.call(chain.deployment().token(), transfer, signature)).join();
    if (sent instanceof Sender.Failed failed) {
      LOG.info("The API key {} could not return its money yet: {}", key.account(), failed.detail());
    }
    return sent instanceof Sender.Included;
  }
}
