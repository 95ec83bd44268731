package network.assay.oracle.node.evidence;

import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import network.assay.contracts.client.sign.EcdsaSigner;
import network.assay.contracts.client.store.Transactions;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.DrawReveal;
import network.assay.contracts.protocol.EvidenceBundle;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.JobState;
import network.assay.contracts.protocol.Opening;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.TelemetryBatch;
import network.assay.contracts.protocol.TelemetryNonce;
import network.assay.contracts.service.limit.RateLimiter;
import network.assay.contracts.wire.AckCertificate;
import network.assay.contracts.wire.OpeningMessage;
import network.assay.contracts.wire.PeerMessage;
import network.assay.contracts.wire.SignedStruct;
import network.assay.contracts.wire.TelemetryBatchMessage;
import network.assay.contracts.wire.TelemetryConflict;
import network.assay.oracle.node.chain.Chain;
import network.assay.oracle.node.chain.ChainException;
import network.assay.oracle.node.chain.Domains;
import network.assay.oracle.node.chain.JobOnChain;
import network.assay.oracle.node.error.Refusal;
import network.assay.oracle.node.loop.EventLoop;
import network.assay.oracle.node.program.Reruns;
import network.assay.oracle.node.store.EvidenceStore;
import network.assay.oracle.node.store.EvidenceStore.StoredStruct;
import network.assay.oracle.verify.BundleIntake;
import network.assay.oracle.verify.Checked;
import network.assay.oracle.verify.attest.job.AttestedJobs;
import network.assay.oracle.verify.attest.job.HardwareRules;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Validates evidence from agents and other oracles, and passes it to the event loop. Methods block
 * the caller's virtual thread, and reject input with {@link Refusal} or {@link ProtocolException}.
 */
public final class EvidenceIntake {
  private static final Logger LOG = LoggerFactory.getLogger(EvidenceIntake.class);

  private static final long ANSWER_MS_MAX = 15_000;

  private final EventLoop loop;
  private final EvidenceHandler evidenceHandler;
  private final Rounds rounds;
  private final Cases cases;
  private final Chain chain;
  private final Domains domains;
  private final EcdsaSigner key;
  private final BundleSource bundles;
  private final LateOpenings late;
  private final Optional<Reruns> reruns;
  private final Optional<HardwareRules> hardware;
  private final RateLimiter<Long> telemetryRate = new RateLimiter<>(1_000, 5_000);
  private final EarlyEvidence early = new EarlyEvidence();
  private final SecureRandom random = new SecureRandom();

  public EvidenceIntake(
      EventLoop loop,
      EvidenceHandler evidenceHandler,
      Rounds rounds,
      Cases cases,
      Chain chain,
      Transactions store,
      EcdsaSigner key,
      BundleSource bundles,
      Optional<HardwareRules> hardware,
      Optional<Reruns> reruns) {
    this.reruns = reruns;
    this.hardware = hardware;
    this.loop = loop;
    this.evidenceHandler = evidenceHandler;
    this.rounds = rounds;
    this.cases = cases;
    this.chain = chain;
    this.domains = chain.domains();
    this.key = key;
    this.bundles = bundles;
    this.late = new LateOpenings(store, chain);
  }

  /**
   * Returns a job that still awaits its report and whose committee includes this node. Throws a
   * refusal with the specific reason for any other job.
   */
  public JobOnChain requireJob(long jobId) {
    return requireJob(jobId, JobOnChain::reportable);
  }

  private JobOnChain requireJob(long jobId, BiPredicate<JobOnChain, Long> isOpenAt) {
    JobOnChain found;
    try {
      found =
          chain
              .job(jobId)
              .orElseThrow(() ->
                  Refusal.notNow(
                      "UNKNOWN_JOB", "the chain has no running job " + JobIds.text(jobId)));
      if (!isOpenAt.test(found, chain.head().timestampS())) {
        throw Refusal.notNow(
            "JOB_NOT_RUNNING",
            "job " + JobIds.text(jobId) + " is " + found.job().state() + " or past its deadline");
      }
      if (committee(found.job().epoch()).indexOf(key.address()) < 0) {
        throw Refusal.notNow(
            "NOT_IN_COMMITTEE",
            "this oracle is not in the committee of epoch "
                + found.job().epoch()
                + " that verifies the job");
      }
    } catch (ChainException e) {
      throw Refusal.unavailable(
          "CHAIN_UNAVAILABLE", "this oracle cannot read the chain at the moment");
    }
    return found;
  }

