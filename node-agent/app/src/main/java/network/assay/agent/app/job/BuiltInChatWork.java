package network.assay.agent.app.job;

import java.util.List;
import java.util.Optional;
import network.assay.agent.execute.Journal;
import network.assay.agent.execute.Journal.Artifact;
import network.assay.agent.execute.Ports;
import network.assay.agent.execute.Ticket;
import network.assay.agent.execute.WorkloadRuntime;
import network.assay.agent.execute.WorkloadRuntime.WorkRefusedException;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Merkle;
import network.assay.contracts.protocol.ResultSealing;
import network.assay.contracts.protocol.WorkCommit;
import network.assay.contracts.protocol.matrix.DrawnAnswer;
import network.assay.contracts.protocol.work.ChatAnswer;
import network.assay.contracts.protocol.work.Conversation;

/** A chat job. Its answer is stored as one journal entry, and sent in full to each oracle. */
final class BuiltInChatWork implements JobWork {
  private static final int SEALED_BYTES_MAX = ChatAnswer.BYTES_MAX + ResultSealing.OVERHEAD_BYTES;

  private final Ticket ticket;
  private final WorkloadRuntime runtime;
  private final Journal journal;

  BuiltInChatWork(Ticket ticket, Ports ports) {
    this.ticket = ticket;
    this.runtime = ports.runtime();
    this.journal = ports.journal();
  }

  @Override
  public Optional<String> unusable(byte[] input) {
    Conversation _ = Conversation.parse(input);
    int most = ticket.spec().resultBytesMax();
    return SEALED_BYTES_MAX <= most
        ? Optional.empty()
        : Optional.of(
            "RESULT_TOO_LARGE: The result may have %s bytes, but the limit is %s."
                .formatted(SEALED_BYTES_MAX, most));
  }

  @Override
  public WorkOutcome run(LiveLog log) throws WorkRefusedException {
    long jobId = ticket.jobId();
    if (journal.unitCount(jobId) > 0) {
      return WorkOutcome.COMPLETED;
    }
    Conversation asked = Conversation.parse(journal.artifact(jobId, Artifact.INPUT).orElseThrow());
    ChatAnswer answer = runtime.answer(ticket.spec().model(), asked);
    journal.putUnit(jobId, 0, answer.toBytes(), new byte[0]);
    log.say(0, "metric", "tokens=" + answer.tokens().size());
    return WorkOutcome.COMPLETED;
  }

  private byte[] answer() {
    return journal.unit(ticket.jobId(), 0).rows();
  }

  @Override
  public Made made() {
    byte[] answer = answer();
    Bytes32 root = Merkle.leaf(answer);
    return new Made(Bytes32.ZERO, 1, 1, ticket.spec().inputRoot(), root, root, answer);
  }

  @Override
  public byte[] opening(WorkCommit commit, List<Bytes32> seeds) {
    return new DrawnAnswer(seeds.getFirst(), answer()).toBytes();
  }
}
