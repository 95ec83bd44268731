package network.assay.oracle.node.keeper;

import java.sql.Connection;
import java.util.List;
import network.assay.contracts.client.assay.AssayEvent;
import network.assay.contracts.client.assay.SettlementCalls;
import network.assay.contracts.client.assay.SettlementCalls.Settled;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.send.TxIntent;
import network.assay.contracts.protocol.JobState;
import network.assay.contracts.protocol.PackedVerdict;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.VerdictCode;
import network.assay.oracle.node.chain.ChainRecord.Said;
import network.assay.oracle.node.chain.FollowedChain;
import network.assay.oracle.node.chain.JobOnChain;
import network.assay.oracle.node.chain.TransactionInput;

/**
 * Repeats a report that a reorganisation put before its job. The market has skipped the verdict, so
 * the provider would lose its pay. The subject is the hash of the report's transaction.
 *
 * <p>The call keeps its job cards. If the order was opened again for another device, the card is
 * wrong and the verdict is skipped again.
 */
record EarlyReportDuty(FollowedChain chain, RpcEndpoints rpc) implements Duty {
  @Override
  public String name() {
    return "early-report";
  }

  /** A skip alone schedules nothing, because every duplicate of a report has its jobs skipped. */
  @Override
  public List<Check> after(Connection tx, AssayEvent event) {
    if (event instanceof AssayEvent.OfJob job
        && (isStart(event) || event instanceof AssayEvent.ReportTimeExtended)) {
      return earlyTransactions(chain.said(tx, job.jobId())).stream()
          .map(transaction -> new Check(transaction, 0))
          .toList();
    }
    return List.of();
  }

  @Override
  public Plan plan(String transaction, long nowS) {
    return TransactionInput.read(rpc, transaction)
        .filter(input -> isStillNeeded(transaction, input, nowS))
        .map(this::repeat)
        .orElse(Plan.DONE);
  }

  private Plan repeat(String input) {
    return Plan.send(
        Call.required("settle", id -> TxIntent.call(id, chain.domains().settlement(), input)));
  }

  private boolean isStillNeeded(String transaction, String input, long nowS) {
    Settled sent;
    try {
      sent = SettlementCalls.parse(input);
    } catch (ProtocolException notSettle) {
      return false; // It went through another contract, so its input could be any call.
    }
    return PackedVerdict.unpackAll(sent.verdicts()).stream()
        .filter(verdict -> earlyTransactions(chain.said(verdict.jobId())).contains(transaction))
        .anyMatch(verdict ->
            chain
                .job(verdict.jobId())
                .filter(job -> job.job().epoch() == sent.report().epoch())
                .filter(job -> awaits(job, verdict, nowS))
                .isPresent());
  }

  private static boolean awaits(JobOnChain job, PackedVerdict verdict, long nowS) {
    boolean awaitsLastVerdict =
        job.job().state() == JobState.CHECKPOINTED
            && verdict.code() != VerdictCode.CHECKPOINT
            && nowS <= job.deadlineS();
    return job.reportable(nowS) || awaitsLastVerdict;
  }

  /** The transactions whose verdict was skipped before the job started. */
  private static List<String> earlyTransactions(List<Said> events) {
    return events.stream()
        .takeWhile(said -> !isStart(said.event()))
        .filter(said -> said.event() instanceof AssayEvent.VerdictSkipped)
        .map(said -> said.place().transaction())
        .toList();
  }

  private static boolean isStart(AssayEvent event) {
    return event instanceof AssayEvent.JobOpened
        || event instanceof AssayEvent.JobAccepted
        || event instanceof AssayEvent.RateJobOpened;
  }
}
