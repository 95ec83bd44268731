package network.assay.agent.execute;

import java.util.ArrayList;
import java.util.List;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.ContainerFeature;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.JobState;

/**
 * The agent's state machine for one job: {@code step(state, event, now) → state, effects}. It makes
 * every decision and performs no I/O.
 *
 * <p>The state on chain overrides any message, in every phase. {@link EvidenceExchange} validates
 * the oracles' messages. Evidence is deleted only when the chain shows that it can no longer be
 * requested.
 */
public final class JobMachine {
  /** How long after a job's last deadline the agent keeps trying to upload the job's result. */
  private static final long RESULT_TIMEOUT_S = 86_400;

  /**
   * A metered container is stopped this long before its paid time ends, because any overrun is
   * unpaid. The margin can be small, since verdicts are still accepted for a while afterwards.
   */
  private static final long METERED_MARGIN_S = 2;

  /**
   * The agent expires an open job this long after its deadline, to unlock the provider's stake.
   * Normally the coordinator has expired the job by then.
   */
  private static final long EXPIRE_AFTER_S = 600;

  /** The interval between voucher redemptions. It limits the pay lost if the machine fails. */
  private static final long REDEEM_EVERY_S = 900;

  private static final String FRAUD = "FRAUD";

  private final DeviceProfile self;
  private final EvidenceExchange exchange;
  private final Policy policy;

  public JobMachine(DeviceProfile self, Policy policy) {
    this.self = self;
    this.exchange = new EvidenceExchange(self, policy);
    this.policy = policy;
  }

  public record Step(AgentJob job, List<Effect> effects) {
    public Step {
      effects = List.copyOf(effects);
    }
  }

  public Step step(AgentJob job, Event event, Moment now) {
    AgentJob next = job.phase() == Phase.CLOSED ? job : failIfLate(apply(job, event, now), now);
    return new Step(next, dueEffects(next, now));
  }

  private AgentJob apply(AgentJob job, Event event, Moment now) {
    return switch (event) {
      case Event.ChainSeen seen -> chain(job.seen(seen.facts()), seen.facts(), now);
      case Event.CommitteeSeen seen -> committee(job, seen.committee());
      case Event.InputVerified _ ->
          job.phase() == Phase.ASSIGNED
              ? job.at(isAccepted(job) ? Phase.ACCEPTED : Phase.ACCEPTING, "", now)
              : job;
      case Event.InputBad bad -> inputBad(job, bad.reason(), now);
      case Event.NonceCame came -> exchange.nonce(job, came);
      case Event.NoncesFixed _ ->
          job.phase() == Phase.ACCEPTED ? job.at(Phase.EXECUTING, "", now) : job;
      case Event.WorkCommitted done ->
          job.phase() == Phase.EXECUTING
              ? job.withBundle(done.bundleHash()).at(Phase.COMMITTED, "", now)
              : job;
      case Event.WorkFailed failed ->
          job.phase() == Phase.EXECUTING || job.phase() == Phase.ACCEPTED
              ? job.at(Phase.FAILING, failed.reason(), now)
              : job;
      case Event.AckCame came -> exchange.ack(job, came);
      case Event.RevealCame came -> exchange.reveal(job, came, now);
      case Event.OpeningTaken taken -> exchange.openingTaken(job, taken);
      case Event.UnopenedCame came -> exchange.unopened(job, came, now);
      case Event.SamplesOpened done -> exchange.samplesOpened(job, done);
      case Event.ContainerRemoved _ -> job.withContainerRemoved();
      case Event.ResultTaken _ -> job.withResultTaken();
      case Event.Tick _ -> job;
    };
  }

  /** Closes a job whose input is bad, or reports it as failed if it was already accepted. */
  private static AgentJob inputBad(AgentJob job, String reason, Moment now) {
    return switch (job.phase()) {
      case ASSIGNED, ACCEPTING ->
          job.at(isAccepted(job) ? Phase.FAILING : Phase.CLOSED, reason, now);
      case ACCEPTED, EXECUTING -> job.at(Phase.FAILING, reason, now);
      default -> job;
    };
  }

