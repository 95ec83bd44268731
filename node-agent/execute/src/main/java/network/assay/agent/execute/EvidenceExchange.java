package network.assay.agent.execute;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import network.assay.contracts.protocol.Ack;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.Draw;
import network.assay.contracts.protocol.DrawReveal;
import network.assay.contracts.protocol.Grade;
import network.assay.contracts.protocol.TelemetryNonce;

/**
 * The part of {@link JobMachine} that deals with oracles: nonces, acknowledgements, reveals and
 * openings.
 *
 * <p>An oracle's message counts only if a committee key signed it for our job, epoch and bundle.
 * Anything else is dropped, so a hostile peer can neither advance a job nor stop it.
 */
final class EvidenceExchange {
  private static final long POLL_MIN_MS = 1_000;
  private static final long POLL_MAX_MS = 30_000;

  /** The pause between two polls is this fraction of the time that the job has been waiting. */
  private static final int POLL_BACKOFF_DIVISOR = 20;

  /** By then a slow oracle has revealed its sample, or learned of the verdict. */
  private static final long LATE_SAMPLES_AFTER_MS = 60_000;

  private final DeviceProfile self;
  private final Policy policy;

  EvidenceExchange(DeviceProfile self, Policy policy) {
    this.self = self;
    this.policy = policy;
  }

  private static boolean inCommittee(AgentJob job, Address oracle) {
    return job.committee().filter(c -> c.indexOf(oracle) >= 0).isPresent();
  }

  private static boolean isOurs(AgentJob job, long epoch, long jobId) {
    return jobId == job.jobId() && job.committee().filter(c -> c.epoch() == epoch).isPresent();
  }

  private static boolean isOurs(AgentJob job, DrawReveal reveal) {
    return isOurs(job, reveal.epoch(), reveal.jobId())
        && job.bundleHash().filter(reveal.bundleHash()::equals).isPresent();
  }

  private boolean isFrom(AgentJob job, Address oracle, Signed<?> signed) {
    return inCommittee(job, oracle) && signed.signedBy(oracle, self.committee());
  }

  AgentJob nonce(AgentJob job, Event.NonceCame came) {
    TelemetryNonce nonce = came.nonce().message();
    boolean good =
        job.phase() == Phase.ACCEPTED
            && !job.nonces().containsKey(came.oracle())
            && nonce.device().equals(self.device())
            && isOurs(job, nonce.epoch(), nonce.jobId())
            && isFrom(job, came.oracle(), came.nonce());
    return good ? job.withNonce(came.oracle(), came.nonce()) : job;
  }

  AgentJob ack(AgentJob job, Event.AckCame came) {
    Ack ack = came.ack().message();
    boolean good =
        job.phase() == Phase.COMMITTED
            && !job.acks().containsKey(came.oracle())
            && job.bundleHash().filter(ack.bundleHash()::equals).isPresent()
            && isOurs(job, ack.epoch(), ack.jobId())
            && isFrom(job, came.oracle(), came.ack());
    return good ? job.withAck(came.oracle(), came.ack()) : job;
  }

  AgentJob reveal(AgentJob job, Event.RevealCame came, Moment now) {
    DrawReveal reveal = came.reveal().message();
    boolean good =
        !job.reveals().containsKey(came.oracle())
            && isOurs(job, reveal)
            && isFrom(job, came.oracle(), came.reveal())
            && matchesAck(job, came.oracle(), reveal);
    return good ? job.withReveal(came.oracle(), came.reveal(), now) : job;
  }

  /** An oracle that got the bundle from a peer has shown us no commitment to compare with. */
  private static boolean matchesAck(AgentJob job, Address oracle, DrawReveal reveal) {
    Signed<Ack> ack = job.acks().get(oracle);
    Bytes32 commitment =
        Draw.commitment(job.jobId(), reveal.bundleHash(), oracle, reveal.drawSeed());
    return ack == null || ack.message().drawCommit().equals(commitment);
  }

  AgentJob openingTaken(AgentJob job, Event.OpeningTaken taken) {
    return inCommittee(job, taken.oracle()) ? job.withOpened(taken.oracle(), taken.reveals()) : job;
  }

  /**
   * Records the samples that an oracle asks for. They are not compared with our Acks: a faulty
   * oracle can show its peers another seed than it committed to, and they will insist on that one.
   * Each oracle has its own limit, so a faulty one cannot use up an honest one's.
   */
  AgentJob unopened(AgentJob job, Event.UnopenedCame came, Moment now) {
    if (!inCommittee(job, came.oracle())) {
      return job;
    }
    int seats = job.committee().orElseThrow().n();
    List<Signed<DrawReveal>> listed = came.reveals().stream().limit(seats).toList();
    SampleRequests requests =
        job.requests().getOrDefault(came.oracle(), new SampleRequests(List.of(), List.of(), 0));
    AgentJob next = job;
    for (Signed<DrawReveal> reveal : listed) {
      boolean isNew = requests.verified().size() < seats && !requests.contains(reveal.message());
      Optional<Address> signer = isNew ? signer(job, reveal) : Optional.empty();
      if (signer.isPresent()) {
        requests = requests.with(reveal);
        next = next.withReveal(signer.get(), reveal, now);
      }
    }
    return next.withRequests(came.oracle(), requests.listing(listed, now.monotonicMs()));
  }

