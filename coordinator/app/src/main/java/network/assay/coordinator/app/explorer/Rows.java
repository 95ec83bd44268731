package network.assay.coordinator.app.explorer;

import java.math.BigInteger;
import java.sql.ResultSet;
import java.sql.SQLException;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import org.jspecify.annotations.Nullable;

/** Reads typed columns. */
final class Rows {
  private Rows() {}

  static BigInteger amount(ResultSet row, String column) throws SQLException {
    return row.getBigDecimal(column).toBigIntegerExact();
  }

  static @Nullable Bytes32 hash(ResultSet row, String column) throws SQLException {
    byte[] bytes = row.getBytes(column);
    return bytes == null ? null : Bytes32.of(bytes);
  }

  static @Nullable Address address(ResultSet row, String column) throws SQLException {
    byte[] bytes = row.getBytes(column);
    return bytes == null ? null : Address.of(bytes);
  }
}
