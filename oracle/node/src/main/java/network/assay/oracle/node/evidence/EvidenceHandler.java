package network.assay.oracle.node.evidence;

import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.Status;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import network.assay.contracts.client.sign.EcdsaSigner;
import network.assay.contracts.protocol.Ack;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Draw;
import network.assay.contracts.protocol.DrawReveal;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.TypedStruct;
import network.assay.contracts.wire.AckCertificate;
import network.assay.contracts.wire.PeerMessage;
import network.assay.contracts.wire.SignedStruct;
import network.assay.contracts.wire.TelemetryConflict;
import network.assay.oracle.node.chain.Domains;
import network.assay.oracle.node.error.Refusal;
import network.assay.oracle.node.loop.Turn;
import network.assay.oracle.node.metrics.Metrics;
import network.assay.oracle.node.store.CaseStore.Phase;
import network.assay.oracle.node.store.EvidenceStore;
import network.assay.oracle.node.store.EvidenceStore.StoredAck;
import network.assay.oracle.node.store.EvidenceStore.StoredStruct;
import network.assay.oracle.node.store.SampleStore;

/**
 * Enforces this oracle's rules for evidence, on the event loop. It acknowledges at most one bundle
 * per job, and reveals its draw (the seed of its random sample) only for a bundle that a quorum has
 * acknowledged. {@link EvidenceIntake} has already validated all arguments.
 */
public final class EvidenceHandler {
  private final Cases cases;
  private final OpeningWatch watch;
  private final Rounds rounds;
  private final PeerOut peers;
  private final Domains domains;
  private final EcdsaSigner key;

  private final Metrics metrics;
  private final SecureRandom random = new SecureRandom();

  public EvidenceHandler(
      Cases cases,
      OpeningWatch watch,
      Rounds rounds,
      PeerOut peers,
      Domains domains,
      EcdsaSigner key,
      Metrics metrics) {

    this.cases = cases;
    this.watch = watch;
    this.rounds = rounds;
    this.peers = peers;
    this.domains = domains;
    this.key = key;

    this.metrics = metrics;
  }

  /** Stores the bundle and returns the signed Ack. The same bundle always gets the same Ack. */
  SignedStruct acknowledge(Turn turn, CaseFacts facts, byte[] bytes, List<CheckedBatch> telemetry) {
    long jobId = facts.jobId();
    cases.requireOpen(turn, jobId);
    Optional<StoredAck> before = EvidenceStore.ack(turn.tx(), jobId);
    if (before.isPresent() && !before.get().bundleHash().equals(facts.bundleHash())) {
      metrics.count("bundle_second_refused");
      throw new Refusal(
          Status.Code.ALREADY_EXISTS,
          "OTHER_BUNDLE_ACKNOWLEDGED",
          "this oracle acknowledged bundle "
              + before.get().bundleHash()
              + " for job "
              + JobIds.text(jobId));
    }
    if (before.isPresent()) {
      return Wire.struct(ackOf(turn, facts), before.get().signature());
    }
    if (rounds.isClosed(turn, facts)) {
      metrics.count("replica_late");
      throw Refusal.notNow(
          "ROUND_CLOSED",
          "Other replicas of job %s are already revealing their results."
              .formatted(JobIds.text(jobId)));
    }
    OpenCase open = cases.open(turn, facts);
    EvidenceStore.putBundle(turn.tx(), jobId, facts.bundleHash(), bytes, cases.chainTimeS());
    Ack ack = ackOf(turn, facts);
    StoredAck stored = new StoredAck(facts.epoch(), facts.bundleHash(), sign(ack));
    EvidenceStore.putAck(turn.tx(), jobId, stored);
    compareTelemetry(turn, facts, telemetry);
    cases.save(turn, open);
    metrics.count("bundle_acknowledged");
    return Wire.struct(ack, stored.signature());
  }

  private Ack ackOf(Turn turn, CaseFacts facts) {
    Bytes32 seed = EvidenceStore.seed(turn.tx(), facts.jobId(), facts.bundleHash(), fresh());
    Bytes32 commitment = Draw.commitment(facts.jobId(), facts.bundleHash(), key.address(), seed);
    return new Ack(facts.epoch(), facts.jobId(), facts.bundleHash(), commitment);
  }

  private Signature sign(TypedStruct body) {
    return key.sign(body.digest(domains.ofCommittee()));
  }

  private Bytes32 fresh() {
    byte[] bytes = new byte[Bytes32.SIZE];
    random.nextBytes(bytes);
    return Bytes32.of(bytes);
  }

  /**
   * The result of processing a quorum's acknowledgements (a certificate).
   *
   * @param draw this node's signed sample seed, or empty if the node cannot reveal the seed yet
   * @param waits true if the seed is withheld until other replicas of the job have committed
   */
  record Certified(Optional<SignedStruct> draw, boolean waits) {}