  private static boolean isAccepted(AgentJob job) {
    return job.chain()
        .filter(facts -> facts.state() == JobState.RUNNING && facts.bound())
        .isPresent();
  }

  private AgentJob chain(AgentJob job, ChainFacts facts, Moment now) {
    return switch (facts.state()) {
      case REPORTED, DISPUTED, FINAL -> reported(job, facts, now);
      case REFUNDED, CANCELLED, EXPIRED -> refunded(job, facts, now);
      case RUNNING, CHECKPOINTED, COMMITTED -> running(job, facts, now);
      case ASSIGNED -> assigned(job, facts, now);
      // A lagging RPC node or a short reorg can show an earlier state. Wait for it to catch up,
      // unless the agent has not yet tried to accept the job.
      case NONE, FUNDED ->
          job.phase() == Phase.ASSIGNED
              ? job.at(Phase.CLOSED, "NOT_ASSIGNED: " + facts.state(), now)
              : job;
    };
  }

  private static AgentJob refunded(AgentJob job, ChainFacts facts, Moment now) {
    // A rental's disk may need to be kept for upload even after its stake is unlocked.
    boolean hasDisk = job.ticket().spec().has(ContainerFeature.RENTAL) && !job.containerRemoved();
    Phase next = facts.liableUntilS() > 0 || hasDisk ? Phase.LIABLE : Phase.CLOSED;
    if (job.phase() == Phase.LIABLE) {
      return next == Phase.LIABLE ? job : job.at(next, job.note(), now);
    }
    return job.at(next, facts.state() + (job.note().isEmpty() ? "" : ": " + job.note()), now);
  }

  private AgentJob assigned(AgentJob job, ChainFacts facts, Moment now) {
    boolean open = job.phase() == Phase.ASSIGNED || job.phase() == Phase.ACCEPTING;
    if (!open
        || Admission.confirm(job.ticket(), facts, self, now, policy)
            instanceof Admission.Admitted) {
      return job;
    }
    // Admission rejects a job shortly before its deadline. An Accept that was already sent can
    // still be mined, so keep waiting until the deadline has passed.
    boolean waiting =
        job.phase() == Phase.ACCEPTING && facts.bound() && now.chainTimeS() <= facts.deadlineS();
    return waiting
        ? job
        : job.at(
            Phase.CLOSED,
            String.valueOf(Admission.confirm(job.ticket(), facts, self, now, policy)),
            now);
  }

  private static AgentJob running(AgentJob job, ChainFacts facts, Moment now) {
    // The chain shows a different order or offer for this job. Close the job only if it has no
    // evidence yet: one wrong RPC response must not delete evidence that oracles may request.
    if (!facts.bound() && job.bundleHash().isEmpty()) {
      return job.at(Phase.CLOSED, "OTHER_BINDING", now);
    }
    return switch (job.phase()) {
      case ACCEPTING -> job.at(Phase.ACCEPTED, "", now);
      // A running job is in phase ASSIGNED if it was accepted in advance, or if the agent crashed
      // before recording its Accept. It becomes ACCEPTED once the input is verified.
      default -> job;
    };
  }

  private AgentJob reported(AgentJob job, ChainFacts facts, Moment now) {
    String note = facts.fraud() ? FRAUD : "";
    boolean same = job.phase() == Phase.REPORTED && job.note().equals(note);
    AgentJob next = same ? job : job.at(Phase.REPORTED, note, now);
    long bucketEnd = Math.ceilDiv(facts.deadlineS(), policy.bucketS()) * policy.bucketS();
    boolean delivered =
        !owesResult(next) || now.chainTimeS() > facts.deadlineS() + RESULT_TIMEOUT_S;
    boolean over =
        facts.state() == JobState.FINAL
            && now.chainTimeS() > bucketEnd
            && !facts.claimable()
            && delivered;
    return over ? next.at(Phase.CLOSED, facts.fraud() ? FRAUD : "SETTLED", now) : next;
  }

