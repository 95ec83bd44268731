package network.assay.coordinator.app.store;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;

/**
 * Stores the capacity reservations of unpaid quotes, for all coordinators on the database. A paid
 * order does not need its reservation, so these rows need not survive a database crash.
 */
public final class QuoteRows {
  private QuoteRows() {}

  /**
   * The reservation of a device's capacity for a price quote.
   *
   * @param leftMs the time until the reservation expires, by the database's clock
   */
  public record Row(Bytes32 digest, Address device, String holder, int places, long leftMs) {}

  private static final String ROW =
      "SELECT digest, device, holder, places,"
          + " (extract(epoch FROM until_at - clock_timestamp()) * 1000)::bigint FROM quotes"
          + " WHERE until_at > clock_timestamp()";

  private static Row read(ResultSet row) throws SQLException {
    return new Row(
        Bytes32.of(row.getBytes(1)),
        Address.of(row.getBytes(2)),
        row.getString(3),
        row.getInt(4),
        row.getLong(5));
  }

  public static void put(Transaction tx, Row row) {
    quick(tx);
    tx.sql(
            "INSERT INTO quotes(digest, device, holder, places, until_at) VALUES"
                + " (?,?,?,?,clock_timestamp() + ? * interval '1 millisecond') ON CONFLICT DO NOTHING",
            row.digest(),
            row.device(),
            row.holder(),
            row.places(),
            row.leftMs())
        .update();
  }

  public static Optional<Row> find(Transaction tx, Bytes32 digest) {
    return tx.sql(ROW + " AND digest=?", digest).query((row, _) -> read(row)).optional();
  }

  public static List<Row> all(Transaction tx, int max) {
    return tx.sql(ROW + " ORDER BY until_at LIMIT ?", max).query((row, _) -> read(row)).list();
  }

  public static void drop(Transaction tx, Collection<Bytes32> digests) {
    quick(tx);
    tx.sql("DELETE FROM quotes WHERE digest=ANY(?)")
        .param(digests.stream().map(Bytes32::toArray).toArray(byte[][]::new))
        .update();
  }

  public static void dropEnded(Transaction tx) {
    quick(tx);
    tx.sql("DELETE FROM quotes WHERE until_at < clock_timestamp()").update();
  }

  private static void quick(Transaction tx) {
    tx.sql("SET LOCAL synchronous_commit=off").update();
  }
}
