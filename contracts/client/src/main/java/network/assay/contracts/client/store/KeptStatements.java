package network.assay.contracts.client.store;

import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.Properties;
import org.jspecify.annotations.Nullable;
import org.sqlite.jdbc4.JDBC4Connection;
import org.sqlite.jdbc4.JDBC4PreparedStatement;

/**
 * A SQLite connection that caches closed prepared statements by their SQL text, because compiling
 * most of our statements costs more than running them. Not thread-safe.
 */
final class KeptStatements extends JDBC4Connection {
  /** The size of the LRU cache. It exceeds the number of distinct statements in a process. */
  private static final int KEPT_MAX = 128;

  private final LinkedHashMap<String, Kept> idle = new LinkedHashMap<>();

  KeptStatements(String file, Properties config) throws SQLException {
    super("jdbc:sqlite:" + file, file, config);
  }

  @Override
  public PreparedStatement prepareStatement(String sql, int type, int concurrency, int holdability)
      throws SQLException {
    checkOpen();
    checkCursor(type, concurrency, holdability);
    Kept kept = idle.remove(sql);
    if (kept == null) {
      return new Kept(this, sql);
    }
    kept.inUse = true;
    return kept;
  }

  private void keep(String sql, Kept statement) throws SQLException {
    Kept other = idle.put(sql, statement);
    if (other != null) {
      other.end(); // Two statements with this SQL were open at once. Cache only one.
    }
    if (idle.size() > KEPT_MAX) {
      Kept eldest = idle.pollFirstEntry().getValue();
      eldest.end();
    }
  }

  private static final class Kept extends JDBC4PreparedStatement {
    private final KeptStatements home;
    private final String words;
    private boolean inUse = true;
    private String @Nullable [] columns;

    Kept(KeptStatements home, String words) throws SQLException {
      super(home, words);
      this.home = home;
      this.words = words;
    }

    /**
     * Returns the result set with cached column names, which the driver would otherwise read for
     * each query. SQL with a * is excluded, because its columns may change.
     */
    @Override
    public ResultSet getResultSet() throws SQLException {
      if (columns != null) {
        rs.colsMeta = columns;
      }
      ResultSet result = super.getResultSet();
      if (columns == null && !words.contains("*")) {
        columns = rs.colsMeta;
      }
      return result;
    }

    /** Resets the statement and returns it to the cache, unless the driver has closed it. */
    @Override
    public void close() throws SQLException {
      if (!inUse) {
        return;
      }
      inUse = false;
      if (pointer.isClosed()) {
        end();
        return;
      }
      rs.close();
      clearBatch();
      clearParameters();
      home.keep(words, this);
    }

    private void end() throws SQLException {
      super.close();
    }
  }
}
