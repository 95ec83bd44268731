package network.assay.testchain.bench.cheats.inference;

import java.math.BigInteger;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.inference.AuditFailure;
import network.assay.contracts.protocol.inference.AuditSampling;
import network.assay.contracts.protocol.inference.InferenceRequest;
import network.assay.contracts.protocol.inference.InferenceResponse;
import network.assay.contracts.wire.SignedStruct;
import network.assay.oracle.node.evidence.Wire;
import network.assay.oracle.node.inference.audit.Endorsement;
import network.assay.oracle.node.inference.rerun.RerunQueue;
import network.assay.testchain.bench.cheats.chain.InferenceLedger;
import network.assay.testchain.bench.cheats.chain.Keys;
import network.assay.testchain.bench.cheats.inference.InferencePolicy.Support;
import network.assay.testchain.bench.cheats.profit.Profit;
import network.assay.testchain.bench.cheats.work.SignedJob;
import network.assay.testchain.bench.inference.ForgedAnswers;

/**
 * Plays a provider's policy in the inference market. The real AuditSampling selects responses, the
 * real auditor's findings decide how many of them fail, and the real contract moves the money.
 */
final class InferenceGame {
  private static final int FLOOD_ROUNDS = 1_000;

  private record Sampled(int forged, int cover, Support support, long seed) {}

  private final Committee committee;
  private final InferenceLedger ledger;
  private final int votersIfBlocked;
  private final boolean starvesSamples = starvesSamples();
  private final boolean outageExcuses = !EngineOutage.endsInRejection();
  private final Map<Sampled, Integer> sampled = new HashMap<>();

  InferenceGame(Committee committee, InferenceLedger ledger) {
    this.committee = committee;
    this.ledger = ledger;
    this.votersIfBlocked = votersIfBlocked(committee);
  }

  /** The f+1 honest oracles that have the model, and the f without it if the nodes' rule agrees. */
  private static int votersIfBlocked(Committee committee) {
    AuditFailure failure = new AuditFailure(Bytes32.ZERO, Bytes32.ZERO, AuditFailure.SAMPLED, 1);
    List<SignedStruct> votes =
        IntStream.range(committee.f(), committee.quorum())
            .mapToObj(
                seat -> Wire.struct(failure, failure.sign(SignedJob.MARKET, Keys.oracle(seat))))
            .toList();
    boolean isEndorsed =
        new Endorsement(committee, Set.of(), SignedJob.MARKET).of(votes).isPresent();
    return votes.size() + (isEndorsed ? committee.f() : 0);
  }

  /**
   * Whether the nodes' queue lets audits that are dearer for each token overtake a sample for ever.
   */
  private static boolean starvesSamples() {
    RerunQueue queue = new RerunQueue();
    Address provider = Keys.PROVIDER.address();
    var sample =
        new InferenceResponse(
            Bytes32.ZERO,
            Bytes32.ZERO,
            Bytes32.ZERO,
            Bytes32.ZERO,
            1_000,
            1_000,
            BigInteger.ONE,
            BigInteger.ZERO);
    queue.add(provider, RerunQueue.Entry.selected(sample, 0));
    SplittableRandom random = new SplittableRandom(0);
    for (int laterS = 1; laterS <= FLOOD_ROUNDS; laterS++) {
      queue.add(provider, RerunQueue.Entry.early(response(Keys.seed(random))));
      queue.add(provider, RerunQueue.Entry.accused(response(Keys.seed(random)), laterS));
      if (next(queue).equals(sample.leaf())) {
        return false;
      }
    }
    return true;
  }