  /**
   * Reveals this node's sample seed in response to a validated certificate, if it can yet.
   *
   * @param awaited the ids of the replica jobs that must commit before the seed is revealed
   */
  Certified certify(Turn turn, AckCertificate certificate, Set<Long> awaited) {
    long jobId = certificate.getJobId();
    Bytes32 bundleHash = Wire.bytes32(certificate.getBundleHash());
    if (EvidenceStore.reveal(turn.tx(), jobId, key.address()).isPresent()) {
      return new Certified(Optional.of(revealAgain(turn, jobId, bundleHash)), false);
    }
    cases.requireOpen(turn, jobId);
    Optional<OpenCase> open =
        cases.find(jobId).filter(c -> c.facts.bundleHash().equals(bundleHash));
    if (open.isEmpty()) {
      return new Certified(Optional.empty(), false);
    }
    CaseFacts facts = open.get().facts;
    if (!rounds.isWhole(turn, facts, awaited)) {
      keep(turn, open.get(), certificate);
      return new Certified(Optional.empty(), true);
    }
    SignedStruct draw = reveal(turn, open.get(), certificate);
    if (facts.coverage().isReplicated()) {
      rounds.jobs(facts).forEach(other -> revealWaiting(turn, other));
    }
    return new Certified(Optional.of(draw), false);
  }

  /** Stores the certificate and broadcasts it, so that peers know this replica has committed. */
  private void keep(Turn turn, OpenCase open, AckCertificate certificate) {
    long jobId = open.facts.jobId();
    boolean known = EvidenceStore.certificate(turn.tx(), jobId).isPresent();
    EvidenceStore.putCertificate(
        turn.tx(), jobId, open.facts.bundleHash(), certificate.toByteArray());
    open.note = "committed; waiting for the other replicas";
    cases.save(turn, open);
    if (!known) {
      turn.afterCommit(() ->
          peers.broadcast(
              open.facts.epoch(), PeerMessage.newBuilder().setCertificate(certificate).build()));
    }
  }

  /** Reveals this node's sample seed for a replica job that was waiting for the other replicas. */
  private void revealWaiting(Turn turn, long jobId) {
    Optional<byte[]> certificate = EvidenceStore.certificate(turn.tx(), jobId);
    Optional<OpenCase> open = cases.find(jobId).filter(c -> c.phase == Phase.EVIDENCE);
    if (certificate.isPresent() && open.isPresent()) {
      SignedStruct _ = reveal(turn, open.get(), certificate(certificate.get()));
    }
  }

  private static AckCertificate certificate(byte[] stored) {
    try {
      return AckCertificate.parseFrom(stored);
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("a certificate in the store cannot be read", e);
    }
  }

  private SignedStruct revealAgain(Turn turn, long jobId, Bytes32 bundleHash) {
    StoredStruct own = EvidenceStore.reveal(turn.tx(), jobId, key.address()).orElseThrow();
    Bytes32 certified = DrawReveal.fromWords(own.words()).bundleHash();
    if (!certified.equals(bundleHash)) {
      metrics.count("certificate_conflict");
      throw Refusal.notNow(
          "OTHER_BUNDLE_CERTIFIED",
          "bundle " + certified + " of job " + JobIds.text(jobId) + " has the certificate");
    }
    return Wire.struct(own);
  }

  /** Stores a certified bundle from a peer, replacing any bundle that this node acknowledged. */
  void adopt(Turn turn, CaseFacts facts, byte[] bytes, List<CheckedBatch> telemetry) {
    if (EvidenceStore.certificate(turn.tx(), facts.jobId()).isPresent()) {
      return;
    }
    cases.requireOpen(turn, facts.jobId());
    // The device and a peer may deliver the certificate at once, and each delivery fetches the
    // bundle. Only the first copy is stored.
    if (cases
        .find(facts.jobId())
        .filter(c -> c.facts.bundleHash().equals(facts.bundleHash()))
        .isPresent()) {
      return;
    }
    OpenCase open = cases.open(turn, facts);
    open.facts = facts;
    cases.publish(open);
    EvidenceStore.putBundle(
        turn.tx(), facts.jobId(), facts.bundleHash(), bytes, cases.chainTimeS());
    compareTelemetry(turn, facts, telemetry);
    cases.save(turn, open);
    metrics.count("bundle_fetched");
  }

