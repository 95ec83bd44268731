package network.assay.oracle.node.store;

import static network.assay.oracle.node.store.Jdbc.sql;

import java.sql.Connection;
import network.assay.contracts.client.store.StoreException;
import network.assay.contracts.protocol.Address;

/**
 * Binds a database to one oracle key, chain and committee contract. Its signing history would be
 * invalid for any other.
 */
public final class NodeIdentity {
  private NodeIdentity() {}

  /** Writes the identity into a new database. Throws if the database has a different one. */
  public static void claim(Connection tx, Address oracle, long chainId, Address committee) {
    sql(
            tx,
            "INSERT INTO identity VALUES(1,?,?,?) ON CONFLICT DO NOTHING",
            oracle,
            chainId,
            committee)
        .update();
    String got =
        sql(tx, "SELECT oracle, chain_id, committee FROM identity")
            .query((row, _) ->
                text(Address.of(row.getBytes(1)), row.getLong(2), Address.of(row.getBytes(3))))
            .single();
    String want = text(oracle, chainId, committee);
    if (!got.equals(want)) {
      throw new StoreException(
          "This database belongs to another oracle. It is for %s, but this node is %s."
              .formatted(got, want));
    }
  }

  private static String text(Address oracle, long chainId, Address committee) {
    return "oracle " + oracle + " on chain " + chainId + ", committee " + committee;
  }
}
