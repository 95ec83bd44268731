package network.assay.oracle.verify;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;
import network.assay.contracts.protocol.Accept;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.ContentRoot;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.EvidenceBundle;
import network.assay.contracts.protocol.Grade;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.JobSpec;
import network.assay.contracts.protocol.JobState;
import network.assay.contracts.protocol.Markets;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.TypedStruct;
import network.assay.contracts.protocol.WorkCommit;
import network.assay.contracts.protocol.work.Passages;
import network.assay.oracle.verify.attest.AttestationSlot;
import network.assay.oracle.verify.attest.job.AttestedJobs;
import org.jspecify.annotations.Nullable;

/**
 * The checks that an oracle runs before it acknowledges a bundle. A bundle that fails is refused
 * without a penalty, and the provider may fix it and upload it again. Intake therefore includes
 * every check that needs no model, so that only the remaining checks can cost stake. Cheap checks
 * run before signature checks.
 */
public final class BundleIntake {

  /**
   * The most rows (one per token) that an embeddings job can have. The bound allows one token for
   * each input byte, plus two for each passage.
   */
  public static final long ROWS_MAX = Passages.INPUT_BYTES_MAX + 2L * Passages.PASSAGES_MAX;

  private final ChainJob job;
  private final Eip712Domain market;
  private final Eip712Domain terms;
  private final OptionalLong nowS;
  private final @Nullable AttestedJobs hardware;
  private final List<Checked> findings = new ArrayList<>();

  /**
   * Prepares the intake of one bundle.
   *
   * @param nowS the chain time when checking for an acknowledgement. It is empty when checking for
   *     a verdict, which must not depend on the time.
   */
  private BundleIntake(
      ChainJob job, Markets markets, @Nullable AttestedJobs hardware, OptionalLong nowS) {
    this.job = job;
    this.market = markets.fixed();
    this.terms = markets.ofJob(job.jobId());
    this.nowS = nowS;
    this.hardware = hardware;
  }

  /**
   * The result of intake.
   *
   * @param findings the findings in order, up to the first that did not pass
   * @param accepted the parsed bundle, or null if any check did not pass
   */
  public record Result(List<Checked> findings, @Nullable Usable accepted) {

    public Optional<Checked> refusal() {
      return findings.stream().filter(checked -> !checked.finding().holds()).findFirst();
    }
  }

  /**
   * A bundle that may be acknowledged, and its specification.
   *
   * @param attestation the result of checking its TEE evidence, if the Order requires attestation
   *     and this oracle has a policy for it
   */
  public record Usable(
      EvidenceBundle bundle, JobSpec spec, Optional<AttestationSlot> attestation) {}

  /**
   * Checks the bundle of a job that has not been reported yet.
   *
   * @param bytes the untrusted bundle
   */
  public static Result forAck(byte[] bytes, ChainJob job, Eip712Domain market) {
    return forAck(bytes, job, Markets.onlyFixed(market), null, job.acceptedAt());
  }

  /**
   * Checks whether a bundle may be acknowledged, including any TEE evidence that was ordered.
   *
   * @param nowS the chain time, which limits how long a metered job can have run since its Accept
   */
  public static Result forAck(
      byte[] bytes, ChainJob job, Markets markets, @Nullable AttestedJobs hardware, long nowS) {
    return new BundleIntake(job, markets, hardware, OptionalLong.of(nowS)).run(bytes, true);
  }

  /** Checks a bundle regardless of the job's state, which must not affect the verdict. */
  public static Result forVerdict(
      byte[] bytes, ChainJob job, Markets markets, @Nullable AttestedJobs hardware) {
    return new BundleIntake(job, markets, hardware, OptionalLong.empty()).run(bytes, false);
  }

  private Result run(byte[] bytes, boolean stateMatters) {
    Usable usable = stateMatters && !add(Check.JOB_STATE, state()) ? null : usable(bytes);
    return new Result(List.copyOf(findings), usable);
  }

  private @Nullable Usable usable(byte[] bytes) {
    EvidenceBundle bundle = read(Check.BUNDLE, () -> EvidenceBundle.parse(bytes));
    if (bundle == null
        || !add(Check.AGREEMENT, agreement(bundle))
        || !add(Check.SPECIFICATION, specHash(bundle))) {
      return null;
    }
    JobSpec spec = read(Check.SPECIFICATION, () -> JobSpec.parse(bundle.spec()));
    boolean holds =
        spec != null
            && add(Check.SPECIFICATION, grade(bundle, spec))
            && add(Check.ACCEPT, accept(bundle, spec))
            && add(Check.WORK_COMMIT, workCommit(bundle, spec))
            && add(Check.INPUT, input(bundle, spec))
            && add(Check.CIPHERTEXT, ciphertext(bundle, spec))
            && rules(spec)
                .evidence(bundle, spec, job, nowS)
                .map(made -> add(made.check(), made.finding()))
                .orElse(true);
    return spec != null && holds ? attested(bundle, spec) : null;
  }

  /** Checks the TEE evidence. This runs last, because it is the most expensive check. */
  private @Nullable Usable attested(EvidenceBundle bundle, JobSpec spec) {
    @Nullable AttestedJobs rules = hardware;
    if (rules == null || !rules.judges(spec) || bundle.order().grade() != Grade.ATTESTED.code()) {
      return new Usable(bundle, spec, Optional.empty());
    }
    AttestationSlot slot = rules.judge(bundle, job);
    return add(Check.ATTESTATION, slot.finding())
        ? new Usable(bundle, spec, Optional.of(slot))
        : null;
  }

  private boolean add(Check check, Finding finding) {
    findings.add(new Checked(check, finding));
    return finding.holds();
  }

