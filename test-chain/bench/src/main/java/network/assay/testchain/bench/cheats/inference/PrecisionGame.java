package network.assay.testchain.bench.cheats.inference;

import java.math.BigInteger;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.ToDoubleFunction;
import java.util.stream.DoubleStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import network.assay.contracts.client.assay.InferenceParams;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.inference.AuditSampling;
import network.assay.contracts.protocol.inference.internal.WarningRules;
import network.assay.oracle.node.inference.warnings.RefundRation;
import network.assay.oracle.node.inference.warnings.Strikes;
import network.assay.testchain.bench.cheats.chain.Keys;
import network.assay.testchain.bench.cheats.profit.Limit;
import network.assay.testchain.bench.cheats.profit.Measurement;
import network.assay.testchain.bench.cheats.profit.Profit;

/**
 * Sells {@code reduced} as {@code full}. The real AuditSampling gives the rates and penalties, and
 * the oracles' real Strikes decide each sampled answer. Profits are per bond.
 */
final class PrecisionGame {
  private static final String MARKET = "inference, checkpoints";
  private static final int TRIALS = 2_000;
  private static final int ADDRESSES = 10;
  private static final int LONG_RUN = 10_000;

  /** Weights of 6 bits in place of 16, if the cost is proportional to their size. */
  private static final double SAVED = 10.0 / 16;

  private final Committee committee;
  private final InferenceParams params;
  private final AuditSampling sampling;

  /** The price that weighs most for a warning, and a tenth of it. */
  private final BigInteger dear;

  private final BigInteger cheap;

  PrecisionGame(Committee committee, InferenceParams params) {
    this.committee = committee;
    this.params = params;
    this.sampling =
        new AuditSampling(
            Collections.nCopies(committee.quorum(), Bytes32.ZERO),
            params.bond().shiftRight(1),
            false);
    this.dear = new WarningRules(params.bond()).threshold();
    this.cheap = dear.divide(BigInteger.TEN);
  }

  List<Measurement> measure(long seed) {
    return List.of(
        gain("stops at the warning", seed, random -> new Sales(cheap, 1, random).untilWarned()),
        gain(
            "stops just before the warning, on each of 10 fresh addresses",
            seed,
            this::freshAddresses),
        gain(
            "commits late on many devices",
            seed,
            random -> new Sales(cheap, 1, random).untilPenalty()),
        gain(
            "commits late on many devices, with dear answers",
            seed,
            random -> new Sales(dear, 1, random).untilPenalty()),
        gain(
            "the same, in another order at each honest oracle, and per such oracle",
            seed,
            random ->
                new Sales(dear, committee.quorum(), random).untilPenalty() / committee.quorum()),
        gain(
            "commits late, and has its sampled answers refunded as requested audits for two days",
            seed,
            random -> new Sales(belowPenaltyMin(), 1, random).forestalling()),
        play("sells on after the warning", seed, random -> new Sales(cheap, 1, random).sellingOn()),
        replay(seed));
  }

  /** The highest price whose refund the oracles may leave unsent. */
  private BigInteger belowPenaltyMin() {
    return params.feesOrDefaults().penaltyMin().subtract(BigInteger.ONE);
  }

  private double freshAddresses(SplittableRandom random) {
    return DoubleStream.generate(() -> new Sales(cheap, 1, random).untilAlmostWarned())
        .limit(ADDRESSES)
        .average()
        .orElseThrow();
  }

  private Measurement gain(String strategy, long seed, ToDoubleFunction<SplittableRandom> trial) {
    return play(strategy, seed, trial).limitedBy(Limit.LESS_PRECISE);
  }

  private Measurement play(String strategy, long seed, ToDoubleFunction<SplittableRandom> trial) {
    SplittableRandom random = new SplittableRandom(seed);
    double[] profits =
        DoubleStream.generate(() -> trial.applyAsDouble(random)).limit(TRIALS).toArray();
    return new Measurement(
        "provider",
        MARKET,
        "per bond, sells reduced as full with f silent oracles; " + strategy,
        Profit.estimate(profits, 0, 0));
  }