  private Committee committee(long epoch) {
    return chain.committee(epoch);
  }

  /** Returns the job's signed telemetry nonce. Repeated calls return the same nonce. */
  public SignedStruct nonce(long jobId, byte[] deviceBytes) {
    Address device = Address.of(deviceBytes);
    JobOnChain job = requireJob(jobId);
    EvidenceChecks.same("WRONG_DEVICE", job.job().device(), device);
    if (job.job().state() != JobState.RUNNING) {
      throw Refusal.notNow(
          "JOB_NOT_RUNNING", "job " + JobIds.text(jobId) + " is " + job.job().state());
    }
    byte[] fresh = new byte[Bytes32.SIZE];
    random.nextBytes(fresh);
    TelemetryNonce nonce =
        new TelemetryNonce(
            job.job().epoch(), jobId, device, Bytes32.of(fresh), chain.head().timestampS());
    StoredStruct signed =
        new StoredStruct(nonce.words(), key.sign(nonce.digest(domains.ofCommittee())));
    return await(
        loop.call(turn -> {
          Optional<StoredStruct> before = EvidenceStore.nonce(turn.tx(), jobId, device);
          if (before.isEmpty()) {
            EvidenceStore.putNonce(turn.tx(), jobId, device, signed, cases.chainTimeS());
          }
          return Wire.struct(before.orElse(signed));
        }));
  }

  public void telemetry(TelemetryBatchMessage message) {
    SignedWords signed = Wire.words(message.getBatch());
    long jobId = TelemetryBatch.fromWords(signed.words()).jobId();
    if (telemetryRate.retryAfterS(jobId, EventLoop.monotonicMs()) > 0) {
      throw Refusal.busy(
          "TELEMETRY_TOO_FAST", "at most one batch a second for job " + JobIds.text(jobId));
    }
    JobOnChain job = requireJob(jobId);
    CheckedBatch batch = EvidenceChecks.batch(signed, job.job().device(), domains);
    await(
        loop.call(turn -> {
          evidenceHandler.batch(turn, job.job().epoch(), batch);
          return true;
        }));
  }

  /** Validates a completely uploaded bundle and returns the signed Ack. */
  public SignedStruct bundle(long jobId, byte[] bytes) {
    JobOnChain job = requireJob(jobId);
    BundleIntake.Usable usable =
        usable(
            BundleIntake.forAck(
                bytes, job.job(), domains.markets(), attested(job), chain.head().timestampS()));
    if (usable.spec().isReplayed()) {
      reruns.orElseThrow(Reruns::unknown).admit(usable.bundle(), usable.spec(), key.address());
    }
    CaseFacts facts = CaseFacts.of(job.job().epoch(), EvidenceBundle.hash(bytes), usable.bundle());
    List<CheckedBatch> telemetry = batchesOf(usable.bundle(), job.job().device());
    return await(loop.call(turn -> evidenceHandler.acknowledge(turn, facts, bytes, telemetry)));
  }

  private @Nullable AttestedJobs attested(JobOnChain job) {
    return hardware
        .map(rules -> new AttestedJobs(rules, committee(job.job().epoch()), domains.forVerifier()))
        .orElse(null);
  }

  private static BundleIntake.Usable usable(BundleIntake.Result result) {
    BundleIntake.@Nullable Usable usable = result.accepted();
    if (usable == null) {
      Checked refusal = result.refusal().orElseThrow();
      throw Refusal.invalid("BUNDLE_" + refusal.check().name(), refusal.finding().toString());
    }
    return usable;
  }

  /**
   * Returns the bundle's telemetry batches that the device validly signed. The verifier reports the
   * invalid batches later.
   */
  private List<CheckedBatch> batchesOf(EvidenceBundle bundle, Address device) {
    return bundle.telemetry().stream()
        .filter(signed -> signed.batch().jobId() == bundle.workCommit().jobId())
        .flatMap(
            signed -> checked(new SignedWords(signed.batch().words(), signed.signature()), device))
        .toList();
  }

  private Stream<CheckedBatch> checked(SignedWords signed, Address device) {
    try {
      return Stream.of(EvidenceChecks.batch(signed, device, domains));
    } catch (ProtocolException notSigned) {
      return Stream.of();
    }
  }