  private Optional<Address> signer(AgentJob job, Signed<DrawReveal> reveal) {
    return isOurs(job, reveal.message())
        ? reveal.signer(self.committee()).filter(key -> inCommittee(job, key))
        : Optional.empty();
  }

  AgentJob samplesOpened(AgentJob job, Event.SamplesOpened done) {
    SampleRequests requests = job.requests().get(done.oracle());
    return requests == null ? job : job.withRequests(done.oracle(), requests.opened(done.seeds()));
  }

  private static List<Effect> committeeWants(AgentJob job) {
    return job.chain()
        .filter(facts -> facts.epoch() > 0)
        .<List<Effect>>map(facts -> List.of(new Effect.ReadCommittee(facts.epoch())))
        .orElse(List.of());
  }

  List<Effect> nonceWants(AgentJob job, Moment now) {
    if (job.committee().isEmpty()) {
      return committeeWants(job);
    }
    Committee committee = job.committee().get();
    int got = job.nonces().size();
    long waitedMs = now.monotonicMs() - job.sinceMs();
    boolean enough =
        got == committee.n()
            || (got >= committee.quorum() && waitedMs >= policy.patienceMs())
            || waitedMs >= policy.patienceMaxMs();
    // A quote with fewer than f+1 nonces is not paid, so the container would run for nothing.
    if (enough && (got > committee.f() || !job.ticket().spec().isAttestedContainer())) {
      return List.of(new Effect.FixNonces());
    }
    return committee.keys().stream()
        .filter(key -> !job.nonces().containsKey(key))
        .<Effect>map(Effect.AskNonce::new)
        .toList();
  }

  /** Sends the bundle, the certificate and the openings of a job that can still be paid. */
  List<Effect> evidenceWants(AgentJob job, Moment now) {
    if (job.committee().isEmpty()) {
      return committeeWants(job);
    }
    Committee committee = job.committee().get();
    int reveals = job.reveals().size();
    boolean ripe =
        reveals == committee.n()
            || (mayOpen(job, committee)
                && now.monotonicMs() - job.sinceMs() >= policy.patienceMs());
    List<Effect> dueEffects = new ArrayList<>();
    for (Address oracle : committee.keys()) {
      if (ripe && !hasNothingToOpen(job) && job.opened().getOrDefault(oracle, 0) < reveals) {
        dueEffects.add(new Effect.SendOpening(oracle));
      }
      if (job.certified() && !job.reveals().containsKey(oracle)) {
        dueEffects.add(new Effect.ShowCertificate(oracle));
      }
      if (!job.acks().containsKey(oracle)) {
        dueEffects.add(new Effect.UploadBundle(oracle));
      }
    }
    dueEffects.addAll(sampleWants(job, now));
    return dueEffects;
  }

  /**
   * Asks every oracle for its unopened samples, and opens them. This needs no certificate, because
   * an oracle can assemble one from the Acks without us.
   */
  List<Effect> sampleWants(AgentJob job, Moment now) {
    return sampleWants(job, now, _ -> true);
  }

  /**
   * After the verdict, asks the oracles that may still lack an opening of their own sample. They
   * would otherwise challenge it.
   */
  List<Effect> lateSampleWants(AgentJob job, Moment now) {
    if (now.monotonicMs() - job.sinceMs() < LATE_SAMPLES_AFTER_MS) {
      return List.of();
    }
    return sampleWants(
        job,
        now,
        oracle ->
            !job.reveals().containsKey(oracle)
                || job.opened().getOrDefault(oracle, 0) < job.reveals().size());
  }

  private List<Effect> sampleWants(AgentJob job, Moment now, Predicate<Address> isAsked) {
    if (job.bundleHash().isEmpty()
        || hasNothingToOpen(job)
        || job.ticket().order().grade() == Grade.ACCEPTED.code()) {
      return List.of();
    }
    if (job.committee().isEmpty()) {
      return committeeWants(job);
    }
    Committee committee = job.committee().get();
    long waitedMs = now.monotonicMs() - job.sinceMs();
    long pauseMs = Math.clamp(waitedMs / POLL_BACKOFF_DIVISOR, POLL_MIN_MS, POLL_MAX_MS);
    List<Effect> dueEffects = new ArrayList<>();
    for (Address oracle : committee.keys().stream().filter(isAsked).toList()) {
      SampleRequests requests = job.requests().get(oracle);
      if (requests != null && !requests.pending().isEmpty() && mayOpen(job, committee)) {
        dueEffects.add(new Effect.OpenSamples(oracle, requests.pending()));
      }
      if (requests == null || now.monotonicMs() - requests.answeredMs() >= pauseMs) {
        dueEffects.add(new Effect.AskUnopened(oracle));
      }
    }
    return dueEffects;
  }

  private static boolean hasNothingToOpen(AgentJob job) {
    return job.ticket().spec().isPaidOnItsBundle();
  }

  /** Until a quorum has revealed, another replica could still commit to a copy of our answer. */
  private static boolean mayOpen(AgentJob job, Committee committee) {
    return job.reveals().size() >= (job.isReplicated() ? committee.quorum() : 1);
  }
}
