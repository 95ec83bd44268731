package network.assay.coordinator.app.store;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.flywaydb.core.Flyway;
import org.flywaydb.core.api.FlywayException;
import org.flywaydb.core.api.MigrationInfo;
import org.flywaydb.core.api.MigrationState;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/**
 * Migrates the database while other coordinators use it. A migration only adds, unless its name
 * starts with "breaking"; MigrationRulesTest has the rules.
 */
final class Schema {
  private static final Logger LOG = LoggerFactory.getLogger(Schema.class);
  static final String MIGRATIONS = "classpath:assay/coordinator/db";

  /** Every running coordinator shares this advisory lock, and a breaking migration takes it. */
  private static final long RUNNING = 0x617373617901L;

  private static final long MIGRATING = RUNNING + 1;
  static final String ANNOUNCE_RUNNING = "SELECT pg_advisory_lock_shared(" + RUNNING + ")";

  /** The chart's startup probe allows as much. */
  private static final Duration WAIT_MAX = Duration.ofHours(6);

  private static final Duration RETRY = Duration.ofSeconds(2);
  private static final Set<String> LOCK_TIMEOUT_OR_DEADLOCK = Set.of("55P03", "40P01");

  /** A concurrent index build would wait for ever for the transaction of Flyway's default lock. */
  static final Map<String, String> SESSION_LOCK =
      Map.of("flyway.postgresql.transactional.lock", "false");

  private final JdbcClient sql;
  private final Flyway flyway;

  /** One session holds the locks and migrates, so a killed coordinator's locks outlast its work. */
  Schema(Connection connection, String... locations) {
    var session = new SingleConnectionDataSource(connection, /* suppressClose= */ true);
    this.sql = JdbcClient.create(session);
    this.flyway =
        Flyway.configure(Schema.class.getClassLoader())
            .configuration(SESSION_LOCK)
            .dataSource(session)
            .locations(locations)
            .table("coordinator_schema")
            .load();
  }

  /** Migrates if needed. No breaking migration can then start until the connection closes. */
  void prepare() {
    // Without work, it takes no lock: a coordinator must restart during its successor's migration.
    if (!outstanding().isEmpty()) {
      migrate();
    }
    sql.sql(ANNOUNCE_RUNNING).query().listOfRows();
    for (MigrationInfo each : flyway.info().applied()) {
      if (isBreaking(each) && !each.getState().isResolved()) {
        throw new StoreException(
            "A newer release has migrated this database (%s). Run that release, or restore a backup."
                .formatted(each.getScript()));
      }
    }
    flyway.validate();
  }

  /** Creates the schema as a backup has it. The coordinator's next start migrates it. */
  void create(int version) {
    String target = Integer.toString(version);
    if (Arrays.stream(flyway.info().all())
        .noneMatch(m -> target.equals(String.valueOf(m.getVersion())))) {
      throw new StoreException("A newer release made this backup. Restore it with that release.");
    }
    if (exists("served") && (isTrue("EXISTS (SELECT FROM served)") || version(sql) > version)) {
      throw new StoreException("The database of databaseUrl is in use. Name a new, empty one.");
    }
    Flyway.configure().configuration(flyway.getConfiguration()).target(target).load().migrate();
  }

  static int version(JdbcClient sql) {
    return sql.sql("SELECT max(version::int) FROM coordinator_schema WHERE success")
        .query(Integer.class)
        .single();
  }

  private void migrate() {
    // It polls, because a concurrent index build would wait for a blocked statement's snapshot.
    await("Another coordinator is migrating the database.", WAIT_MAX, () -> tryLock(MIGRATING));
    if (outstanding().stream().anyMatch(Schema::isBreaking)) {
      await(
          "An older coordinator uses this database, and cannot run beside this release."
              + " Stop all coordinators, and then start this one.",
          LeaseManager.TERM.multipliedBy(2),
          () -> !hasLiveLease() && tryLock(RUNNING));
    }
    sql.sql("SET statement_timeout=0").update();
    await(
        "A long transaction, such as a backup, blocks the migration.", WAIT_MAX, this::tryMigrate);
    sql.sql("SELECT pg_advisory_unlock_all()").query().listOfRows();
  }

  private boolean tryMigrate() {
    if (exists("coordinator_schema")) {
      // Only a concurrent index build leaves such a row, and it can be repeated.
      sql.sql("DELETE FROM coordinator_schema WHERE NOT success").update();
    }
    try {
      flyway.migrate();
      return true;
    } catch (FlywayException e) {
      if (NestedExceptionUtils.getRootCause(e) instanceof SQLException cause
          && LOCK_TIMEOUT_OR_DEADLOCK.contains(String.valueOf(cause.getSQLState()))) {
        return false;
      }
      throw e;
    }
  }

  private List<MigrationInfo> outstanding() {
    Set<MigrationState> states = Set.of(MigrationState.PENDING, MigrationState.FAILED);
    return Arrays.stream(flyway.info().all()).filter(m -> states.contains(m.getState())).toList();
  }

  static boolean isBreaking(MigrationInfo migration) {
    return migration.getDescription().startsWith("breaking");
  }

  /** Releases up to 0.6.0 take no advisory lock. */
  private boolean hasLiveLease() {
    return exists("leases") && isTrue("EXISTS (SELECT FROM leases WHERE expires_at > now())");
  }

  private boolean exists(String table) {
    return isTrue("to_regclass('" + table + "') IS NOT NULL");
  }

  private boolean tryLock(long key) {
    return isTrue("pg_try_advisory_lock(" + key + ")");
  }

  private boolean isTrue(String condition) {
    return sql.sql("SELECT " + condition).query(Boolean.class).single();
  }

  private static void await(String obstacle, Duration timeout, BooleanSupplier attempt) {
    long deadline = System.nanoTime() + timeout.toNanos();
    for (int tries = 0; !attempt.getAsBoolean(); tries++) {
      if (System.nanoTime() - deadline > 0 || Thread.currentThread().isInterrupted()) {
        throw new StoreException(obstacle);
      }
      if (tries == 0) {
        LOG.info("Waiting: {}", obstacle);
      }
      LockSupport.parkNanos(RETRY.toNanos());
    }
  }
}