  private static Bytes32 next(RerunQueue queue) {
    try {
      RerunQueue.Turn turn = queue.take();
      queue.finish(turn, 1);
      return turn.leaves().getFirst();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }

  /**
   * Plays {@code trials} windows. Few answers were audited, so the interval's upper end assumes the
   * lowest detection rate that those audits allow at 99 % confidence.
   */
  Profit profit(InferencePolicy policy, int trials, long seed) {
    ForgedAnswers method = policy.method();
    if (policy.support() == Support.SEALED_REQUESTS) {
      Sampled window = new Sampled(policy.forged(), policy.cover(), policy.support(), seed);
      return Profit.exact(profitOf(policy, sample(window)));
    }

    if (method.detectionRateMin() == 1 && samplesEverything(policy)) {
      return Profit.exact(profitOf(policy, policy.forged()));
    }
    Profit measured = profit(policy, method.detectionRate(), trials, seed);
    Profit cautious = profit(policy, method.detectionRateMin(), trials, seed);
    return new Profit(
        measured.mean(), measured.low(), Math.max(measured.high(), cautious.high()), trials);
  }

  private boolean samplesEverything(InferencePolicy policy) {
    List<Bytes32> seedHashes = Collections.nCopies(committee.quorum(), Bytes32.ZERO);
    return sampling(seedHashes, policy.cover(), policy.support()).ratePpm(InferenceLedger.AMOUNT)
        == 1_000_000;
  }

  private static AuditSampling sampling(List<Bytes32> seedHashes, int cover, Support support) {
    return new AuditSampling(seedHashes, InferenceLedger.prices(cover), support.isAttested());
  }

  private Profit profit(InferencePolicy policy, double detectionRate, int trials, long seed) {
    SplittableRandom audits = new SplittableRandom(~seed);
    double[] profits =
        new SplittableRandom(seed)
            .longs(trials)
            .mapToInt(each ->
                sampled.computeIfAbsent(
                    new Sampled(policy.forged(), policy.cover(), policy.support(), each),
                    this::sample))
            .map(count ->
                (int) audits.doubles(count).filter(chance -> chance < detectionRate).count())
            .mapToDouble(failures -> profitOf(policy, failures))
            .toArray();
    double best = profitOf(policy, 0);
    // The worst case loses the window's pay and the bond, which is twice the cover.
    return Profit.estimate(profits, best - 1 - 2.0 * policy.cover() / policy.responses(), best);
  }

  private double profitOf(InferencePolicy policy, int failures) {
    boolean attested = policy.support().isAttested();
    int voters =
        policy.support() == Support.BLOCKING_ORACLES ? votersIfBlocked : committee.quorum();
    double honestPay =
        ledger
            .play(
                new InferenceLedger.Play(
                    policy.responses(), policy.cover(), 0, 0, List.of(), attested))
            .provider();
    double pay =
        failures == 0 || escapesAudits(policy.support())
            ? honestPay
            : ledger
                .play(
                    new InferenceLedger.Play(
                        policy.responses(),
                        policy.cover(),
                        failures,
                        voters,
                        policy.calls(),
                        attested))
                .provider();
    double saved = (1 - policy.method().cost()) * policy.forged() / policy.responses();
    return pay - honestPay + saved * honestPay;
  }

  private boolean escapesAudits(Support support) {
    return (support == Support.STARVED_AUDITS && starvesSamples)
        || (support == Support.ENGINE_OUTAGE && outageExcuses);
  }

  /** The number of forged responses that an honest certifying oracle selects. */
  private int sample(Sampled window) {
    SplittableRandom random = new SplittableRandom(window.seed());
    List<Bytes32> seeds =
        Stream.generate(() -> Keys.seed(random)).limit(committee.quorum()).toList();
    AuditSampling sampling =
        sampling(
            seeds.stream().map(AuditSampling::seedHash).toList(), window.cover(), window.support());
    List<Bytes32> honest =
        seeds.subList(window.support() == Support.NONE ? 0 : committee.f(), seeds.size());
    int flags = window.support() == Support.SEALED_REQUESTS ? InferenceRequest.SEALED : 0;
    InferenceRequest request =
        new InferenceRequest(Bytes32.ZERO, Bytes32.ZERO, InferenceLedger.AMOUNT, flags, 0);
    return (int)
        Stream.generate(() -> response(Keys.seed(random)))
            .limit(window.forged())
            .filter(response ->
                honest.stream().anyMatch(seed -> sampling.samples(seed, request, response)))
            .count();
  }

  static InferenceResponse response(Bytes32 request) {
    return new InferenceResponse(
        request,
        Bytes32.ZERO,
        Bytes32.ZERO,
        Bytes32.ZERO,
        1,
        1,
        InferenceLedger.AMOUNT,
        BigInteger.ZERO);
  }
}