  /** Whether the result is still undelivered, for example after a coordinator outage. */
  private static boolean owesResult(AgentJob job) {
    return job.bundleHash().isPresent() && !job.resultTaken() && !isFraud(job);
  }

  private static boolean isFraud(AgentJob job) {
    return job.note().equals(FRAUD);
  }

  private static AgentJob committee(AgentJob job, Committee committee) {
    boolean right = job.chain().filter(facts -> facts.epoch() == committee.epoch()).isPresent();
    return right ? job.with(committee) : job;
  }

  /** Moves a job that cannot finish in time to FAILING, early enough to avoid a penalty. */
  private AgentJob failIfLate(AgentJob job, Moment now) {
    boolean working =
        job.phase() == Phase.ASSIGNED
            || job.phase() == Phase.ACCEPTED
            || (job.phase() == Phase.EXECUTING && !isMetered(job));
    if (!working || !isLate(job, now)) {
      return job;
    }
    return job.at(Phase.FAILING, "OUT_OF_TIME", now);
  }

  private boolean isLate(AgentJob job, Moment now) {
    return isLate(job, now, isMetered(job) ? METERED_MARGIN_S : policy.runMarginS(now));
  }

  /**
   * Returns whether the container must be stopped because its deadline is near. A container that is
   * paid on delivery stops early enough to commit its result. Its consumer could otherwise read the
   * log and let the job expire unpaid.
   */
  private boolean mustEnd(AgentJob job, Moment now) {
    return job.ticket().spec().has(ContainerFeature.PAID_ON_DELIVERY)
        ? isLate(job, now, 2 * policy.runMarginS(now))
        : isMetered(job) && isLate(job, now);
  }

  private static boolean isLate(AgentJob job, Moment now, long marginS) {
    return job.chain()
        .filter(facts -> facts.state() == JobState.RUNNING)
        .filter(facts -> now.chainTimeS() > facts.deadlineS() - marginS)
        .isPresent();
  }

  private static boolean isMetered(AgentJob job) {
    return JobIds.isMetered(job.jobId());
  }

  /** Returns all effects that this state needs, most urgent first. */
  private List<Effect> dueEffects(AgentJob job, Moment now) {
    List<Effect> dueEffects = new ArrayList<>(phaseWants(job, now));
    if (job.ticket().spec().has(ContainerFeature.VOUCHERS) && job.chain().isPresent()) {
      dueEffects.addAll(voucherWants(job));
    }
    if (mayBeStopped(job, now)) {
      dueEffects.add(new Effect.CheckStop());
    }
    if (isAbandoned(job, now)) {
      dueEffects.add(new Effect.Expire());
    }
    return dueEffects;
  }

  /**
   * Returns whether to ask the coordinator if the consumer has stopped this metered job. For a job
   * without vouchers, the agent has no other way to learn that.
   */
  private boolean mayBeStopped(AgentJob job, Moment now) {
    return isMetered(job)
        && job.ticket().spec().needsAcceptance()
        && !job.ticket().spec().has(ContainerFeature.VOUCHERS)
        && (job.phase() == Phase.EXECUTING || job.phase() == Phase.COMMITTED)
        && !isLate(job, now);
  }

  /**
   * Returns the effects that collect and redeem payment vouchers. The last voucher must be redeemed
   * before the verdict. After the verdict, the job pays nothing more unless the consumer accepted
   * the result.
   */
  private static List<Effect> voucherWants(AgentJob job) {
    return switch (job.phase()) {
      case EXECUTING ->
          List.of(new Effect.CollectVoucher(), new Effect.RedeemVoucher(REDEEM_EVERY_S));
      case COMMITTED, FAILING -> List.of(new Effect.RedeemVoucher(0));
      default -> List.of();
    };
  }

  private static boolean isAbandoned(AgentJob job, Moment now) {
    return job.phase() != Phase.CLOSED
        && job.chain()
            .filter(
                facts -> facts.state() == JobState.RUNNING || facts.state() == JobState.COMMITTED)
            .filter(facts -> now.chainTimeS() > facts.deadlineS() + EXPIRE_AFTER_S)
            .isPresent();
  }

