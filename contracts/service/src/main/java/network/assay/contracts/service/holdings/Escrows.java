package network.assay.contracts.service.holdings;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongFunction;
import network.assay.contracts.bindings.abi.AnswerRouterAbi.Asked;
import network.assay.contracts.bindings.abi.InferenceMarketAbi.SessionOpened;
import network.assay.contracts.bindings.abi.InsurancePoolAbi.CoverBought;
import network.assay.contracts.bindings.abi.JobMarketAbi.JobFunded;
import network.assay.contracts.bindings.abi.JobMarketAbi.JobOpened;
import network.assay.contracts.bindings.abi.RateMarketAbi.RateJobOpened;
import network.assay.contracts.client.answers.AnswerCalls;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.AssayEvent;
import network.assay.contracts.client.assay.AssayEvents;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.assay.DisputeCalls.Shown;
import network.assay.contracts.client.assay.InferenceCalls;
import network.assay.contracts.client.assay.InferenceParams;
import network.assay.contracts.client.assay.InferenceState;
import network.assay.contracts.client.assay.InsuranceCalls;
import network.assay.contracts.client.assay.JobCardFold;
import network.assay.contracts.client.assay.JobFacts;
import network.assay.contracts.client.assay.MarketCalls;
import network.assay.contracts.client.assay.RateCalls;
import network.assay.contracts.client.assay.RateFacts;
import network.assay.contracts.client.rpc.ChainLog;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.JobCard;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.JobState;
import network.assay.contracts.protocol.answers.ModelAnswer;
import network.assay.contracts.service.holdings.Holding.Kind;

/** What the markets hold for a consumer's purchases. */
public record Escrows(AccountHistory history, Address account, long nowS) {
  private static final Set<JobState> HOLDING = EnumSet.range(JobState.FUNDED, JobState.COMMITTED);
  private static final Set<JobState> NEVER_RAN =
      Set.of(JobState.NONE, JobState.EXPIRED, JobState.CANCELLED);

  /** Those of proxies, of the chat page and of x402 payments and deposits. */
  List<Holding> sessions(InferenceCalls market) {
    Address contract = market.domain().verifyingContract();
    if (history.events(contract, SessionOpened.TYPE).findAny().isEmpty()) {
      return List.of();
    }
    InferenceParams params = market.params();
    return history.open(contract, SessionOpened.TYPE, each -> session(market, params, each.id()));
  }

  private Optional<Holding> session(
      InferenceCalls market, InferenceParams params, Bytes32 session) {
    InferenceState.Session state = market.session(session);
    if (state.balance().signum() == 0) {
      return Optional.empty();
    }
    String advice =
        nowS < state.endsAt() && !isSettled(market, params, session)
            ? "To close it now: assay wallet recover"
            : "It has ended. The provider can still collect for what it served.";
    return Optional.of(
        Holding.of(Kind.SESSION, session.hex(), state.balance(), advice)
            .releasedAt(state.endsAt() + params.noticeS() + 1, id -> market.close(id, session)));
  }

  public static boolean isRunning(InferenceCalls market, Bytes32 session, long nowS) {
    return !isSettled(market, market.params(), session) && nowS < market.session(session).endsAt();
  }

  private static boolean isSettled(InferenceCalls market, InferenceParams params, Bytes32 session) {
    return params.clears() && market.clearing().isSettled(session);
  }

  List<Holding> jobs(AssayContracts contracts) {
    Deployment at = contracts.deployment();
    List<Holding> jobs = new ArrayList<>();
    jobs.addAll(
        history.open(
            at.market(), JobOpened.TYPE, job -> fixed(contracts, job.jobId(), job.orderHash())));
    jobs.addAll(
        history.open(
            at.market(), JobFunded.TYPE, job -> fixed(contracts, job.jobId(), job.orderHash())));
    at.find("RateMarket")
        .map(market -> history.open(market, RateJobOpened.TYPE, job -> metered(contracts, job)))
        .ifPresent(jobs::addAll);
    return jobs;
  }

  private Optional<Holding> fixed(AssayContracts contracts, long jobId, Bytes32 order) {
    MarketCalls market = contracts.market();
    JobFacts job = market.job(jobId);
    if (job.state() == JobState.DISPUTED) {
      return disputed(jobId, shown(contracts, jobId, market::shown), BigInteger.ZERO);
    }
    if (!HOLDING.contains(job.state())) {
      return Optional.empty();
    }
    // Only the assignment of a funded job changes its card.
    JobCard card =
        fold(contracts, history.about(jobId))
            .card()
            .filter(
                first -> job.state() == JobState.FUNDED || !first.provider().equals(Address.ZERO))
            .orElseGet(() -> shown(contracts, jobId, market::shown).card().orElseThrow());
    String advice =
        job.state() == JobState.FUNDED || job.state() == JobState.ASSIGNED
            ? "To cancel it: assay job stop "
            : "It is refunded only if it fails: assay job wait ";
    return Optional.of(
        Holding.of(Kind.JOB, JobIds.text(jobId), card.amount(), advice + order.hex())
            .releasedAt(job.deadline() + 1, id -> market.expire(id, jobId, card)));
  }

