package network.assay.coordinator.app.store;

import java.sql.Connection;
import java.util.Collection;
import java.util.function.Function;
import javax.sql.DataSource;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/** The {@link JdbcClient} of a running transaction, with batches and the protocol's value types. */
public final class Transaction implements JdbcClient {
  private final JdbcTemplate template;
  private final JdbcClient client;

  Transaction(DataSource source) {
    this.template = QueryTimeout.template(source);
    this.client = JdbcClient.create(template);
  }

  /** Joins the transaction that the chain follower has open on this connection. */
  public static Transaction on(Connection connection) {
    return new Transaction(new SingleConnectionDataSource(connection, true));
  }

  @Override
  public StatementSpec sql(String sql) {
    return client.sql(sql);
  }

  /** A statement with its parameters, which may also be {@link Address} or {@link Bytes32}. */
  public StatementSpec sql(String sql, @Nullable Object... values) {
    StatementSpec statement = client.sql(sql);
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
