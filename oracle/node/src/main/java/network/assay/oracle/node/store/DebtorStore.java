package network.assay.oracle.node.store;

import static network.assay.oracle.node.store.Jdbc.sql;

import java.sql.Connection;
import java.util.List;
import network.assay.contracts.protocol.Address;

/** The providers that may owe a debt to an inference market. */
public final class DebtorStore {
  private DebtorStore() {}

  public static List<Address> all(Connection tx, Address market) {
    return sql(tx, "SELECT provider FROM inference_debtor WHERE market=?", market)
        .query((row, _) -> Address.of(row.getBytes(1)))
        .list();
  }

  public static int add(Connection tx, Address market, Address provider) {
    return sql(
            tx, "INSERT INTO inference_debtor VALUES(?,?) ON CONFLICT DO NOTHING", market, provider)
        .update();
  }

  public static int remove(Connection tx, Address market, Address provider) {
    return sql(tx, "DELETE FROM inference_debtor WHERE market=? AND provider=?", market, provider)
        .update();
  }
}
