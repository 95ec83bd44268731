package network.assay.agent.execute;

import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import network.assay.contracts.protocol.Ack;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.DrawReveal;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.TelemetryNonce;

/**
 * The agent's immutable state of one job. Only {@link JobMachine} derives new states.
 *
 * <p>{@code phase} and {@code note} are persisted. The oracles' responses are requested again after
 * a restart, because an oracle gives the same response to a repeated request.
 *
 * @param note why the job is failing, or how it was closed; otherwise empty
 * @param bundleHash the hash of the evidence bundle, present from the phase COMMITTED on
 * @param sinceMs the monotonic time at which the phase began or the first sampling seed arrived
 * @param opened for each oracle, how many revealed seeds the opening that it accepted covers
 * @param requests the samples that each oracle asked for
 */
public record AgentJob(
    Ticket ticket,
    Phase phase,
    String note,
    Optional<ChainFacts> chain,
    Optional<Committee> committee,
    Optional<Bytes32> bundleHash,
    SortedMap<Address, Signed<TelemetryNonce>> nonces,
    SortedMap<Address, Signed<Ack>> acks,
    SortedMap<Address, Signed<DrawReveal>> reveals,
    SortedMap<Address, Integer> opened,
    SortedMap<Address, SampleRequests> requests,
    boolean resultTaken,
    boolean containerRemoved,
    long sinceMs) {

  /** The normal time to close a metered job: stop it, redeem its last voucher and get a verdict. */
  private static final long SETTLING_MS = 120_000;

  public AgentJob {
    nonces = Collections.unmodifiableSortedMap(new TreeMap<>(nonces));
    acks = Collections.unmodifiableSortedMap(new TreeMap<>(acks));
    reveals = Collections.unmodifiableSortedMap(new TreeMap<>(reveals));
    opened = Collections.unmodifiableSortedMap(new TreeMap<>(opened));
    requests = Collections.unmodifiableSortedMap(new TreeMap<>(requests));
  }

  public static AgentJob admitted(Ticket ticket, Moment now) {
    return restored(ticket, Phase.ASSIGNED, "", Optional.empty(), now);
  }

  public static AgentJob restored(
      Ticket ticket, Phase phase, String note, Optional<Bytes32> bundleHash, Moment now) {
    return new AgentJob(
        ticket,
        phase,
        note,
        Optional.empty(),
        Optional.empty(),
        bundleHash,
        new TreeMap<>(),
        new TreeMap<>(),
        new TreeMap<>(),
        new TreeMap<>(),
        new TreeMap<>(),
        false,
        false,
        now.monotonicMs());
  }

  public long jobId() {
    return ticket.jobId();
  }

  /** Returns whether a metered job has been FAILING or COMMITTED for two minutes or more. */
  public boolean awaitsClose(Moment now) {
    return JobIds.isMetered(jobId())
        && (phase == Phase.FAILING || phase == Phase.COMMITTED)
        && now.monotonicMs() - sinceMs >= SETTLING_MS;
  }

  /** Whether 2f+1 oracles acknowledged the bundle. */
  public boolean certified() {
    return committee.filter(c -> acks.size() >= c.quorum()).isPresent();
  }

  /**
   * Returns whether other devices run copies of this job. Those devices must not see this device's
   * result before they commit to their own.
   */
  boolean isReplicated() {
    return ticket.spec().replicas().isPresent();
  }

  AgentJob at(Phase next, String why, Moment now) {
    return edit(draft -> {
      draft.phase = next;
      draft.note = why;
      draft.sinceMs = now.monotonicMs();
    });
  }

  AgentJob seen(ChainFacts facts) {
    return edit(draft -> draft.chain = Optional.of(facts));
  }

  AgentJob with(Committee read) {
    return edit(draft -> draft.committee = Optional.of(read));
  }

  AgentJob withBundle(Bytes32 hash) {
    return edit(draft -> draft.bundleHash = Optional.of(hash));
  }

  AgentJob withNonce(Address oracle, Signed<TelemetryNonce> nonce) {
    return edit(draft -> draft.nonces.put(oracle, nonce));
  }

  AgentJob withAck(Address oracle, Signed<Ack> ack) {
    return edit(draft -> draft.acks.put(oracle, ack));
  }

  /** Returns a copy with the oracle's sampling seed. Only an oracle's first seed is kept. */
  AgentJob withReveal(Address oracle, Signed<DrawReveal> reveal, Moment now) {
    return edit(draft -> {
      draft.sinceMs = reveals.isEmpty() ? now.monotonicMs() : sinceMs;
      draft.reveals.putIfAbsent(oracle, reveal);
    });
  }

  AgentJob withOpened(Address oracle, int covered) {
    return edit(draft -> draft.opened.merge(oracle, covered, Math::max));
  }

  AgentJob withRequests(Address oracle, SampleRequests asked) {
    return edit(draft -> draft.requests.put(oracle, asked));
  }

  AgentJob withResultTaken() {
    return edit(draft -> draft.resultTaken = true);
  }

  AgentJob withContainerRemoved() {
    return edit(draft -> draft.containerRemoved = true);
  }

  private AgentJob edit(Consumer<Draft> change) {
    Draft draft = new Draft();
    change.accept(draft);
    return draft.build();
  }

  private final class Draft {
    Phase phase = phase();
    String note = note();
    Optional<ChainFacts> chain = chain();
    Optional<Committee> committee = committee();
    Optional<Bytes32> bundleHash = bundleHash();
    final SortedMap<Address, Signed<TelemetryNonce>> nonces = new TreeMap<>(nonces());
    final SortedMap<Address, Signed<Ack>> acks = new TreeMap<>(acks());
    final SortedMap<Address, Signed<DrawReveal>> reveals = new TreeMap<>(reveals());
    final SortedMap<Address, Integer> opened = new TreeMap<>(opened());
    final SortedMap<Address, SampleRequests> requests = new TreeMap<>(requests());
    boolean resultTaken = resultTaken();
    boolean containerRemoved = containerRemoved();
    long sinceMs = sinceMs();

    AgentJob build() {
      return new AgentJob(
          ticket,
          phase,
          note,
          chain,
          committee,
          bundleHash,
          nonces,
          acks,
          reveals,
          opened,
          requests,
          resultTaken,
          containerRemoved,
          sinceMs);
    }
  }
}
