package network.assay.oracle.node.store;

import static network.assay.oracle.node.store.Jdbc.sql;

import java.sql.Connection;
import java.util.List;
import network.assay.contracts.protocol.Address;

/** Reads the precision warnings that release 0.5.0 stored. */
public final class WarningStore {
  private WarningStore() {}

  /** The encoded SignedWarnings of a market. */
  public static List<byte[]> all(Connection tx, Address market) {
    return sql(tx, "SELECT message FROM inference_warning WHERE market=?", market)
        .query((row, _) -> row.getBytes(1))
        .list();
  }
}
