package network.assay.coordinator.app.store;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.springframework.jdbc.core.simple.JdbcClient;

/** Runs a migration, and reports what would harm a coordinator of the release before it. */
final class MigrationRules {
  private static final String NOT_IN_A_TRANSACTION = "25001";

  /** What a coordinator can rely on. A changed object is a missing fact and a new one. */
  private static final String CATALOG =
      """
      WITH r AS (SELECT * FROM pg_class WHERE relnamespace = 'public'::regnamespace AND relkind <> 'i')
      SELECT relname::text AS owner, 'storage' AS kind, relname::text AS name,
             concat_ws(' ', relkind, relfilenode, relrowsecurity, relacl) AS definition FROM r
      UNION ALL
      SELECT relname, CASE WHEN NOT attnotnull THEN 'nullable column' WHEN atthasdef THEN 'column with a default'
                           ELSE 'required column' END,
             attname, concat_ws(' ', attnum, format_type(atttypid, atttypmod), pg_get_expr(adbin, adrelid))
      FROM r JOIN pg_attribute ON attrelid = r.oid LEFT JOIN pg_attrdef ON (adrelid, adnum) = (attrelid, attnum)
      WHERE attnum > 0 AND NOT attisdropped
      UNION ALL
      SELECT relname, 'constraint', conname, pg_get_constraintdef(c.oid)
      FROM r JOIN pg_constraint c ON conrelid = r.oid WHERE contype <> 'n'
      UNION ALL
      SELECT relname, 'reference that blocks deletes', conname, ''
      FROM r JOIN pg_constraint ON confrelid = r.oid WHERE confdeltype IN ('a', 'r')
      UNION ALL
      SELECT relname, CASE WHEN NOT indisvalid THEN 'invalid index' WHEN indisunique THEN 'unique index' ELSE 'index' END,
             indexrelid::regclass::text, pg_get_indexdef(indexrelid)
      FROM r JOIN pg_index ON indrelid = r.oid
      UNION ALL
      SELECT relname, 'trigger', tgname, concat_ws(' ', tgenabled, pg_get_triggerdef(t.oid))
      FROM r JOIN pg_trigger t ON tgrelid = r.oid WHERE NOT tgisinternal
      UNION ALL
      SELECT relname, 'view or rule', rulename, pg_get_ruledef(w.oid) FROM r JOIN pg_rewrite w ON ev_class = r.oid
      UNION ALL
      SELECT proname, 'function', proname, pg_get_functiondef(oid) FROM pg_proc
      WHERE pronamespace = 'public'::regnamespace AND prokind <> 'a'
      UNION ALL
      SELECT enumtypid::regtype::text, 'enum value', enumlabel, '' FROM pg_enum
      """;

  /** What the open transaction has done to each table. An empty table counts its scans too. */
  private static final String USES =
      """
      SELECT relname::text AS name, seq_scan + coalesce(idx_scan, 0) > 0 AS scanned,
             coalesce('RowExclusiveLock' = ANY (modes) OR 'RowShareLock' = ANY (modes), false) AS written,
             coalesce(modes && '{ShareLock,ShareRowExclusiveLock,ExclusiveLock,AccessExclusiveLock}', false) AS blocked
      FROM pg_stat_xact_user_tables,
        LATERAL (SELECT array_agg(mode) AS modes FROM pg_locks WHERE relation = relid AND pid = pg_backend_pid()) l
      """;

  record Fact(String owner, String kind, String name, String definition) {
    boolean isColumn() {
      return kind.contains("column");
    }

    @Override
    public String toString() {
      return kind + " " + name + " of " + owner;
    }
  }

  record Use(String name, boolean scanned, boolean written, boolean blocked) {}

  private final Connection connection;
  private final JdbcClient sql;
  private final List<Fact> before;
  private final Set<String> existing;
  private final List<String> violations = new ArrayList<>();

  private MigrationRules(Connection connection) {
    this.connection = connection;
    this.sql = Transaction.on(connection);
    this.before = catalog();
    this.existing = before.stream().map(Fact::owner).collect(Collectors.toSet());
  }

  /** The connection must be new, because its statistics count the scans. */
  static List<String> violations(Connection connection, String script) throws SQLException {
    MigrationRules rules = new MigrationRules(connection);
    rules.run(script);
    rules.compareCatalogs();
    return rules.violations;
  }

  private void run(String script) throws SQLException {
    if (runInTransaction(script)) {
      return;
    }
    runStatements(script);
    // What kill -9 leaves: an invalid index, and no record that the migration ran.
    for (Fact added : added()) {
      if (added.kind().equals("index")) {
        execute(
            "UPDATE pg_index SET indisvalid = false WHERE indexrelid = '%s'::regclass"
                .formatted(added.name()));
      }
    }
    try {
      runStatements(script);
    } catch (SQLException e) {
      violations.add("cannot be repeated after a crash: " + e.getMessage());
    }
  }

  /** Returns false if PostgreSQL refuses the script in a transaction. */
  private boolean runInTransaction(String script) throws SQLException {
    connection.setAutoCommit(false);
    try {
      execute(script);
      checkUses();
      connection.commit();
      return true;
    } catch (SQLException e) {
      connection.rollback();
      if (!NOT_IN_A_TRANSACTION.equals(e.getSQLState())) {
        throw e;
      }
      return false;
    } finally {
      connection.setAutoCommit(true);
    }
  }

  private void runStatements(String script) throws SQLException {
    for (String statement : script.replaceAll("--.*", "").split(";", -1)) {
      if (statement.isBlank()) {
        continue;
      }
      if (runInTransaction(statement)) {
        violations.add("mixes a concurrent build with " + statement.strip());
      } else {
        execute(statement);
      }
    }
  }

  private void checkUses() {
    List<Use> uses =
        sql.sql(USES).query(Use.class).list().stream()
            .filter(use -> existing.contains(use.name()))
            .toList();
    boolean blocks = uses.stream().anyMatch(Use::blocked);
    for (Use use : uses) {
      if (use.written()) {
        violations.add("locks rows of " + use.name());
      }
      if (use.scanned() && blocks) {
        violations.add("scans " + use.name() + " while it blocks writes");
      }
    }
  }

  private void compareCatalogs() {
    List<Fact> after = catalog();
    before.stream()
        .filter(fact -> !after.contains(fact))
        .forEach(fact -> violations.add("removes or changes the " + fact));
    for (Fact fact : added()) {
      if (existing.contains(fact.owner()) && !mayAdd(fact)) {
        violations.add("adds the " + fact);
      } else if (existing.contains(fact.owner()) && fact.isColumn() && isColumn(fact.name())) {
        violations.add("can make an older join ambiguous with the " + fact);
      }
    }
  }

  private static boolean mayAdd(Fact fact) {
    return switch (fact.kind()) {
      case "index", "nullable column" -> true;
      // A reorganisation restores these rows from JSON, which lacks the new column.
      case "column with a default" -> !fact.owner().equals("network_jobs");
      default -> false;
    };
  }

  private boolean isColumn(String name) {
    return before.stream().anyMatch(fact -> fact.isColumn() && fact.name().equals(name));
  }

  private List<Fact> added() {
    return catalog().stream().filter(fact -> !before.contains(fact)).toList();
  }

  private List<Fact> catalog() {
    return sql.sql(CATALOG).query(Fact.class).list();
  }

  private void execute(String script) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute(script);
    }
  }
}