  private List<Effect> phaseWants(AgentJob job, Moment now) {
    return switch (job.phase()) {
      case ASSIGNED -> List.of(new Effect.FetchInput());
      case ACCEPTING -> acceptable(job, now) ? List.of(new Effect.SubmitAccept()) : List.of();
      case ACCEPTED -> exchange.nonceWants(job, now);
      case EXECUTING ->
          mustEnd(job, now)
              ? List.of(new Effect.Execute(), new Effect.EndRun())
              : List.of(new Effect.Execute());
      case COMMITTED -> committedWants(job, now);
      case FAILING -> List.of(new Effect.SubmitFail(job.note()));
      case REPORTED -> reportedWants(job, now);
      case LIABLE -> liableWants(job, now);
      case CLOSED -> List.of(new Effect.Forget());
    };
  }

  /** Returns whether the job can be accepted now. This is false until the chain has been read. */
  private boolean acceptable(AgentJob job, Moment now) {
    return job.chain()
        .filter(facts ->
            Admission.confirm(job.ticket(), facts, self, now, policy) instanceof Admission.Admitted)
        .isPresent();
  }

  private List<Effect> reportedWants(AgentJob job, Moment now) {
    List<Effect> dueEffects = new ArrayList<>();
    if (isFraud(job)) {
      // Keep sending samples after a FRAUD verdict: oracles store them for a possible appeal.
      dueEffects.addAll(exchange.sampleWants(job, now));
    } else if (job.chain().filter(facts -> facts.state() == JobState.REPORTED).isPresent()) {
      dueEffects.addAll(exchange.lateSampleWants(job, now));
    }
    if (job.chain().filter(facts -> facts.state() == JobState.DISPUTED).isPresent()) {
      dueEffects.add(new Effect.AnswerDemands());
    }
    if (owesResult(job)) {
      dueEffects.add(new Effect.DeliverResult());
    }
    if (job.chain().filter(ChainFacts::claimable).isPresent()) {
      dueEffects.add(new Effect.ClaimPay());
    }
    return dueEffects;
  }

  private List<Effect> liableWants(AgentJob job, Moment now) {
    List<Effect> dueEffects = new ArrayList<>();
    long untilS = job.chain().map(ChainFacts::liableUntilS).orElse(0L);
    if (untilS > 0 && now.chainTimeS() > untilS) {
      dueEffects.add(new Effect.ReleaseLock());
    } else {
      dueEffects.addAll(exchange.sampleWants(job, now));
    }
    if (job.ticket().spec().container().isPresent()
        && !job.containerRemoved()
        && !(job.ticket().spec().isReplayed() && job.bundleHash().isPresent())) {
      dueEffects.add(new Effect.RemoveContainer());
    }
    return dueEffects;
  }

  private List<Effect> committedWants(AgentJob job, Moment now) {
    List<Effect> dueEffects = new ArrayList<>();
    boolean inTime = job.chain().filter(facts -> now.chainTimeS() <= facts.deadlineS()).isPresent();
    if (!isMetered(job) && isLate(job, now) && inTime) {
      dueEffects.add(new Effect.PostCommit());
    }
    if (!job.resultTaken() && !job.ticket().spec().isDeliveredOncePaid()) {
      dueEffects.add(new Effect.DeliverResult());
    }
    // A job that is paid on delivery uploads its result before its evidence, as long as time
    // allows. A large result then reaches the coordinator before the verdict.
    boolean delivering =
        job.ticket().spec().has(ContainerFeature.PAID_ON_DELIVERY)
            && !job.resultTaken()
            && job.chain().filter(facts -> facts.state() == JobState.RUNNING).isPresent()
            && !mustEnd(job, now);
    if (!delivering) {
      dueEffects.addAll(exchange.evidenceWants(job, now));
    }
    return dueEffects;
  }
}
