package network.assay.coordinator.app.keys;

import static java.nio.charset.StandardCharsets.UTF_8;
import static network.assay.coordinator.app.chain.ContractsChain.ask;

import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.time.InstantSource;
import java.util.Collections;
import java.util.Map;
import java.util.UUID;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.assay.MoneyCalls;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.cache.BoundedMap;

/**
 * Derives each key's account, and reads from the chain what a restored database may lack: that a
 * key exists, and that it was revoked. Thread-safe.
 */
final class KeyAccounts {
  /** A revoked key's first return has this nonce, so the token records the revocation. */
  static final Bytes32 REVOKED = Keccak.hashUtf8("Assay API key revoked");

  /** A key whose money is all in sessions looks unused, so a search goes past this many. */
  private static final int GAP = 5;

  /**
   * How long the chain is not asked again. A database that fails over can lose rows at any time.
   */
  private static final long READING_LIFE_S = 600;

  private static final int REMEMBERED_MAX = 65_536;

  private final Bytes32 secret;
  private final MoneyCalls money;
  private final KeyRows rows;
  private final InstantSource clock;
  private final Map<Address, Long> searchedS =
      Collections.synchronizedMap(BoundedMap.lru(REMEMBERED_MAX));

  /** When the chain last showed a key as not revoked. */
  private final Map<Address, Long> confirmedS =
      Collections.synchronizedMap(BoundedMap.lru(REMEMBERED_MAX));

  KeyAccounts(
      Secp256k1.PrivateKey coordinator,
      AssayContracts contracts,
      KeyRows rows,
      InstantSource clock) {
    Deployment at = contracts.deployment();
    this.secret =
        Keccak.hash(
            ("assay/api-keys/v1/" + at.chainId() + "/" + at.token().hex()).getBytes(UTF_8),
            coordinator.secretBytes());
    this.money = contracts.money();
    this.rows = rows;
    this.clock = clock;
  }

  static Bytes32 newNonce() {
    return Keccak.hashUtf8(UUID.randomUUID().toString());
  }

  Secp256k1.PrivateKey signer(Address wallet, int number) {
    byte[] index = ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
    return Secp256k1.PrivateKey.of(
        Keccak.hash(secret.toArray(), wallet.toArray(), index).toArray());
  }

  Secp256k1.PrivateKey signer(ApiKey key) {
    return signer(key.wallet(), key.number());
  }

  BigInteger tokens(Address account) {
    return ask(() -> money.tokenBalance(account));
  }

  boolean isRevokedOnChain(Address account) {
    return ask(() -> money.authorizationUsed(account, REVOKED));
  }

  /** The key, revoked if the chain says so. */
  ApiKey confirm(ApiKey key) {
    long lastS = confirmedS.getOrDefault(key.account(), 0L);
    if (key.isRevoked() || !isOld(lastS)) {
      return key;
    }
    if (lastS > 0) {
      // An open session needs no chain, so an outage fails at most one request in each period.
      confirmedS.put(key.account(), nowS());
    }
    if (isRevokedOnChain(key.account())) {
      rows.revoke(key.account(), nowS());
      return rows.find(key.account()).orElseThrow();
    }
    confirmedS.put(key.account(), nowS());
    return key;
  }

  private long nowS() {
    return clock.instant().getEpochSecond();
  }

  private boolean isOld(long timeS) {
    return Math.abs(nowS() - timeS) >= READING_LIFE_S;
  }

  /** The number of the wallet's next key. Stores the keys that only the chain knows. */
  int nextNumber(Address wallet) {
    if (isOld(searchedS.getOrDefault(wallet, 0L))) {
      recover(wallet);
      searchedS.put(wallet, nowS());
    }
    return rows.nextNumber(wallet);
  }

  private void recover(Address wallet) {
    int next = rows.nextNumber(wallet);
    for (int number = next; number < next + GAP; number++) {
      Address account = signer(wallet, number).address();
      if (tokens(account).signum() > 0 || isRevokedOnChain(account)) {
        for (; next <= number; next++) {
          rows.add(ApiKey.recovered(signer(wallet, next).address(), wallet, next));
        }
      }
    }
  }
}
