package network.assay.coordinator.app.keys;

import java.math.BigInteger;
import java.util.List;
import java.util.Optional;
import network.assay.contracts.protocol.Address;
import network.assay.coordinator.client.keys.internal.NamedKey;
import network.assay.oracle.inference.workload.RequestRefused;

/**
 * A hosted key.
 *
 * @param number among its wallet's keys, from 0
 * @param limits with an empty hash if the key was found on chain, and no secret opens it
 */
record ApiKey(Address account, Address wallet, int number, NamedKey limits, boolean buysReduced) {
  /** A key that the database has lost. Its wallet can still revoke it. */
  static ApiKey recovered(Address account, Address wallet, int number) {
    var limits = new NamedKey("", "", NamedKey.UNLIMITED, NamedKey.Reset.MONTH, List.of(), false);
    return new ApiKey(account, wallet, number, limits, false);
  }

  boolean isRevoked() {
    return limits.revoked();
  }

  boolean hasSecret() {
    return !limits.hash().isEmpty();
  }

  Optional<BigInteger> spendMax() {
    return Optional.of(limits.limit()).filter(limit -> !limit.equals(NamedKey.UNLIMITED));
  }

  static RequestRefused revoked() {
    return new RequestRefused(
        401,
        "invalid_api_key",
        "",
        "This API key is revoked. Create another on the coordinator's page /account.");
  }
}
