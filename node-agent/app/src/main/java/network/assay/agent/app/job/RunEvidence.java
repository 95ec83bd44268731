package network.assay.agent.app.job;

import java.security.SecureRandom;
import java.util.List;
import java.util.TreeMap;
import network.assay.agent.execute.Ticket;
import network.assay.agent.execute.container.ContainerOutcome;
import network.assay.agent.execute.container.GpuPool;
import network.assay.agent.execute.container.OutputFile;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ContainerEvidence;
import network.assay.contracts.protocol.ContainerFeature;
import network.assay.contracts.protocol.ContainerJob;

/** Builds the device's evidence for a container that has ended. */
final class RunEvidence {
  private static final SecureRandom RANDOM = new SecureRandom();

  /** The exit code for a run that broke a rule of the job. Docker uses 125 for its own errors. */
  private static final int RULE_BROKEN = 125;

  private RunEvidence() {}

  /**
   * Builds the evidence. For a replicated job, each call picks a new random salt, so the caller
   * must store the result and reuse it.
   *
   * @param cards the job's GPUs; if a cluster assigned others, the evidence names those
   */
  static ContainerEvidence of(Ticket ticket, ContainerOutcome outcome, List<GpuPool.Card> cards) {
    ContainerJob job = ticket.spec().container().orElseThrow();
    TreeMap<String, ContainerEvidence.File> files = new TreeMap<>();
    for (OutputFile file : outcome.outputs()) {
      files.put(file.path(), new ContainerEvidence.File(file.path(), file.bytes(), file.root()));
    }
    return new ContainerEvidence(
        Bytes32.fromHex("0x" + job.image().substring("sha256:".length())),
        exitCode(job, outcome),
        outcome.wallMs(),
        new ContainerEvidence.Counters(
            outcome.counters().cpuNs(),
            outcome.counters().memoryPeakBytes(),
            outcome.counters().ioBytes()),
        outcome.log().bytes(),
        outcome.log().cut(),
        outcome.log().root(),
        List.copyOf(files.values()),
        outcome.assignedGpus().isEmpty()
            ? cards.stream().map(GpuPool.Card::uuid).sorted().toList()
            : outcome.assignedGpus(),
        ticket.spec().replicas().map(_ -> new ContainerEvidence.Blind(ticket.jobId(), salt())));
  }

  private static int exitCode(ContainerJob job, ContainerOutcome outcome) {
    if (outcome.delivered()) {
      return outcome.succeeded() ? 0 : ContainerEvidence.ENDED;
    }
    int own = outcome.exitCode().orElse(0);
    // If a job is paid by vouchers, the exit code ENDED is reserved for "the paid time ran out". A
    // container that returns this code itself is reported as RULE_BROKEN.
    boolean ambiguous = own == ContainerEvidence.ENDED && job.has(ContainerFeature.VOUCHERS);
    return own > 0 && !ambiguous ? own : RULE_BROKEN;
  }

  private static Bytes32 salt() {
    byte[] salt = new byte[Bytes32.SIZE];
    RANDOM.nextBytes(salt);
    return Bytes32.of(salt);
  }
}
