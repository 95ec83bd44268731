package network.assay.oracle.node.evidence;

import java.util.List;
import java.util.Locale;
import network.assay.contracts.protocol.PackedVerdict;
import network.assay.contracts.protocol.VerdictCode;
import network.assay.oracle.node.store.CaseStore.CaseRow;
import network.assay.oracle.node.store.CaseStore.Phase;
import network.assay.oracle.node.trace.JobSpans;
import org.jspecify.annotations.Nullable;

/**
 * The in-memory state of an unfinished job. Use it only on the event loop. Only the fields of
 * {@link #row} survive a restart.
 */
final class OpenCase {
  /** The bundle's summary. It is replaced if a quorum certifies a different bundle. */
  CaseFacts facts;

  Phase phase = Phase.EVIDENCE;
  String note = "";
  int attempt = 1;

  /** The oracles' samples and the device's responses, tracked after this node reveals its seed. */
  Samples samples;

  long revealedAtMs;

  /** The job's deadline on chain, once it has been read. */
  long deadlineS = Long.MAX_VALUE;

  /** The counts of overdue samples and received openings at the last verification, and its time. */
  record EarlyCheck(int overdue, int openings, long atMs) {
    static final EarlyCheck NONE = new EarlyCheck(0, 0, 0);
  }

  EarlyCheck checked = EarlyCheck.NONE;

  int reminders;

  boolean judging;
  int judgeFailures;
  long lastSpokenMs;

  /** When this node began or resumed tracking the job, in Unix milliseconds. */
  private final long begunMs = System.currentTimeMillis();

  private long phaseSinceMs = begunMs;
  private Phase tracedPhase = Phase.EVIDENCE;
  private String waitedFor = "";
  @Nullable PackedVerdict verdict;
  byte @Nullable [] leaf;
  List<String> findings = List.of();
  @Nullable Long seq;

  OpenCase(CaseFacts facts) {
    this.facts = facts;
    this.samples = new Samples(facts);
  }

  /** Whether this node has revealed its sample, and the committee has not decided the job. */
  boolean isUndecided() {
    return phase.compareTo(Phase.DRAWN) >= 0 && phase.compareTo(Phase.DECIDED) < 0;
  }

  boolean foundFraud() {
    return verdict != null && verdict.code() == VerdictCode.FRAUD;
  }

  static OpenCase restored(CaseFacts facts, CaseRow row) {
    OpenCase open = new OpenCase(facts);
    open.phase = row.phase();
    open.note = row.note();
    open.attempt = row.attempt();
    open.verdict = row.verdict();
    open.leaf = row.leaf();
    open.findings = row.findings();
    open.seq = row.seq();
    return open;
  }

  /** Emits a trace span for the previous phase, if the phase has changed. */
  void tracePhase(JobSpans spans) {
    if (phase != tracedPhase) {
      long nowMs = System.currentTimeMillis();
      spans.span(
          facts.jobId(),
          tracedPhase.name().toLowerCase(Locale.ROOT),
          phaseSinceMs,
          nowMs,
          waitedFor);
      tracedPhase = phase;
      phaseSinceMs = nowMs;
    }
    waitedFor = note;
  }

  /** Emits the trace spans of the last phase and of the whole job. */
  void traceEnd(JobSpans spans, String how) {
    long nowMs = System.currentTimeMillis();
    spans.span(
        facts.jobId(), tracedPhase.name().toLowerCase(Locale.ROOT), phaseSinceMs, nowMs, how);
    spans.span(facts.jobId(), JobSpans.WHOLE, begunMs, nowMs, how);
  }

  CaseRow row(boolean closed) {
    return new CaseRow(
        facts.jobId(),
        facts.epoch(),
        phase,
        note,
        facts.bundleHash(),
        attempt,
        verdict,
        leaf,
        findings,
        seq,
        closed);
  }
}