  /**
   * Validates a quorum's acknowledgements, fetches the bundle if it is missing, and returns this
   * node's signed sample seed. For replicated work, the call is refused until the other replicas
   * have committed or timed out.
   */
  public SignedStruct certificate(AckCertificate certificate) {
    EvidenceHandler.Certified found = certified(certificate);
    if (found.waits()) {
      throw Refusal.notNow(
          "ROUND_OPEN",
          "other replicas of job "
              + JobIds.text(certificate.getJobId())
              + " have not committed yet: retry later");
    }
    return found
        .draw()
        .orElseThrow(() ->
            Refusal.unavailable("BUNDLE_NOT_HERE", "The certified bundle could not be stored."));
  }

  private EvidenceHandler.Certified certified(AckCertificate certificate) {
    long jobId = certificate.getJobId();
    // A certificate is accepted even after the job has ended. Otherwise a provider could avoid
    // verification by failing the job once it has seen a sample.
    JobOnChain job = requireJob(jobId, JobOnChain::liable);
    Bytes32 bundleHash = Wire.bytes32(certificate.getBundleHash());
    List<SignedWords> acks =
        certificate.getAcksList().stream().limit(Committee.SIZE_MAX + 1L).map(Wire::words).toList();
    EvidenceChecks.certificate(jobId, bundleHash, acks, committee(job.job().epoch()), domains);
    EvidenceHandler.Certified found = certify(certificate);
    if (found.draw().isEmpty() && !found.waits()) {
      adopt(job, bundleHash);
      found = certify(certificate);
    }
    if (!found.waits()) {
      early.take(jobId).forEach(this::again);
    }
    return found;
  }

  private EvidenceHandler.Certified certify(AckCertificate certificate) {
    try {
      Set<Long> awaited = cases.facts(certificate.getJobId()).map(rounds::awaited).orElse(Set.of());
      return await(loop.call(turn -> evidenceHandler.certify(turn, certificate, awaited)));
    } catch (ChainException e) {
      throw Refusal.unavailable(
          "CHAIN_UNAVAILABLE", "this oracle cannot read the chain at the moment");
    }
  }

  private void again(PeerMessage message) {
    try {
      boolean _ =
          message.hasOpening()
              ? opening(message.getOpening(), false)
              : reveal(message.getDrawReveal());
    } catch (Refusal | ProtocolException e) {
      LOG.debug("stored {} was rejected: {}", message.getBodyCase(), e.getMessage());
    }
  }

  /** Handles evidence from a peer. Messages that precede their certificate are buffered. */
  public void passedOn(PeerMessage message) {
    switch (message.getBodyCase()) {
      case CERTIFICATE -> {
        if (!cases.certified(message.getCertificate().getJobId())) {
          EvidenceHandler.Certified _ = certified(message.getCertificate());
        }
      }
      case DRAW_REVEAL -> {
        if (!reveal(message.getDrawReveal())) {
          keep(DrawReveal.fromWords(Wire.words(message.getDrawReveal()).words()).jobId(), message);
        }
      }
      case OPENING -> {
        if (!opening(message.getOpening(), false)) {
          keep(jobOf(message.getOpening()), message);
        }
      }
      case TELEMETRY_CONFLICT -> conflict(message.getTelemetryConflict());
      default -> throw Refusal.invalid("UNKNOWN_MESSAGE", "no evidence: " + message.getBodyCase());
    }
  }

  /**
   * Buffers a message that came before its job's certificate, or handles it if that just arrived.
   */
  private void keep(long jobId, PeerMessage message) {
    early.keep(jobId, message);
    if (cases.certified(jobId)) {
      early.take(jobId).forEach(this::again);
    }
  }

  private static long jobOf(OpeningMessage message) {
    return Opening.fromWords(Wire.words(message.getOpening()).words()).jobId();
  }

  /** Handles sampled values from the device. Values that arrive late are kept for an appeal. */
  public void ownOpening(OpeningMessage message) {
    long jobId = jobOf(message);
    if (opening(message, true) || late.take(jobId, message, facts -> hasFiles(facts, message))) {
      return;
    }
    boolean decided = await(loop.call(turn -> cases.decided(turn, jobId)));
    if (!decided) {
      throw Refusal.notNow(
          "NOT_DRAWN", "Send this oracle the certificate, and a program's files, first.");
    }
  }

