package network.assay.coordinator.app.store;

import javax.sql.DataSource;
import org.springframework.jdbc.core.JdbcTemplate;

/** Ends each statement of a thread after five seconds, whichever class makes it. */
public final class QueryTimeout {
  private static final int TIMEOUT_S = 5;
  private static final ThreadLocal<Boolean> APPLIES = ThreadLocal.withInitial(() -> false);

  /** Closing it lifts the timeout. */
  public interface Scope extends AutoCloseable {
    @Override
    void close();
  }

  private QueryTimeout() {}

  public static Scope begin() {
    APPLIES.set(true);
    return APPLIES::remove;
  }

  static class Template extends JdbcTemplate {
    Template(DataSource source) {
      super(source);
    }

    @Override
    public int getQueryTimeout() {
      return APPLIES.get() ? TIMEOUT_S : super.getQueryTimeout();
    }
  }
}
