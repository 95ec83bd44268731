package network.assay.coordinator.app.store;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Collection;
import java.util.function.Function;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGStatement;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/** The {@link JdbcClient} of a running transaction, with batches and the protocol's value types. */
public final class Transaction implements JdbcClient {
  /** A query that may return all columns of a table, such as {@code SELECT t.*}. */
  private static final Pattern ALL_COLUMNS =
      Pattern.compile("(?:SELECT|RETURNING|,)\\s+\\*(?! FROM unnest)|\\.\\*");

  private final JdbcTemplate template;
  private final JdbcClient client;
  private final JdbcClient unprepared;

  Transaction(DataSource source) {
    this.template = new QueryTimeout.Template(source);
    this.client = JdbcClient.create(template);
    this.unprepared = JdbcClient.create(unprepared(source));
  }

  /** A statement that the server keeps prepared fails once a successor adds to its columns. */
  private static JdbcTemplate unprepared(DataSource source) {
    return new QueryTimeout.Template(source) {
      @Override
      protected void applyStatementSettings(Statement statement) throws SQLException {
        super.applyStatementSettings(statement);
        statement.unwrap(PGStatement.class).setPrepareThreshold(0);
      }
    };
  }

  /** Joins the transaction that the chain follower has open on this connection. */
  public static Transaction on(Connection connection) {
    return new Transaction(new SingleConnectionDataSource(connection, true));
  }

  @Override
  public StatementSpec sql(String sql) {
    boolean allColumns = sql.contains("*") && ALL_COLUMNS.matcher(sql).find();
    return (allColumns ? unprepared : client).sql(sql);
  }

  /** A statement with its parameters, which may also be {@link Address} or {@link Bytes32}. */
  public StatementSpec sql(String sql, @Nullable Object... values) {
    StatementSpec statement = sql(sql);
    for (Object value : values) {
      statement = statement.param(toJdbc(value));
    }
    return statement;
  }

  /** Runs a statement once for each row, in one round trip. */
  public <T> void batch(String sql, Collection<T> rows, Function<T, @Nullable Object[]> values) {
    if (rows.isEmpty()) {
      return;
    }
    template.batchUpdate(
        sql,
        rows,
        rows.size(),
        (statement, row) -> {
          int index = 1;
          for (Object value : values.apply(row)) {
            statement.setObject(index++, toJdbc(value));
          }
        });
  }

  private static @Nullable Object toJdbc(@Nullable Object value) {
    return switch (value) {
      case Bytes32 bytes -> bytes.toArray();
      case Address address -> address.toArray();
      case null, default -> value;
    };
  }
}
