package network.assay.testchain.acceptance.operations;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import network.assay.contracts.protocol.Keccak;

/** Every row of a SQLite or PostgreSQL database, by table. Binary values are hashed. */
record Rows(Map<String, List<Map<String, String>>> tables) {
  /** Closes the connection. */
  static Rows read(Connection connection) throws SQLException {
    Map<String, List<Map<String, String>>> tables = new TreeMap<>();
    try (connection;
        ResultSet names =
            connection.getMetaData().getTables(null, null, "%", new String[] {"TABLE"})) {
      while (names.next()) {
        String table = names.getString("TABLE_NAME");
        tables.put(table, rowsOf(connection, table));
      }
    }
    return new Rows(tables);
  }

  private static List<Map<String, String>> rowsOf(Connection connection, String table)
      throws SQLException {
    List<Map<String, String>> rows = new ArrayList<>();
    try (Statement statement = connection.createStatement();
        ResultSet result = statement.executeQuery("SELECT * FROM " + table)) {
      while (result.next()) {
        Map<String, String> row = new TreeMap<>();
        for (int i = 1; i <= result.getMetaData().getColumnCount(); i++) {
          Object value = result.getObject(i);
          row.put(
              result.getMetaData().getColumnName(i),
              value instanceof byte[] bytes ? Keccak.hash(bytes).hex() : String.valueOf(value));
        }
        rows.add(row);
      }
    }
    return rows;
  }

  /**
   * The rows that are missing or changed later. New rows and columns are allowed.
   *
   * @param ignored names of the form {@code table} or {@code table.column}
   */
  List<String> lostIn(Rows later, Set<String> ignored) {
    List<String> lost = new ArrayList<>();
    tables.forEach((table, rows) -> {
      var candidates = later.tables.getOrDefault(table, List.of());
      for (Map<String, String> row : rows) {
        Map<String, String> wanted = new TreeMap<>(row);
        wanted.keySet().removeIf(column -> ignored.contains(table + "." + column));
        if (!ignored.contains(table)
            && candidates.stream().noneMatch(it -> it.entrySet().containsAll(wanted.entrySet()))) {
          lost.add(table + " " + wanted);
        }
      }
    });
    return lost;
  }
}