  /** Every replay is sampled and less precise. A warning counts as the loss of the bond. */
  private Measurement replay(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    Strikes oracle = new Strikes(params, List.of());
    long penalties =
        LongStream.range(0, LONG_RUN)
            .mapToObj(atS ->
                oracle.judge(
                    new Strikes.Failed(Keys.seed(random), 1, dear, atS, true), atS, _ -> {}))
            .filter(found -> found != Strikes.Consequence.REFUND)
            .count();
    double loss =
        inBonds(penalties * sampling.penalty(dear, true).doubleValue())
            + (oracle.isWarningDue() ? 1 : 0);
    return new Measurement(
            "consumer",
            MARKET,
            "replays an unlucky prompt; what that costs the provider beyond the refunds",
            Profit.exact(loss))
        .limitedBy(Limit.NO_EFFECT);
  }

  private double inBonds(double amount) {
    return amount / params.bond().doubleValue();
  }

  /**
   * One provider's sales. Oracles count all its devices together. It may stop exactly before the
   * sample that it wants to avoid, which no real cheat can.
   */
  private final class Sales {
    private final BigInteger price;
    private final SplittableRandom random;
    private final double coverage;

    /**
     * One for each order in which honest oracles see the answers. Any one can prevent a penalty.
     */
    private final List<Strikes> oracles;

    private long issuedAtS;
    private long prompts;
    private long sold;
    private long refunds;
    private long penalties;

    Sales(BigInteger price, int orders, SplittableRandom random) {
      this.price = price;
      this.random = random;
      this.coverage = 1 - Math.pow(1 - sampling.ratePpm(price) / 1e6, committee.f() + 1);
      this.oracles = Stream.generate(() -> new Strikes(params, List.of())).limit(orders).toList();
    }

    double untilWarned() {
      while (!oracles.getFirst().isWarningDue()) {
        sellToNextSample();
      }
      return profit();
    }

    double untilAlmostWarned() {
      var _ = untilWarned();
      sold--;
      refunds--;
      return profit();
    }

    /** Every answer was sold before the warning. */
    double untilPenalty() {
      while (penalties == 0) {
        sellToNextSample();
      }
      sold--;
      refunds--;
      penalties--;
      return profit();
    }

    /** Its own oracle collects the refunds before any honest oracle has shown its sample. */
    double forestalling() {
      RefundRation ration = new RefundRation(new WarningRules(params.bond()));
      for (long nowS : List.of(0L, RefundRation.PERIOD_S)) {
        while (ration.take(Keys.seed(random), price, nowS)) {
          sellToNextRefund();
        }
      }
      return untilPenalty();
    }

    double sellingOn() {
      var _ = untilWarned();
      issuedAtS = WarningRules.GRACE_S + 1;
      while (sold < LONG_RUN) {
        sellToNextSample();
      }
      return profit();
    }

    private void sellToNextRefund() {
      sold += 1 + (long) (Math.log(1 - random.nextDouble()) / Math.log(1 - coverage));
      refunds++;
    }

    private void sellToNextSample() {
      sellToNextRefund();
      Strikes.Failed answer =
          new Strikes.Failed(Keys.seed(random), ++prompts, price, issuedAtS, true);
      if (oracles.stream().noneMatch(oracle -> excuses(oracle, answer))) {
        penalties++;
      }
    }

    private boolean excuses(Strikes oracle, Strikes.Failed answer) {
      Strikes.Consequence found = oracle.judge(answer, 0, _ -> {});
      if (oracle.isWarningDue()) {
        oracle.warn(0);
      }
      return found == Strikes.Consequence.REFUND;
    }

    private double profit() {
      InferenceParams.Fees fees = params.feesOrDefaults();
      double pay =
          price.doubleValue()
              * (1 - (params.feeBps() + fees.oracleBps() + fees.coordinatorBps()) / 10_000.0);
      return inBonds(
          pay * (SAVED * sold - refunds) - penalties * sampling.penalty(price, true).doubleValue());
    }
  }
}
