package network.assay.coordinator.app.store;

import network.assay.contracts.protocol.Address;

/**
 * Ensures that all coordinators that share a database use the same chain, market contract and
 * coordinator key (the matcher).
 */
public final class DeploymentIdentity {
  private DeploymentIdentity() {}

  /**
   * Records the identity on first use, and checks it afterwards.
   *
   * @throws StoreException if the database belongs to another deployment or matcher
   */
  public static void claim(Transaction tx, long chainId, Address market, Address matcher) {
    tx.sql(
            "INSERT INTO served(chain_id, market, matcher) VALUES (?,?,?) ON CONFLICT DO NOTHING",
            chainId,
            market,
            matcher)
        .update();
    String want = text(chainId, market, matcher);
    String got =
        tx.sql("SELECT chain_id, market, matcher FROM served")
            .query((row, _) ->
                text(row.getLong(1), Address.of(row.getBytes(2)), Address.of(row.getBytes(3))))
            .single();
    if (!got.equals(want)) {
      throw new StoreException(
          "the database serves "
              + got
              + ", this coordinator is "
              + want
              + ": coordinators that share a database share key and deployment");
    }
  }

  private static String text(long chainId, Address market, Address matcher) {
    return "matcher " + matcher + " of market " + market + " on chain " + chainId;
  }
}