  /** Returns the oracles' signed seeds whose samples the device has not yet sent to this node. */
  public List<SignedStruct> unopened(long jobId) {
    return await(loop.call(_ -> evidenceHandler.unopened(jobId)))
        .orElseGet(() -> late.unopened(jobId));
  }

  private void adopt(JobOnChain job, Bytes32 bundleHash) {
    cases.requireTaking(); // Refuse before the download if this node is shutting down.
    byte[] bytes =
        bundles
            .fetch(job.job().epoch(), job.job().jobId(), bundleHash)
            .orElseThrow(() ->
                Refusal.unavailable(
                    "BUNDLE_NOT_FETCHED", "No peer provided bundle " + bundleHash + "."));
    EvidenceChecks.same("WRONG_BUNDLE", bundleHash, EvidenceBundle.hash(bytes));
    EvidenceBundle bundle =
        usable(BundleIntake.forVerdict(bytes, job.job(), domains.markets(), attested(job)))
            .bundle();
    CaseFacts facts = CaseFacts.of(job.job().epoch(), bundleHash, bundle);
    List<CheckedBatch> telemetry = batchesOf(bundle, job.job().device());
    await(
        loop.call(turn -> {
          evidenceHandler.adopt(turn, facts, bytes, telemetry);
          return true;
        }));
  }

  /** Validates and stores an opening. Returns false if the job's certificate has not arrived. */
  private boolean opening(OpeningMessage message, boolean fromDevice) {
    Optional<CaseFacts> known = cases.facts(jobOf(message));
    if (known.isEmpty()) {
      return false;
    }
    CaseFacts facts = known.get();
    int members = committee(facts.epoch()).n();
    CheckedOpening opening = EvidenceChecks.opening(message, facts, domains);
    if (!hasFiles(facts, message)) {
      // The program's files are missing, so drop the opening. The device is told to resend it.
      return !fromDevice;
    }
    return await(
        loop.call(turn -> evidenceHandler.opening(turn, facts, opening, members, fromDevice)));
  }

  private boolean hasFiles(CaseFacts facts, OpeningMessage message) {
    return reruns
        .map(each -> each.missing(facts.coverage(), message.getContent().toByteArray()).isEmpty())
        .orElse(true);
  }

  /** Validates and stores a peer's revealed sample seed. Returns false if its bundle is unknown. */
  private boolean reveal(SignedStruct message) {
    SignedWords signed = Wire.words(message);
    DrawReveal reveal = DrawReveal.fromWords(signed.words());
    Optional<CaseFacts> known = cases.facts(reveal.jobId());
    if (known.isEmpty() || !known.get().bundleHash().equals(reveal.bundleHash())) {
      return false;
    }
    EvidenceChecks.same("WRONG_EPOCH", known.get().epoch(), reveal.epoch());
    Committee committee = committee(reveal.epoch());
    int index = EvidenceChecks.member(reveal, signed.signature(), committee, domains);
    return await(
        loop.call(turn -> {
          evidenceHandler.reveal(turn, reveal.jobId(), committee.keys().get(index), signed);
          return true;
        }));
  }

  /** Validates and stores proof of two different telemetry batches with one sequence number. */
  private void conflict(TelemetryConflict message) {
    SignedWords first = Wire.words(message.getFirst());
    long jobId = TelemetryBatch.fromWords(first.words()).jobId();
    JobOnChain job = requireJob(jobId);
    CheckedBatch one = EvidenceChecks.batch(first, job.job().device(), domains);
    CheckedBatch two =
        EvidenceChecks.batch(Wire.words(message.getSecond()), job.job().device(), domains);
    if (one.jobId() != two.jobId() || one.seq() != two.seq() || one.digest().equals(two.digest())) {
      throw new ProtocolException(
          "NO_CONFLICT", "two different batches at one job and seq", "others");
    }
    await(
        loop.call(turn -> {
          evidenceHandler.conflict(turn, jobId, job.job().epoch(), message);
          return true;
        }));
  }

  private static <T> T await(CompletableFuture<T> answer) {
    try {
      return answer.get(ANSWER_MS_MAX, TimeUnit.MILLISECONDS);
    } catch (ExecutionException e) {
      throw e.getCause() instanceof RuntimeException cause
          ? cause
          : new IllegalStateException(e.getCause());
    } catch (TimeoutException e) {
      throw Refusal.unavailable("BUSY", "This oracle timed out.");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw Refusal.unavailable("STOPPING", "this oracle is stopping");
    }
  }
}
