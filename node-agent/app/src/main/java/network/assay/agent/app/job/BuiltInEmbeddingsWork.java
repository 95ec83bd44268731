package network.assay.agent.app.job;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import network.assay.agent.execute.Journal;
import network.assay.agent.execute.Journal.Artifact;
import network.assay.agent.execute.Ports;
import network.assay.agent.execute.Ticket;
import network.assay.agent.execute.WorkloadRuntime;
import network.assay.agent.execute.WorkloadRuntime.WorkPlan;
import network.assay.agent.execute.WorkloadRuntime.WorkRefusedException;
import network.assay.agent.runtime.Leaves;
import network.assay.agent.runtime.Transcript;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Draw;
import network.assay.contracts.protocol.OpenedRow;
import network.assay.contracts.protocol.WorkCommit;
import org.jspecify.annotations.Nullable;

/** An embeddings job. The journal has one entry per passage: its token vectors and embedding. */
final class BuiltInEmbeddingsWork implements JobWork {
  private final Ticket ticket;
  private final WorkloadRuntime runtime;
  private final Journal journal;
  private @Nullable Transcript transcript;
  private byte[] opening = new byte[0];
  private Set<Bytes32> openedSeeds = Set.of();

  BuiltInEmbeddingsWork(Ticket ticket, Ports ports) {
    this.ticket = ticket;
    this.runtime = ports.runtime();
    this.journal = ports.journal();
  }

  @Override
  public Optional<String> unusable(byte[] input) throws WorkRefusedException {
    WorkPlan plan = runtime.plan(ticket.spec(), input);
    return plan.sealedBytes() <= ticket.spec().resultBytesMax()
        ? Optional.empty()
        : Optional.of(
            "RESULT_TOO_LARGE: The result needs %s bytes, but the limit is %s."
                .formatted(plan.sealedBytes(), ticket.spec().resultBytesMax()));
  }

  @Override
  public WorkOutcome run(LiveLog log) throws WorkRefusedException, InterruptedException {
    long jobId = ticket.jobId();
    byte[] input = journal.artifact(jobId, Artifact.INPUT).orElseThrow();
    runtime.run(
        ticket.spec(),
        input,
        journal.unitCount(jobId),
        unit -> {
          journal.putUnit(jobId, unit.unit(), Leaves.work(unit), Leaves.result(unit));
          log.say(unit.unit(), "metric", "passages=" + (unit.unit() + 1));
        });
    int planned = runtime.plan(ticket.spec(), input).units();
    if (journal.unitCount(jobId) != planned) {
      throw new WorkRefusedException(
          "expected " + planned + " finished units, got " + journal.unitCount(jobId));
    }
    return WorkOutcome.COMPLETED;
  }

  private synchronized Transcript transcript() {
    Transcript known = transcript;
    if (known == null) {
      long jobId = ticket.jobId();
      known = Transcript.read(journal.unitCount(jobId), unit -> journal.unit(jobId, unit));
      transcript = known;
    }
    return known;
  }

  @Override
  public Made made() {
    Transcript work = transcript();
    return new Made(
        Bytes32.ZERO,
        work.unitCount(),
        work.rowCount(),
        ticket.spec().inputRoot(),
        work.workRoot(),
        work.plaintextRoot(),
        work.resultPlaintext());
  }

  /** Returns the rows that any oracle sampled, with proofs. All oracles get the same bytes. */
  @Override
  public synchronized byte[] opening(WorkCommit commit, List<Bytes32> seeds) {
    if (!openedSeeds.equals(Set.copyOf(seeds))) {
      SortedSet<Integer> drawn = new TreeSet<>();
      for (Bytes32 seed : seeds) {
        drawn.addAll(
            Draw.rows(seed, ticket.jobId(), commit.workRoot(), Math.toIntExact(commit.rows())));
      }
      List<OpenedRow> rows = drawn.stream().map(transcript()::open).toList();
      opening = OpenedRow.encode(rows);
      openedSeeds = Set.copyOf(seeds);
    }
    return opening;
  }
}
