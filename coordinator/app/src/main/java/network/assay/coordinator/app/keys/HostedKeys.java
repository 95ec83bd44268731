package network.assay.coordinator.app.keys;

import java.math.BigInteger;
import java.time.InstantSource;
import java.util.Optional;
import network.assay.coordinator.app.chain.Chain;
import network.assay.coordinator.app.gas.Prepayments;
import network.assay.coordinator.app.inference.InferenceModule;
import network.assay.coordinator.app.store.Database;

/**
 * The parts that all work with hosted keys shares.
 *
 * @param config empty if keys can no longer be created or refilled
 */
record HostedKeys(
    Optional<ApiKeysConfig> config,
    Database database,
    Chain chain,
    InferenceModule inference,
    Prepayments prepayments,
    KeyAccounts accounts,
    KeySessions sessions,
    InstantSource clock) {
  KeyRows rows() {
    return new KeyRows(database.jdbc());
  }

  KeyCharges charges() {
    return new KeyCharges(database.jdbc());
  }

  KeySpending spending(ApiKey key) {
    return new KeySpending(database, key, clock);
  }

  long nowS() {
    return clock.instant().getEpochSecond();
  }

  Optional<BigInteger> balanceMax() {
    return config.map(each -> BigInteger.valueOf(each.balanceMax()));
  }

  /** The part of an amount that is above the cap. */
  BigInteger excess(BigInteger amount) {
    return amount
        .subtract(balanceMax().orElse(BigInteger.valueOf(ApiKeysConfig.DEFAULT_MAX)))
        .max(BigInteger.ZERO);
  }

  /** The dollars in the key's account. Anyone can add to them, so this also notices an excess. */
  BigInteger tokens(ApiKey key) {
    BigInteger tokens = accounts.tokens(key.account());
    if (excess(tokens).signum() > 0) {
      rows().markDue(key.account());
    }
    return tokens;
  }

  /** All that the key can still spend. */
  BigInteger balance(ApiKey key) {
    return tokens(key).add(sessions.escrow(key));
  }
}
