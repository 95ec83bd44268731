package network.assay.coordinator.app.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import javax.sql.DataSource;
import network.assay.coordinator.app.flow.TestDatabase;
import org.flywaydb.core.Flyway;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.AbstractDataSource;

/** Migration 23 on a database that already holds statistics. */
@Tag("integration")
class ReportsMigrationTest {
  private static final String SCHEMA = "before_reports";

  private final Database database = TestDatabase.empty();

  private final DataSource source =
      new AbstractDataSource() {
        @Override
        public Connection getConnection() throws SQLException {
          Connection connection = database.dedicated();
          connection.setSchema(SCHEMA);
          return connection;
        }

        @Override
        public Connection getConnection(String user, String password) throws SQLException {
          return getConnection();
        }
      };

  private void migrateTo(String version) {
    Flyway.configure()
        .dataSource(source)
        .schemas(SCHEMA)
        .locations("classpath:assay/coordinator/db")
        .target(version)
        .load()
        .migrate();
  }

  @Test
  void jobsAndTimeOnOfferAreKeptAndWaitForTheirGrades() {
    migrateTo("22");
    JdbcClient sql = JdbcClient.create(source);
    sql.sql(
            "INSERT INTO network_jobs(job_id, device, begun_s, ended_s, verdict, paid, sold_s,"
                + " order_hash, ordered_s) VALUES (1, '\\x0d', 100, 160, 1, 500, 60, '\\x01', 100),"
                + " (2, '\\x0d', 200, 300, 0, 0, 0, '\\x02', 200);"
                + " INSERT INTO network_seen VALUES ('\\x0d', 'life', 0, 1000, 'h100')")
        .update();
    String settled = "SELECT job_id, paid, sold_s, is_paid FROM network_settled ORDER BY job_id";
    List<Map<String, Object>> before = sql.sql(settled).query().listOfRows();
    migrateTo("23");
    assertThat(sql.sql(settled).query().listOfRows()).hasSize(2).isEqualTo(before);
    String time = "SELECT seen_s, busy_s, sold_seen_s FROM network_time(0, 2000)";
    assertThat(sql.sql(time).query().singleRow().values()).containsExactly(1_000L, 160L, 60L);
    String ungraded = "SELECT count(*) FROM network_jobs WHERE graded IS NULL";
    assertThat(sql.sql(ungraded).query(Long.class).single()).isEqualTo(2);
  }
}