  private Optional<Holding> metered(AssayContracts contracts, RateJobOpened opened) {
    RateCalls market = contracts.metered();
    long jobId = opened.jobId();
    RateFacts job = market.job(jobId);
    BigInteger unpaid = job.funded().subtract(job.paid());
    if (job.state() == JobState.DISPUTED) {
      return disputed(jobId, shown(contracts, jobId, market::shown), unpaid);
    }
    if (!HOLDING.contains(job.state())) {
      return Optional.empty();
    }
    String stop =
        job.session()
            ? "A voucher session. To close it sooner, with gas: assay job stop %s --rpc URL"
                .formatted(JobIds.text(jobId))
            : "Unless you have stopped it, it is billed until: assay job stop "
                + opened.orderHash().hex()
                + " (if its container has ended, assay job wait may close it sooner)";
    String advice = "At most this returns. " + (job.stopping() ? "It is stopping." : stop);
    JobCard card = fold(contracts, history.about(jobId)).card().orElseThrow();
    return Optional.of(
        Holding.of(Kind.METERED_JOB, JobIds.text(jobId), unpaid, advice)
            .releasedAt(job.closesAt() + 1, id -> market.close(id, jobId, card)));
  }

  private JobCardFold shown(
      AssayContracts contracts, long jobId, LongFunction<JobCardFold> search) {
    JobCardFold indexed = fold(contracts, history.index().ofJob(jobId));
    return indexed.card().isPresent() ? indexed : search.apply(jobId);
  }

  private static JobCardFold fold(AssayContracts contracts, List<ChainLog> logs) {
    AssayEvents events = new AssayEvents(contracts.deployment());
    JobCardFold fold = new JobCardFold();
    for (ChainLog log : logs) {
      if (events.decode(log).orElse(null) instanceof AssayEvent.OfJob event) {
        fold.take(event);
      }
    }
    return fold;
  }

  /** A dispute takes the price of the last verdict out of both parties' pending money. */
  private static Optional<Holding> disputed(long jobId, JobCardFold job, BigInteger unpaid) {
    String advice = "The ruling decides how much returns.";
    return Shown.of(jobId, job)
        .map(shown -> job.refundedFirst() ? unpaid : unpaid.add(shown.price()))
        .map(amount -> Holding.of(Kind.DISPUTED_JOB, JobIds.text(jobId), amount, advice));
  }

  List<Holding> questions(AnswerCalls router) {
    return history.open(router.address(), Asked.TYPE, asked -> question(router, asked));
  }

  private static Optional<Holding> question(AnswerCalls router, Asked asked) {
    if (router.statusOf(asked.id()) != ModelAnswer.Status.OPEN) {
      return Optional.empty();
    }
    return Optional.of(
        Holding.of(
                Kind.QUESTION, asked.id().hex(), asked.fee(), "It is refunded only if unanswered.")
            .releasedAt(asked.deadline() + 1, id -> router.refund(id, asked.id())));
  }

  List<Holding> covers(AssayContracts contracts) {
    return contracts.deployment().find(InsuranceCalls.CONTRACT).stream()
        .flatMap(pool -> history.events(pool, CoverBought.TYPE))
        .flatMap(bought -> cover(contracts, bought.jobId()).stream())
        .toList();
  }

  private Optional<Holding> cover(AssayContracts contracts, long jobId) {
    InsuranceCalls pool = contracts.insurance();
    InsuranceCalls.Cover cover = pool.cover(jobId, account);
    if (cover.state() == InsuranceCalls.State.FAULTED) {
      return Optional.of(
          Holding.of(Kind.INSURANCE, JobIds.text(jobId), cover.payout(), "")
              .releasedAt(pool.payoutFinalS(jobId, nowS), id -> pool.pay(id, jobId, account)));
    }
    if (cover.state() != InsuranceCalls.State.ACTIVE
        || !NEVER_RAN.contains(state(contracts, jobId))) {
      return Optional.empty();
    }
    return Optional.of(
        Holding.of(Kind.INSURANCE, JobIds.text(jobId), cover.premium(), "")
            .releasedAt(nowS, id -> pool.takeBack(id, jobId)));
  }

  private static JobState state(AssayContracts contracts, long jobId) {
    return JobIds.isMetered(jobId)
        ? contracts.metered().job(jobId).state()
        : contracts.market().job(jobId).state();
  }
}
