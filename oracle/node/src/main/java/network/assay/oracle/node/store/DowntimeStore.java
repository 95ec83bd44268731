package network.assay.oracle.node.store;

import static network.assay.oracle.node.store.Jdbc.sql;

import java.sql.Connection;
import java.util.List;
import network.assay.contracts.protocol.Bytes32;

/** The periods in which this oracle was down for a model, by its own clock. */
public final class DowntimeStore {
  private DowntimeStore() {}

  /** Both ends are included. */
  public record Period(long fromS, long untilS) {}

  /** Stores a heartbeat, and returns the period since the last one, or since 1970. */
  public static Period beat(Connection tx, long nowS) {
    long lastS = sql(tx, "SELECT at_s FROM inference_heartbeat").query(Long.class).single();
    sql(tx, "UPDATE inference_heartbeat SET at_s=?", nowS).update();
    // The clock may have been set back.
    return new Period(Math.min(lastS, nowS), Math.max(lastS, nowS));
  }

  /** Adds a period, or extends the one that it continues. */
  public static void add(Connection tx, Bytes32 model, Period period) {
    String extend = "UPDATE inference_downtime SET until_s=? WHERE model=? AND until_s=?";
    if (sql(tx, extend, period.untilS(), model, period.fromS()).update() == 0) {
      String insert = "INSERT INTO inference_downtime VALUES(?,?,?)";
      sql(tx, insert, model, period.fromS(), period.untilS()).update();
    }
  }

  /** The periods of this model, and those of the whole node, that end at this time or later. */
  public static List<Period> since(Connection tx, Bytes32 model, long timeS) {
    String query =
        "SELECT from_s, until_s FROM inference_downtime WHERE model IN (?,?) AND until_s>=?";
    return sql(tx, query, model, Bytes32.ZERO, timeS)
        .query((row, _) -> new Period(row.getLong(1), row.getLong(2)))
        .list();
  }

  public static int prune(Connection tx, long beforeS) {
    return sql(tx, "DELETE FROM inference_downtime WHERE until_s<?", beforeS).update();
  }
}
