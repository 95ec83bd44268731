package network.assay.coordinator.app.account;

import java.sql.Connection;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import network.assay.contracts.bindings.abi.AnswerRouterAbi;
import network.assay.contracts.bindings.abi.InferenceMarketAbi;
import network.assay.contracts.bindings.abi.JobMarketAbi;
import network.assay.contracts.bindings.abi.NetworkReportsAbi;
import network.assay.contracts.bindings.abi.RateMarketAbi;
import network.assay.contracts.bindings.abi.SettlementAbi;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.follow.ChainFollower;
import network.assay.contracts.client.follow.ChainHandler;
import network.assay.contracts.client.follow.JdbcCheckpointStore;
import network.assay.contracts.client.reports.ReportCalls;
import network.assay.contracts.client.rpc.BlockHeader;
import network.assay.contracts.client.rpc.ChainLog;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.VerdictCode;
import network.assay.contracts.service.Json;
import network.assay.contracts.service.holdings.OpeningEvents;
import network.assay.coordinator.app.figures.FiguresFeed;
import network.assay.coordinator.app.store.Lease;
import network.assay.coordinator.app.store.Transaction;

/**
 * Writes {@code account_events}: what each account paid into the contracts, and when that ended.
 */
public final class AccountFeed implements ChainHandler {
  private static final long NOT_ENDED = Long.MAX_VALUE;

  static Set<Address> contracts(Deployment at) {
    Set<Address> all = new HashSet<>(OpeningEvents.contracts(at));
    all.addAll(List.of(at.settlement(), at.firstSettlement()));
    at.find(ReportCalls.CONTRACT).ifPresent(all::add);
    return all;
  }

  /** Of its checkpoint. With another set of contracts, it reads the chain again. */
  static String name(Deployment at) {
    List<String> contracts = contracts(at).stream().map(Address::hex).sorted().toList();
    return "accounts " + Keccak.hashUtf8(contracts.toString()).hex();
  }

  public static ChainFollower follower(
      Lease lease, RpcEndpoints rpc, Deployment at, Duration pollInterval) {
    return new ChainFollower(
        rpc,
        new JdbcCheckpointStore(name(at), lease.transactions()),
        new AccountFeed(),
        FiguresFeed.config("accounts", contracts(at), at, pollInterval));
  }

  @Override
  public void onBlock(BlockHeader header, List<ChainLog> logs, Connection connection) {
    Transaction tx = Transaction.on(connection);
    for (ChainLog log : logs) {
      Optional<Address> account = OpeningEvents.accountOf(log);
      if (account.isPresent() || isReadLater(log)) {
        insert(tx, log, account);
      }
      if (isEnd(log)) {
        String end = "UPDATE account_events SET ended_block=? WHERE subject=? AND contract=?";
        tx.sql(end, log.blockNumber(), subject(log), Address.fromHex(log.address())).update();
      } else if (log.is(SettlementAbi.DisputeOpened.TYPE)) {
        String reopen = "UPDATE account_events SET ended_block=? WHERE subject=?";
        tx.sql(reopen, NOT_ENDED, subject(log)).update();
      }
    }
  }

  private static void insert(Transaction tx, ChainLog log, Optional<Address> account) {
    tx.sql(
            "INSERT INTO account_events VALUES (?,?,?,?,?,?,?) ON CONFLICT DO NOTHING",
            log.blockNumber(),
            log.logIndex(),
            Address.fromHex(log.address()),
            subject(log),
            account.orElse(null),
            NOT_ENDED,
            Json.write(log))
        .update();
  }

  private static Bytes32 subject(ChainLog log) {
    return Bytes32.fromHex(log.topics().get(1));
  }

  /** The events that decide a job's amount, and the pages of reward ledgers. */
  private static boolean isReadLater(ChainLog log) {
    return log.is(
        JobMarketAbi.JobAssigned.TYPE,
        JobMarketAbi.JobReported.TYPE,
        JobMarketAbi.LockHeld.TYPE,
        RateMarketAbi.RateVerdict.TYPE,
        NetworkReportsAbi.PagePosted.TYPE);
  }

  private static boolean isEnd(ChainLog log) {
    return log.is(
            InferenceMarketAbi.SessionClosed.TYPE,
            InferenceMarketAbi.WindowReleased.TYPE,
            InferenceMarketAbi.WindowRefunded.TYPE,
            AnswerRouterAbi.Answered.TYPE,
            AnswerRouterAbi.QuestionRefunded.TYPE,
            JobMarketAbi.JobReported.TYPE,
            JobMarketAbi.JobExpired.TYPE,
            JobMarketAbi.JobCancelled.TYPE,
            JobMarketAbi.JobFailed.TYPE,
            RateMarketAbi.RateJobClosed.TYPE)
        || log.decode(RateMarketAbi.RateVerdict.TYPE)
            .filter(verdict -> verdict.code() != VerdictCode.CHECKPOINT.code())
            .isPresent();
  }

  @Override
  public void onRollback(long toBlock, Connection connection) {
    Transaction tx = Transaction.on(connection);
    tx.sql("DELETE FROM account_events WHERE block>?", toBlock).update();
    tx.sql(
            "UPDATE account_events SET ended_block=?"
                + " WHERE account IS NOT NULL AND ended_block>? AND ended_block<?",
            NOT_ENDED,
            toBlock,
            NOT_ENDED)
        .update();
  }
}