  private SignedStruct reveal(Turn turn, OpenCase open, AckCertificate certificate) {
    CaseFacts facts = open.facts;
    EvidenceStore.putCertificate(
        turn.tx(), facts.jobId(), facts.bundleHash(), certificate.toByteArray());
    Bytes32 seed = EvidenceStore.seed(turn.tx(), facts.jobId(), facts.bundleHash(), fresh());
    DrawReveal reveal = new DrawReveal(facts.epoch(), facts.jobId(), facts.bundleHash(), seed);
    StoredStruct stored = new StoredStruct(reveal.words(), sign(reveal));
    EvidenceStore.putReveal(turn.tx(), facts.jobId(), key.address(), stored);
    SampleStore.putRevealedAtS(
        turn.tx(), facts.jobId(), key.address(), Instant.now().getEpochSecond());
    open.phase = Phase.DRAWN;
    open.note =
        facts.coverage().needsAcceptance()
            ? "waiting for the consumer's acceptance"
            : facts.coverage().needsOpening()
                ? "waiting for the opening of the drawn rows"
                : "verifying the bundle";
    open.lastSpokenMs = turn.nowMs();
    cases.save(turn, open);
    SignedStruct message = Wire.struct(stored);
    turn.afterCommit(() -> {
      peers.broadcast(facts.epoch(), PeerMessage.newBuilder().setCertificate(certificate).build());
      peers.broadcast(facts.epoch(), PeerMessage.newBuilder().setDrawReveal(message).build());
    });
    watch.start(turn, open);
    return message;
  }

  /** Stores the first sample seed that a peer reveals. The device must deliver that sample too. */
  void reveal(Turn turn, long jobId, Address oracle, SignedWords reveal) {
    StoredStruct stored = Wire.stored(reveal);
    if (EvidenceStore.putReveal(turn.tx(), jobId, oracle, stored)) {
      revealed(jobId)
          .ifPresent(open -> {
            open.samples.add(oracle, stored, 0);
            watch.changed(turn, open);
          });
    }
  }

  private Optional<OpenCase> revealed(long jobId) {
    return cases.find(jobId).filter(open -> open.phase != Phase.EVIDENCE);
  }

  /** Returns the seeds of the samples that the device still owes. Empty for an untracked job. */
  Optional<List<SignedStruct>> unopened(long jobId) {
    return cases.find(jobId).map(open -> open.samples.unopenedReveals());
  }

  /**
   * Stores a checked opening (sampled values with their proofs). Returns false if this node has not
   * yet revealed its sample seed for this bundle.
   *
   * <p>An oracle forwards only the opening of its own sample, and only if the device sent it
   * directly. With n oracles, this takes n² messages instead of n³.
   */
  boolean opening(
      Turn turn, CaseFacts facts, CheckedOpening opening, int members, boolean fromDevice) {
    Optional<OpenCase> open =
        revealed(facts.jobId()).filter(c -> c.facts.bundleHash().equals(facts.bundleHash()));
    if (open.isPresent() && open.get().samples.store(turn.tx(), opening, members)) {
      if (fromDevice && opening.seeds().test(ownSeed(turn, facts))) {
        PeerMessage message = PeerMessage.newBuilder().setOpening(opening.message()).build();
        turn.afterCommit(() -> peers.broadcast(facts.epoch(), message));
      }
      watch.changed(turn, open.get());
    }
    return open.isPresent();
  }

  private static Bytes32 ownSeed(Turn turn, CaseFacts facts) {
    return EvidenceStore.seed(turn.tx(), facts.jobId(), facts.bundleHash()).orElseThrow();
  }

  /** Compares a bundle's telemetry batches with those received while the job ran. */
  private void compareTelemetry(Turn turn, CaseFacts facts, List<CheckedBatch> batches) {
    batches.forEach(batch -> batch(turn, facts.epoch(), batch));
  }

  /** Stores a telemetry batch, or records a conflict if another has the same sequence number. */
  void batch(Turn turn, long epoch, CheckedBatch batch) {
    Optional<StoredStruct> other =
        EvidenceStore.otherBatch(turn.tx(), batch.jobId(), batch.seq(), batch.digest());
    if (other.isEmpty()) {
      EvidenceStore.putBatch(
          turn.tx(),
          batch.jobId(),
          batch.seq(),
          batch.digest(),
          batch.signed(),
          cases.chainTimeS());
      return;
    }
    TelemetryConflict proof =
        TelemetryConflict.newBuilder()
            .setFirst(Wire.struct(other.get()))
            .setSecond(Wire.struct(batch.signed()))
            .build();
    conflict(turn, batch.jobId(), epoch, proof);
  }

  /** Stores and broadcasts proof that the device signed two batches with one sequence number. */
  void conflict(Turn turn, long jobId, long epoch, TelemetryConflict conflict) {
    if (EvidenceStore.putConflict(turn.tx(), jobId, conflict.toByteArray())) {
      metrics.count("telemetry_conflict");
      turn.afterCommit(() ->
          peers.broadcast(epoch, PeerMessage.newBuilder().setTelemetryConflict(conflict).build()));
    }
  }

  /** Resumes the jobs that were unfinished before a restart. */
  public void restore(Turn turn) {
    for (OpenCase open : cases.restore(turn)) {
      if (open.phase != Phase.EVIDENCE) {
        watch.start(turn, open);
      }
    }
  }
}
