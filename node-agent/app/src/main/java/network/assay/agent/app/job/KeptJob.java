package network.assay.agent.app.job;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import network.assay.agent.execute.AgentJob;
import network.assay.agent.execute.ChainFacts;
import network.assay.agent.execute.PortException;
import network.assay.agent.execute.Signed;
import network.assay.agent.execute.Ticket;
import network.assay.contracts.protocol.Ack;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.DrawReveal;

/** A snapshot of a job that is not final, with access to its evidence for an appeal. */
public final class KeptJob {
  private final AgentJob job;
  private final Evidence evidence;

  KeptJob(AgentJob job, Evidence evidence) {
    this.job = job;
    this.evidence = evidence;
  }

  public Ticket ticket() {
    return job.ticket();
  }

  /** What the agent last read from the chain. */
  public ChainFacts facts() {
    return job.chain().orElseThrow();
  }

  /** Empty if the work was never finished. */
  public Optional<byte[]> bundle() {
    return evidence.storedBundle();
  }

  /** The 2f+1 Acks that the agent showed to the oracles, or none if it never had that many. */
  public List<Signed<Ack>> certificate() {
    return evidence.certificate();
  }

  /** The valid reveals that the agent has received since it started. */
  public List<Signed<DrawReveal>> reveals() {
    return Stream.concat(
            job.reveals().values().stream(),
            job.requests().values().stream().flatMap(asked -> asked.verified().stream()))
        .distinct()
        .toList();
  }

  /**
   * Signed openings that together cover these seeds. At grade ACCEPTED the opening is the
   * consumer's acceptance, so there is none without it.
   */
  public List<SampleOpening> openings(List<Bytes32> seeds) {
    return evidence.canOpen() ? evidence.openings(seeds) : List.of();
  }

  /** Sends the files that a program's samples need. Other jobs have none. */
  public void sendFiles(Committee committee, Address oracle, List<Bytes32> seeds)
      throws PortException {
    if (ticket().spec().isReplayed()) {
      for (SampleOpening opening : openings(seeds)) {
        evidence.sendFiles(committee, oracle, opening);
      }
    }
  }
}