  /** Runs a parser on untrusted bytes and records the finding. Returns null if they are invalid. */
  private <T> @Nullable T read(Check check, Supplier<T> parse) {
    try {
      T value = parse.get();
      add(check, Finding.accepted("well formed"));
      return value;
    } catch (ProtocolException refused) {
      add(check, Finding.refused(refused, "well-formed bytes"));
      return null;
    }
  }

  private Finding state() {
    return job.state() == JobState.RUNNING || job.state() == JobState.COMMITTED
        ? Finding.accepted("the job is " + job.state())
        : Finding.rejected("WRONG_STATE", job.state(), "RUNNING or COMMITTED");
  }

  private Finding agreement(EvidenceBundle bundle) {
    return EqualityChecks.start()
        .and("WRONG_ORDER", bundle.order().digest(terms), job.orderHash())
        .and("WRONG_OFFER", bundle.offer().digest(terms), job.offerHash())
        .and("WRONG_DEVICE", bundle.offer().device(), job.device())
        .and("WRONG_JOB", isAttempt(bundle.order().attemptsMax()), true)
        .finding("order and offer are those of job " + JobIds.text(job.jobId()));
  }

  private boolean isAttempt(int attemptsMax) {
    for (int attempt = 1; attempt <= Math.max(1, attemptsMax); attempt++) {
      if (JobIds.of(JobIds.unitOf(job.jobId()), job.orderHash(), attempt) == job.jobId()) {
        return true;
      }
    }
    return false;
  }

  private static Finding specHash(EvidenceBundle bundle) {
    return EqualityChecks.start()
        .and("WRONG_SPEC", JobSpec.hash(bundle.spec()), bundle.order().specHash())
        .finding("the specification is the one ordered");
  }

  private static WorkRules rules(JobSpec spec) {
    return WorkRules.of(spec);
  }

  /**
   * Checks that the ordered grade fits the workload. Oracles cannot re-run an arbitrary container,
   * so it needs grade ACCEPTED unless it is a replayable program, replicated or attested.
   */
  private Finding grade(EvidenceBundle bundle, JobSpec spec) {
    boolean container = spec.container().isPresent();
    return EqualityChecks.start()
        .and(
            "CONTAINER_NEEDS_ACCEPTED",
            !container
                || spec.replicas().isPresent()
                || spec.isAttestedContainer()
                || bundle.order().grade()
                    == (spec.isReplayed() ? Grade.SAMPLED : Grade.ACCEPTED).code(),
            true)
        .and(
            "REPLICAS_NEED_REPLICATED",
            spec.replicas().isEmpty() || bundle.order().grade() == Grade.REPLICATED.code(),
            true)
        .and("METERED_NEEDS_CONTAINER", job.metering().isEmpty() || container, true)
        .and("WRONG_CONTAINER_SECTION", bundle.container().length > 0, rules(spec).hasSection())
        .finding("workload " + spec.workload() + " at grade " + bundle.order().grade());
  }

  private Finding accept(EvidenceBundle bundle, JobSpec spec) {
    Accept accept = bundle.accept();
    return EqualityChecks.start()
        .and("WRONG_ACCEPT_JOB", JobIds.text(accept.jobId()), JobIds.text(job.jobId()))
        .and("WRONG_ACCEPT_ORDER", accept.orderHash(), job.orderHash())
        .and("WRONG_ACCEPT_OFFER", accept.offerHash(), job.offerHash())
        .and("WRONG_ACCEPT_INPUT", accept.inputRoot(), spec.inputRoot())
        .andThen(() -> signed("ACCEPT_NOT_SIGNED", accept, bundle.acceptSignature(), terms))
        .finding("accepted and signed by " + job.device());
  }

  private Finding workCommit(EvidenceBundle bundle, JobSpec spec) {
    WorkCommit commit = bundle.workCommit();
    EqualityChecks checks =
        EqualityChecks.start()
            .and("WRONG_COMMIT_JOB", JobIds.text(commit.jobId()), JobIds.text(job.jobId()))
            .and("WRONG_COMMIT_DEVICE", commit.device(), job.device())
            .and("WRONG_COMMIT_SPEC", commit.specHash(), bundle.order().specHash());
    return rules(spec)
        .commit(checks, commit, spec)
        .andThen(() -> signed("COMMIT_NOT_SIGNED", commit, bundle.workCommitSignature(), market))
        .finding("committed to and signed by " + job.device());
  }

  private EqualityChecks signed(
      String reason, TypedStruct message, Signature signature, Eip712Domain domain) {
    Optional<Address> signer = Secp256k1.recover(message.digest(domain), signature);
    return EqualityChecks.start()
        .and(reason, signer.map(Address::hex).orElse("no signer"), job.device().hex());
  }

  private static Finding input(EvidenceBundle bundle, JobSpec spec) {
    Finding same =
        EqualityChecks.start()
            .and("WRONG_INPUT_LENGTH", bundle.input().length, spec.inputBytes())
            .and("WRONG_INPUT", ContentRoot.of(bundle.input()), spec.inputRoot())
            .finding("the input is the one specified");
    return same.holds() ? rules(spec).input(bundle.input(), spec) : same;
  }

  private static Finding ciphertext(EvidenceBundle bundle, JobSpec spec) {
    WorkCommit commit = bundle.workCommit();
    int length = bundle.ciphertext().length;
    return EqualityChecks.start()
        .and("WRONG_CIPHERTEXT_LENGTH", (long) length, commit.ciphertextBytes())
        .and("CIPHERTEXT_TOO_LONG", Math.max(length, spec.resultBytesMax()), spec.resultBytesMax())
        .and("WRONG_CIPHERTEXT", ContentRoot.of(bundle.ciphertext()), commit.ciphertextRoot())
        .finding(length + " bytes of sealed result, as committed to");
  }
}
