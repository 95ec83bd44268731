package network.assay.agent.app.inference.journal;

import java.math.BigInteger;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.function.Consumer;
import network.assay.agent.app.journal.JdbcStore;
import network.assay.contracts.client.store.Store;
import org.springframework.jdbc.core.simple.JdbcClient;

/** The pay of responses that were not charged in time, which no contract reports. */
public final class ExpiredPay {
  private static final List<String> SCHEMA =
      List.of(
          "CREATE TABLE expired_pay(id TEXT PRIMARY KEY, day TEXT NOT NULL, amount INTEGER NOT NULL) STRICT");

  /**
   * What was written off on one day, before fees.
   *
   * @param date in UTC, such as 2027-01-31
   */
  public record Day(String date, BigInteger amount) {}

  private final JdbcStore db;
  private volatile List<Day> days;

  ExpiredPay(Store store) {
    this.db = new JdbcStore(store);
    // A component of its own, so that an older release still opens the file.
    store.migrate("agent_expired_pay", SCHEMA);
    this.days = db.transaction(ExpiredPay::read);
  }

  /** Records one or more responses as unpaid. Repeating the call changes nothing. */
  public void add(List<ServedResponse> responses, long timeS) {
    add(responses, timeS, _ -> {});
  }

  /** {@code alongside} runs in the same transaction. */
  synchronized void add(
      List<ServedResponse> responses, long timeS, Consumer<JdbcClient> alongside) {
    days =
        db.transaction(tx -> {
          alongside.accept(tx);
          insert(tx, responses, timeS);
          return read(tx);
        });
  }

  private static void insert(JdbcClient tx, List<ServedResponse> responses, long timeS) {
    tx.sql("INSERT INTO expired_pay VALUES(?,?,?) ON CONFLICT DO NOTHING")
        .params(
            responses.getFirst().response().request().hex(),
            LocalDate.ofInstant(Instant.ofEpochSecond(timeS), ZoneOffset.UTC).toString(),
            ServedResponse.pay(responses).longValueExact())
        .update();
  }

  public List<Day> days() {
    return days;
  }

  private static List<Day> read(JdbcClient tx) {
    return tx.sql("SELECT day, sum(amount) FROM expired_pay GROUP BY day ORDER BY day")
        .query((row, _) -> new Day(row.getString(1), BigInteger.valueOf(row.getLong(2))))
        .list();
  }

  public static BigInteger total(List<Day> days) {
    return days.stream().map(Day::amount).reduce(BigInteger.ZERO, BigInteger::add);
  }
}
