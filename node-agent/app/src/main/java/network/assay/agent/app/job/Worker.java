package network.assay.agent.app.job;

import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import network.assay.agent.evidence.HostSampler;
import network.assay.agent.evidence.TelemetryChain;
import network.assay.agent.evidence.TelemetryPlan;
import network.assay.agent.evidence.TelemetryRecorder;
import network.assay.agent.execute.DeviceSigner;
import network.assay.agent.execute.Journal.Artifact;
import network.assay.agent.execute.PortException;
import network.assay.agent.execute.Ports;
import network.assay.agent.execute.Ticket;
import network.assay.agent.execute.WorkloadRuntime.WorkRefusedException;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.EvidenceBundle.SignedBatch;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Order;
import network.assay.contracts.protocol.ResultSealing;

/** Runs a limited number of jobs at a time, and records telemetry for each. */
final class Worker {
  private final Ports ports;
  private final DeviceSigner signer;
  private final TelemetryPlan telemetry;
  private final Bytes32 bootId;
  private final Semaphore slots;

  /**
   * Creates a worker that runs at most {@code concurrentMax} jobs at a time.
   *
   * @param bootId a random id that is new at every start of this process
   */
  Worker(
      Ports ports,
      DeviceSigner signer,
      TelemetryPlan telemetry,
      Bytes32 bootId,
      int concurrentMax) {
    this.ports = ports;
    this.signer = signer;
    this.telemetry = telemetry;
    this.bootId = bootId;
    this.slots = new Semaphore(concurrentMax, true);
  }

  /**
   * Waits for a free slot, then runs the job's remaining work.
   *
   * @param live receives each telemetry batch
   */
  WorkOutcome work(Ticket ticket, JobWork work, Consumer<SignedBatch> live)
      throws WorkRefusedException, PortException, InterruptedException {
    slots.acquire();
    try (TelemetryRecorder _ = record(ticket, live);
        LiveLog log =
            new LiveLog(ticket.jobId(), ports.coordinator(), ports.clock(), seal(ticket))) {
      return work.run(log);
    } finally {
      slots.release();
    }
  }

  /**
   * Returns a function that encrypts log lines for the consumer, if the job asks for that. The
   * coordinator makes all logs public.
   */
  private static Optional<UnaryOperator<String>> seal(Ticket ticket) {
    Order order = ticket.order();
    return ticket.spec().hasSealedLog()
        ? Optional.of(line -> ResultSealing.sealLine(order.resultKey(), order.specHash(), line))
        : Optional.empty();
  }

  private TelemetryRecorder record(Ticket ticket, Consumer<SignedBatch> live) {
    byte[] nonces = ports.journal().artifact(ticket.jobId(), Artifact.NONCES).orElseThrow();
    TelemetryChain chain =
        new TelemetryChain(signer, ports.journal(), ticket.jobId(), bootId, Keccak.hash(nonces));
    TelemetryPlan plan = telemetry.fitted(ticket.order().runWindowS(), ports.gpu().read().size());
    return TelemetryRecorder.start(chain, new HostSampler(ports.clock(), ports.gpu()), plan, live);
  }
}
