package network.assay.coordinator.app.explorer;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.math.BigInteger;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.answers.AnswerRule;
import network.assay.contracts.protocol.answers.ModelAnswer;
import network.assay.contracts.protocol.answers.ModelQuestion;
import network.assay.coordinator.app.store.Transaction;
import org.jspecify.annotations.Nullable;

/**
 * A question to a router, from the chain's events. Its texts may contain any character.
 *
 * @param receiver zero without a callback
 * @param answer has only a status while the question is open, and after a refund
 * @param ended the answer's or the refund's transaction
 * @param repeated the transaction in which a failed callback succeeded
 */
public record QuestionLine(
    Bytes32 id,
    Address router,
    Address asker,
    ModelQuestion question,
    long deadlineS,
    BigInteger fee,
    Address receiver,
    ModelAnswer answer,
    boolean callbackFailed,
    Step asked,
    @Nullable Step ended,
    @Nullable Step repeated) {

  public static final int LIST_MAX = 100;
  private static final int ACCOUNT_MAX = 20;

  /** Takes a transaction's hash. */
  static final String IN_TRANSACTION = "ARRAY[asked_tx, ended_tx, repeated_tx] @> ARRAY[?::text]";

  public record Step(long atS, String tx) {}

  public static Optional<QuestionLine> find(Transaction tx, Bytes32 id) {
    return where(tx, 1, "id=?", id).stream().findFirst();
  }

  public static List<QuestionLine> newest(Transaction tx) {
    return where(tx, LIST_MAX, "true");
  }

  public static List<QuestionLine> ofAsker(Transaction tx, Address asker) {
    return where(tx, ACCOUNT_MAX, "asker=?", asker);
  }

  public static List<QuestionLine> ofTransaction(Transaction tx, Bytes32 hash) {
    return where(tx, LIST_MAX, IN_TRANSACTION, hash.hex());
  }

  private static List<QuestionLine> where(
      Transaction tx, int limit, String condition, Object... values) {
    String sql =
        "SELECT * FROM network_questions WHERE %s ORDER BY asked_block DESC, log_index DESC LIMIT %d"
            .formatted(condition, limit);
    return tx.sql(sql, values).query((row, _) -> read(row)).list();
  }

  private static QuestionLine read(ResultSet row) throws SQLException {
    Bytes32 id = Bytes32.of(row.getBytes("id"));
    return new QuestionLine(
        id,
        Address.of(row.getBytes("router")),
        Address.of(row.getBytes("asker")),
        question(row),
        row.getLong("deadline_s"),
        Rows.amount(row, "fee"),
        Address.of(row.getBytes("receiver")),
        answer(id, row),
        row.getBoolean("callback_failed"),
        new Step(row.getLong("asked_s"), row.getString("asked_tx")),
        step(row, "ended"),
        step(row, "repeated"));
  }

  private static ModelQuestion question(ResultSet row) throws SQLException {
    byte[][] choices = (byte[][]) row.getArray("choices").getArray();
    return new ModelQuestion(
        Bytes32.of(row.getBytes("model")),
        text(row.getBytes("prompt")),
        ModelQuestion.Kind.valueOf(row.getString("kind")),
        Stream.of(choices).map(QuestionLine::text).toList(),
        row.getLong("min"),
        row.getLong("max"),
        new AnswerRule(row.getBoolean("second_router"), row.getInt("min_lead")));
  }

  private static ModelAnswer answer(Bytes32 id, ResultSet row) throws SQLException {
    Address provider = Rows.address(row, "provider");
    return new ModelAnswer(
        id,
        ModelAnswer.Status.valueOf(row.getString("status")),
        row.getLong("number"),
        text(row.getBytes("answer")),
        provider == null ? Address.ZERO : provider);
  }

  private static @Nullable Step step(ResultSet row, String name) throws SQLException {
    String tx = row.getString(name + "_tx");
    return tx == null ? null : new Step(row.getLong(name + "_s"), tx);
  }

  private static String text(byte @Nullable [] bytes) {
    return bytes == null ? "" : new String(bytes, UTF_8);
  }
}
