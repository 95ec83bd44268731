package network.assay.agent.app.job;

import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import network.assay.agent.execute.Journal;
import network.assay.agent.execute.Journal.Artifact;
import network.assay.agent.execute.Ports;
import network.assay.agent.execute.Ticket;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Merkle;
import network.assay.contracts.protocol.ResultSealing;
import network.assay.contracts.protocol.WorkCommit;
import network.assay.contracts.protocol.matrix.DrawnAnswer;
import network.assay.oracle.verify.training.Checkpoint;
import network.assay.oracle.verify.training.SegmentOpening;
import network.assay.oracle.verify.training.Trainer;
import network.assay.oracle.verify.training.TrainingInput;

/**
 * A training job. The journal has one entry for each checkpoint, including the initial state. After
 * a restart, training resumes from the last checkpoint.
 */
final class BuiltInTrainingWork implements JobWork {
  /** A lower bound on the throughput of a slow core, in parameters × samples per second. */
  private static final long WORK_PER_S = 50_000_000L;

  /** The work may use 1/2 of the run window. The rest is reserved for evidence. */
  private static final int PART_OF_WINDOW = 2;

  private final Ticket ticket;
  private final Journal journal;

  BuiltInTrainingWork(Ticket ticket, Ports ports) {
    this.ticket = ticket;
    this.journal = ports.journal();
  }

  @Override
  public Optional<String> unusable(byte[] input) {
    TrainingInput.Plan plan = TrainingInput.parse(input).plan();
    long needS = plan.work() / WORK_PER_S;
    long haveS = ticket.order().runWindowS() / PART_OF_WINDOW;
    if (needS > haveS) {
      return Optional.of(
          "RUN_WINDOW_TOO_SHORT: The window leaves %s s, but the work needs %s s."
              .formatted(haveS, needS));
    }
    int sealed = Checkpoint.bytes(plan) + ResultSealing.OVERHEAD_BYTES;
    int most = ticket.spec().resultBytesMax();
    return sealed <= most
        ? Optional.empty()
        : Optional.of(
            "RESULT_TOO_LARGE: The result needs %s bytes, but the limit is %s."
                .formatted(sealed, most));
  }

  @Override
  public WorkOutcome run(LiveLog log) throws InterruptedException {
    long jobId = ticket.jobId();
    TrainingInput input =
        TrainingInput.parse(journal.artifact(jobId, Artifact.INPUT).orElseThrow());
    Trainer trainer = new Trainer(input);
    int done = journal.unitCount(jobId);
    Checkpoint state =
        done == 0 ? trainer.start() : Checkpoint.parse(checkpoint(done - 1), input.plan());
    if (done == 0) {
      keep(0, state);
    }
    for (int unit = Math.max(1, done); unit <= input.plan().segments(); unit++) {
      if (Thread.interrupted()) {
        throw new InterruptedException("stopped before segment " + unit);
      }
      state = trainer.next(state);
      keep(unit, state);
      log.say(unit - 1, "metric", "steps=" + state.step());
    }
    return WorkOutcome.COMPLETED;
  }

  private void keep(int unit, Checkpoint state) {
    journal.putUnit(ticket.jobId(), unit, state.toBytes(), new byte[0]);
  }

  private byte[] checkpoint(int unit) {
    return journal.unit(ticket.jobId(), unit).rows();
  }

  private Merkle.Tree checkpoints() {
    return Merkle.tree(
        IntStream.range(0, journal.unitCount(ticket.jobId()))
            .mapToObj(unit -> Merkle.leaf(checkpoint(unit)))
            .toList());
  }

  @Override
  public Made made() {
    Merkle.Tree checkpoints = checkpoints();
    byte[] last = checkpoint(checkpoints.size() - 1);
    return new Made(
        Bytes32.ZERO,
        checkpoints.size() - 1,
        checkpoints.size(),
        ticket.spec().inputRoot(),
        checkpoints.root(),
        Merkle.leaf(last),
        last);
  }

  @Override
  public boolean opensOneSample() {
    return true;
  }

  @Override
  public byte[] opening(WorkCommit commit, List<Bytes32> seeds) {
    Bytes32 seed = seeds.getFirst();
    SegmentOpening opening =
        SegmentOpening.of(checkpoints(), this::checkpoint, SegmentOpening.drawn(commit, seed));
    return new DrawnAnswer(seed, opening.toBytes()).toBytes();
  }
}
