package network.assay.oracle.node.evidence;

import com.google.protobuf.InvalidProtocolBufferException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.wire.AckCertificate;
import network.assay.contracts.wire.PeerMessage;
import network.assay.oracle.node.chain.Chain;
import network.assay.oracle.node.loop.EventLoop;
import network.assay.oracle.node.loop.Turn;
import network.assay.oracle.node.store.CaseStore.Phase;
import network.assay.oracle.node.store.EvidenceStore;

/** Resends the evidence of stalled jobs to the peers, and drops jobs that cannot settle. */
public final class Upkeep {
  private static final long SWEEP_MS = 10_000;

  /** After this time without progress, a job's evidence is resent to the peers. */
  private static final long TELL_AGAIN_MS = 20_000;

  /** The most jobs whose evidence is resent at once. The rest wait for the next sweep. */
  private static final int AT_ONCE_MAX = 200;

  private final EventLoop loop;
  private final Cases cases;
  private final Verifications verifications;
  private final Chain chain;
  private final PeerOut peers;
  private final OpeningWatch watch;

  public Upkeep(
      EventLoop loop,
      Cases cases,
      Verifications verifications,
      Chain chain,
      PeerOut peers,
      OpeningWatch watch) {
    this.loop = loop;
    this.cases = cases;
    this.verifications = verifications;
    this.chain = chain;
    this.peers = peers;
    this.watch = watch;
  }

  public void start() {
    loop.after(SWEEP_MS, this::sweep);
  }

  private void sweep(Turn turn) {
    loop.after(SWEEP_MS, this::sweep);
    List<OpenCase> open = List.copyOf(cases.all());
    open.stream()
        .filter(c ->
            c.phase.compareTo(Phase.DECIDED) < 0 && turn.nowMs() - c.lastSpokenMs > TELL_AGAIN_MS)
        .limit(AT_ONCE_MAX)
        .forEach(c -> {
          c.lastSpokenMs = turn.nowMs();
          watch.follow(turn, c.facts.jobId());
          // Resend at doubling intervals, because the messages are large and a job may stall for as
          // long as its device has to deliver the samples.
          if (Integer.bitCount(++c.reminders) == 1) {
            tell(turn, c, message -> peers.broadcast(c.facts.epoch(), message));
          }
        });
  }

  /** Sends a reconnected peer the evidence of the undecided jobs that it also has to verify. */
  public void connected(Turn turn, Address oracle) {
    cases.all().stream()
        .filter(c -> c.phase.compareTo(Phase.DECIDED) < 0)
        .limit(AT_ONCE_MAX)
        .forEach(c -> {
          int index = chain.committee(c.facts.epoch()).indexOf(oracle);
          if (index >= 0) {
            tell(turn, c, message -> peers.send(c.facts.epoch(), index, message));
          }
        });
  }

  private interface Teller {
    void tell(PeerMessage message);
  }

  private void tell(Turn turn, OpenCase open, Teller to) {
    Optional<byte[]> certificate = EvidenceStore.certificate(turn.tx(), open.facts.jobId());
    if (certificate.isEmpty()) {
      return;
    }
    List<PeerMessage> messages = new ArrayList<>();
    messages.add(PeerMessage.newBuilder().setCertificate(parse(certificate.get(), open)).build());
    messages.addAll(verifications.evidenceMessages(turn, open.facts.jobId()));
    turn.afterCommit(() -> messages.forEach(to::tell));
  }

  private static AckCertificate parse(byte[] stored, OpenCase open) {
    try {
      return AckCertificate.parseFrom(stored);
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException(
          "the certificate of job " + JobIds.text(open.facts.jobId()) + " cannot be read", e);
    }
  }
}
