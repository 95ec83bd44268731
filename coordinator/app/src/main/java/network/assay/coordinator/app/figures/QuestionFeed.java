package network.assay.coordinator.app.figures;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.sql.Connection;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import network.assay.contracts.bindings.abi.AnswerRouterAbi.Answered;
import network.assay.contracts.bindings.abi.AnswerRouterAbi.Asked;
import network.assay.contracts.bindings.abi.AnswerRouterAbi.CallbackFailed;
import network.assay.contracts.bindings.abi.AnswerRouterAbi.QuestionRefunded;
import network.assay.contracts.bindings.abi.AnswerRouterV2Abi.CallbackRepeated;
import network.assay.contracts.bindings.abi.AnswerRouterV2Abi.LeadDemanded;
import network.assay.contracts.bindings.abi.Structs;
import network.assay.contracts.client.answers.AnswerCalls;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.follow.ChainFollower;
import network.assay.contracts.client.follow.ChainHandler;
import network.assay.contracts.client.follow.JdbcCheckpointStore;
import network.assay.contracts.client.rpc.BlockHeader;
import network.assay.contracts.client.rpc.ChainLog;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.answers.ModelAnswer;
import network.assay.contracts.protocol.answers.ModelQuestion;
import network.assay.coordinator.app.store.Lease;
import network.assay.coordinator.app.store.Transaction;

/**
 * Writes one router's questions to {@code network_questions}. Each router has its own checkpoint,
 * so a router that is new to the database is read from the deployment's first block.
 */
public final class QuestionFeed implements ChainHandler {
  static final String NAME_PREFIX = "questions ";

  private static final String INSERT =
      """
      INSERT INTO network_questions (id, router, second_router, asked_block, log_index, asked_s, asked_tx, asker,
        deadline_s, fee, model, prompt, kind, choices, min, max, receiver)
      VALUES (?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?,?) ON CONFLICT DO NOTHING
      """;

  private static final List<String> ROLLBACK =
      List.of(
          "DELETE FROM network_questions WHERE router=? AND asked_block>?",
          """
          UPDATE network_questions SET status='OPEN', ended_block=NULL, ended_s=NULL, ended_tx=NULL, number=NULL,
            answer=NULL, provider=NULL, callback_failed=false
          WHERE router=? AND ended_block>?
          """,
          """
          UPDATE network_questions SET repeated_block=NULL, repeated_s=NULL, repeated_tx=NULL
          WHERE router=? AND repeated_block>?
          """);

  private final AnswerCalls router;

  public QuestionFeed(AnswerCalls router) {
    this.router = router;
  }

  /** The name of its lease and of its checkpoint. */
  public String name() {
    return NAME_PREFIX + router.address();
  }

  public ChainFollower follower(
      Lease lease, RpcEndpoints rpc, Deployment at, Duration pollInterval) {
    return new ChainFollower(
        rpc,
        new JdbcCheckpointStore(name(), lease.transactions()),
        this,
        FiguresFeed.config(name(), Set.of(router.address()), at, pollInterval));
  }

  @Override
  public void onBlock(BlockHeader header, List<ChainLog> logs, Connection connection) {
    Transaction tx = Transaction.on(connection);
    for (ChainLog log : logs) {
      add(tx, log, header.timestampS());
    }
  }

  private void add(Transaction tx, ChainLog log, long atS) {
    log.decode(Asked.TYPE).ifPresent(event -> ask(tx, event, log, atS));
    log.decode(LeadDemanded.TYPE)
        .ifPresent(event -> update(tx, "min_lead=? WHERE id=?", event.minLead(), event.id()));
    log.decode(Answered.TYPE).ifPresent(event -> answer(tx, event, log, atS));
    log.decode(QuestionRefunded.TYPE)
        .ifPresent(event -> end(tx, event.id(), ModelAnswer.Status.REFUNDED, log, atS));
    log.decode(CallbackFailed.TYPE)
        .ifPresent(event -> update(tx, "callback_failed=true WHERE id=?", event.id()));
    log.decode(CallbackRepeated.TYPE).ifPresent(event -> repeat(tx, event.id(), log, atS));
  }

  private void ask(Transaction tx, Asked event, ChainLog log, long atS) {
    Structs.Question question = event.question();
    tx.sql(
            INSERT,
            event.id(),
            router.address(),
            router.isSecond(),
            log.blockNumber(),
            log.logIndex(),
            atS,
            log.transactionHash(),
            event.asker(),
            event.deadline(),
            event.fee(),
            question.model(),
            question.prompt().getBytes(UTF_8),
            ModelQuestion.Kind.of(question.kind()).name(),
            question.choices().stream().map(each -> each.getBytes(UTF_8)).toArray(byte[][]::new),
            question.min(),
            question.max(),
            question.receiver())
        .update();
  }

  private static void answer(Transaction tx, Answered event, ChainLog log, long atS) {
    end(tx, event.id(), ModelAnswer.Status.of(event.status()), log, atS);
    update(
        tx,
        "number=?, answer=?, provider=? WHERE id=?",
        event.number(),
        event.text().getBytes(UTF_8),
        event.provider(),
        event.id());
  }

  private static void end(
      Transaction tx, Bytes32 id, ModelAnswer.Status status, ChainLog log, long atS) {
    update(
        tx,
        "status=?, ended_block=?, ended_s=?, ended_tx=? WHERE id=?",
        status.name(),
        log.blockNumber(),
        atS,
        log.transactionHash(),
        id);
  }

  private static void repeat(Transaction tx, Bytes32 id, ChainLog log, long atS) {
    update(
        tx,
        "repeated_block=?, repeated_s=?, repeated_tx=? WHERE id=?",
        log.blockNumber(),
        atS,
        log.transactionHash(),
        id);
  }

  private static void update(Transaction tx, String change, Object... values) {
    tx.sql("UPDATE network_questions SET " + change, values).update();
  }

  @Override
  public void onRollback(long toBlock, Connection connection) {
    Transaction tx = Transaction.on(connection);
    for (String sql : ROLLBACK) {
      tx.sql(sql, router.address(), toBlock).update();
    }
  }
}
