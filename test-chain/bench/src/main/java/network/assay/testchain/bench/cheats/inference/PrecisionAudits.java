package network.assay.testchain.bench.cheats.inference;

import java.math.BigInteger;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import network.assay.contracts.client.assay.InferenceParams;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.inference.AuditFailure;
import network.assay.contracts.protocol.inference.AuditResult;
import network.assay.contracts.protocol.inference.AuditSampling;
import network.assay.contracts.protocol.inference.ConversationTurn;
import network.assay.contracts.protocol.inference.InferenceRequest;
import network.assay.contracts.protocol.inference.InferenceResponse;
import network.assay.contracts.protocol.inference.InferenceSession;
import network.assay.contracts.protocol.inference.internal.PenaltyDraw;
import network.assay.contracts.protocol.payment.PaymentMethods;
import network.assay.contracts.wire.WindowEntry;
import network.assay.oracle.node.inference.audit.GasRations;
import network.assay.oracle.node.inference.market.Claim;
import network.assay.oracle.node.inference.rerun.Failures;
import network.assay.oracle.node.store.OpeningStore.Verdict;
import network.assay.testchain.bench.cheats.chain.Keys;

/**
 * Simulates what audits cost a provider that answers with lower precision than it offered. It uses
 * the real AuditSampling, PenaltyDraw and Failures, but simulates the votes and the contract.
 */
final class PrecisionAudits {
  private static final Verdict FAILED = new Verdict(AuditResult.FAILED, false, 1);
  private static final InferenceSession SESSION =
      new InferenceSession(
          Address.ZERO,
          Address.ZERO,
          Address.ZERO,
          Bytes32.ZERO,
          1,
          1,
          BigInteger.ONE,
          PaymentMethods.PRIOR_BALANCE,
          0,
          0);

  /** The behaviour of the committee's oracles. */
  enum Oracles {
    HONEST,
    /**
     * The f faulty oracles audit nothing and report the cheapest kind of failure first. They also
     * use up the honest oracles' daily limit of small failures sent to the chain.
     */
    COLLUDING,
    /** More than f oracles run release 0.5.0, which refunds without a penalty. */
    REFUNDING,
    /** More than f oracles fail to detect the lower precision or collude, so no audit fails. */
    BLIND
  }

  /**
   * Consecutive answers of one conversation, which are sampled together.
   *
   * @param price the price of each answer, in token base units
   */
  record Run(long price, int turns, boolean requestsAudits) {
    long total() {
      return price * turns;
    }
  }

  /** What one run of answers costs the provider, in token base units. */
  record Cost(long refunds, long penalties, boolean sampled) {
    long total() {
      return refunds + penalties;
    }
  }

  private final InferenceParams params;
  private final Oracles oracles;
  private final SplittableRandom random;
  private final AuditSampling sampling;
  private final List<Bytes32> honestSeeds;
  private final Map<Boolean, InferenceRequest> requests = new HashMap<>();
  private int ration;

  PrecisionAudits(
      Committee committee, InferenceParams params, Oracles oracles, SplittableRandom random) {
    List<Bytes32> seeds =
        Stream.generate(() -> Keys.seed(random)).limit(committee.quorum()).toList();
    boolean collude = oracles == Oracles.COLLUDING;
    this.params = params;
    this.oracles = oracles;
    this.random = random;
    this.sampling =
        new AuditSampling(
            seeds.stream().map(AuditSampling::seedHash).toList(),
            params.bond().shiftRight(1),
            false,
            Keys.seed(random));
    this.honestSeeds = seeds.subList(collude ? committee.f() : 0, seeds.size());
    startDay();
  }

  void startDay() {
    ration = oracles == Oracles.COLLUDING ? 0 : GasRations.FAILURES_MAX * honestSeeds.size();
  }

  Cost audit(Run run) {
    double rate = sampling.ratePpm(BigInteger.valueOf(run.price())) / 1e6;
    boolean sampled = random.nextDouble() >= Math.pow(1 - rate, honestSeeds.size());
    if (oracles == Oracles.BLIND || (!sampled && !run.requestsAudits())) {
      return new Cost(0, 0, false);
    }
    long refunds = 0;
    long penalties = 0;
    for (int turn = 0; turn < run.turns(); turn++) {
      Claim claim = answer(run, sampled);
      Failures failures = new Failures(params, Bytes32.ZERO, claim);
      AuditFailure failure = agreed(failures);
      if (!failures.isSmall(failure, sampling, true) || ration-- > 0) {
        refunds += run.price();
        penalties += penalty(failure, claim).longValueExact();
      }
    }
    return new Cost(refunds, penalties, sampled);
  }

  /**
   * Creates an answer that the oracles sample for an audit only if {@code sampled} is true.
   * Requests are cached, because searching for a suitable one for every answer would take minutes.
   */
  private Claim answer(Run run, boolean sampled) {
    while (true) {
      Claim claim = respond(requests.computeIfAbsent(sampled, _ -> request(run)), run);
      if (sampled
          == honestSeeds.stream()
              .anyMatch(seed -> sampling.samples(seed, claim.request(), claim.response()))) {
        return claim;
      }
      requests.remove(sampled);
    }
  }

  /** Returns the failure that the oracles report on chain for this answer. */
  private AuditFailure agreed(Failures failures) {
    Claim claim = failures.claim();
    if (oracles == Oracles.REFUNDING || !PenaltyDraw.isDrawn(claim.id(), sampling.blockHash())) {
      return failures.refundOnly();
    }
    AuditFailure dearest =
        honestSeeds.stream()
            .filter(seed -> sampling.audits(seed, claim.request(), claim.response()))
            .flatMap(seed -> failures.ofVerdict(sampling, seed, FAILED).stream())
            .max(Comparator.comparing(failure -> penalty(failure, claim)))
            .orElseThrow();
    boolean forestalled =
        oracles == Oracles.COLLUDING
            && claim.request().auditRequested()
            && dearest.kind() == AuditFailure.SAMPLED;
    return forestalled
        ? new AuditFailure(Bytes32.ZERO, claim.id(), AuditFailure.REQUESTED, 0)
        : dearest;
  }

  private BigInteger penalty(AuditFailure failure, Claim claim) {
    return switch (failure.kind()) {
      case AuditFailure.UNJUDGED -> BigInteger.ZERO;
      case AuditFailure.ROUNDED_UP -> params.feesOrDefaults().penaltyMin();
      default ->
          sampling.penalty(claim.response().amount(), failure.kind() == AuditFailure.SAMPLED);
    };
  }

  private InferenceRequest request(Run run) {
    var turn =
        new ConversationTurn(0, Bytes32.ZERO, random.nextLong(Long.MAX_VALUE), BigInteger.ZERO);
    int flags = run.requestsAudits() ? InferenceRequest.AUDIT : 0;
    return new InferenceRequest(
        Bytes32.ZERO, Bytes32.ZERO, params.bond(), flags, 0, Optional.of(turn));
  }

  private Claim respond(InferenceRequest request, Run run) {
    BigInteger price = BigInteger.valueOf(run.price());
    BigInteger fee = run.requestsAudits() ? params.auditFee(price) : BigInteger.ZERO;
    var response =
        new InferenceResponse(
            Keys.seed(random), Bytes32.ZERO, Bytes32.ZERO, Bytes32.ZERO, 1, 1, price, fee);
    return new Claim(WindowEntry.getDefaultInstance(), SESSION, request, response);
  }
}
