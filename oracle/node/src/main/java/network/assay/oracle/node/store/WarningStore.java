package network.assay.oracle.node.store;

import static network.assay.oracle.node.store.Jdbc.sql;

import java.math.BigInteger;
import java.sql.Connection;
import java.util.List;
import java.util.Optional;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import org.springframework.jdbc.core.simple.JdbcClient;

/** The sampled answers that were less precise than promised, and the warnings that followed. */
public final class WarningStore {
  private static final String OF_SELLER = " WHERE market=? AND provider=? AND model=?";

  private WarningStore() {}

  /** One provider's sales of one model, on all its devices. */
  public record Seller(Address market, Address provider, Bytes32 model) {}

  /**
   * A sampled answer that failed its re-run.
   *
   * @param excused whether it uses the allowance; otherwise it counts towards a warning
   */
  public record Strike(
      Bytes32 request, long promptId, BigInteger weight, long atS, boolean excused) {}

  /**
   * A warning with 2f+1 signatures.
   *
   * @param heldSinceS when this oracle received it
   * @param message an encoded SignedWarning
   */
  public record Warning(long heldSinceS, byte[] message) {}

  public static List<Seller> sellers(Connection tx, Address market) {
    return sql(
            tx,
            "SELECT provider, model FROM inference_strike WHERE market=?"
                + " UNION SELECT provider, model FROM inference_warning WHERE market=?",
            market,
            market)
        .query((row, _) ->
            new Seller(market, Address.of(row.getBytes(1)), Bytes32.of(row.getBytes(2))))
        .list();
  }

  public static int putStrike(Connection tx, Seller seller, Strike strike) {
    return sql(
            tx,
            "INSERT INTO inference_strike VALUES(?,?,?,?,?,?,?,?)",
            strike.request(),
            seller.market(),
            seller.provider(),
            seller.model(),
            strike.promptId(),
            strike.weight().toString(),
            strike.atS(),
            strike.excused())
        .update();
  }

  /** Oldest first. */
  public static List<Strike> strikes(Connection tx, Seller seller) {
    return of(
            tx,
            "SELECT request, prompt_tag, weight, at_s, excused FROM inference_strike"
                + OF_SELLER
                + " ORDER BY at_s",
            seller)
        .query((row, _) ->
            new Strike(
                Bytes32.of(row.getBytes(1)),
                row.getLong(2),
                new BigInteger(row.getString(3)),
                row.getLong(4),
                row.getInt(5) != 0))
        .list();
  }

  public static int deleteStrike(Connection tx, Strike strike) {
    return sql(tx, "DELETE FROM inference_strike WHERE request=?", strike.request()).update();
  }

  public static int putWarning(Connection tx, Seller seller, Warning warning) {
    return sql(
            tx,
            "INSERT INTO inference_warning VALUES(?,?,?,?,?)",
            seller.market(),
            seller.provider(),
            seller.model(),
            warning.heldSinceS(),
            warning.message())
        .update();
  }

  public static Optional<Warning> warning(Connection tx, Seller seller) {
    return of(tx, "SELECT held_since_s, message FROM inference_warning" + OF_SELLER, seller)
        .query((row, _) -> new Warning(row.getLong(1), row.getBytes(2)))
        .optional();
  }

  /** Deletes the warning and all strikes. */
  public static int forget(Connection tx, Seller seller) {
    return of(tx, "DELETE FROM inference_strike" + OF_SELLER, seller).update()
        + of(tx, "DELETE FROM inference_warning" + OF_SELLER, seller).update();
  }

  private static JdbcClient.StatementSpec of(Connection tx, String statement, Seller seller) {
    return sql(tx, statement, seller.market(), seller.provider(), seller.model());
  }
}
