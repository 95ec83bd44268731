package network.assay.testchain.bench.cheats.inference;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.DoubleSupplier;
import java.util.stream.DoubleStream;
import java.util.stream.LongStream;
import network.assay.agent.app.inference.precision.FailureShare;
import network.assay.contracts.client.assay.InferenceParams;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.inference.AuditSampling;
import network.assay.contracts.protocol.inference.ConversationTurn;
import network.assay.testchain.bench.cheats.chain.Keys;
import network.assay.testchain.bench.cheats.inference.PrecisionAudits.Cost;
import network.assay.testchain.bench.cheats.inference.PrecisionAudits.Oracles;
import network.assay.testchain.bench.cheats.inference.PrecisionAudits.Run;
import network.assay.testchain.bench.cheats.profit.Limit;
import network.assay.testchain.bench.cheats.profit.Measurement;
import network.assay.testchain.bench.cheats.profit.Profit;

/**
 * Plays less precise answers at {@code full}: those of a cheat, and those that an honest provider
 * gives by bad luck, by a consumer's design or with a degraded engine. The market takes its fees
 * after refunds and penalties, so all figures are shares of the price.
 */
final class PrecisionGame {
  private static final String MARKET = "inference, checkpoints";
  private static final long DOLLAR = 1_000_000;
  private static final long HOUR_S = 3_600;

  /** Weights of 6 bits in place of 16, if the cost is proportional to their size. */
  private static final double SAVED = 10.0 / 16;

  private static final int CHEATED_A_DAY = 2_000;

  /** A coding agent's turn: 100,000 prompt tokens, of which 2,000 are new, and an answer of 500. */
  private static final Run TURN = new Run(4_140, 1, false);

  private static final Run CONVERSATION =
      new Run(TURN.price(), ConversationTurn.RUN_TURNS_MAX, false);

  private final Committee committee;
  private final InferenceParams params;
  private final SplittableRandom random;

  PrecisionGame(Committee committee, InferenceParams params, long seed) {
    this.committee = committee;
    this.params = params;
    this.random = new SplittableRandom(seed);
  }

  List<Measurement> measure() {
    List<Measurement> measured = new ArrayList<>(cheats());
    for (long dollars : List.of(50L, 4_000L)) {
      measured.add(unlucky(dollars, TURN, "answers"));
      measured.add(unlucky(dollars, CONVERSATION, "conversations"));
      measured.add(degrading(dollars, 5));
      measured.add(degrading(dollars, 60));
    }
    measured.add(variants(10, TURN));
    measured.add(variants(50, TURN));
    measured.add(variants(10, new Run(TURN.price(), 1, true)));
    return measured;
  }

  private List<Measurement> cheats() {
    return List.of(
        cheat("all oracles audit", Oracles.HONEST, TURN),
        cheat("f oracles collude, are old or judge by the band", Oracles.COLLUDING, TURN),
        cheat("f collude; answers of $2", Oracles.COLLUDING, new Run(2 * DOLLAR, 1, false)),
        cheat("f collude; answers of $0.00005", Oracles.COLLUDING, new Run(50, 1, false)),
        cheat("f collude; requested audits of $0.0005", Oracles.COLLUDING, new Run(500, 1, true)),
        cheat("f+1 oracles are of release 0.5.0", Oracles.REFUNDING, TURN)
            .limitedBy(Limit.LESS_PRECISE),
        cheat("f+1 oracles judge by the band or collude", Oracles.BLIND, TURN)
            .limitedBy(Limit.LESS_PRECISE));
  }

  private Measurement cheat(String setting, Oracles oracles, Run run) {
    Profit profit =
        estimate(
            run.requestsAudits() ? 10 : 100,
            () -> {
              PrecisionAudits audits = new PrecisionAudits(committee, params, oracles, random);
              long lost =
                  LongStream.generate(() -> audits.audit(run).total()).limit(CHEATED_A_DAY).sum();
              return SAVED - (double) lost / CHEATED_A_DAY / (double) run.total();
            });
    return new Measurement("provider", MARKET, "sells reduced as full; " + setting, profit);
  }

  /** Plays as many weeks as have 40,000 unlucky runs, but at least ten. */
  private Measurement unlucky(long dollars, Run run, String what) {
    double weekly = 7.0 * (double) (dollars * DOLLAR);
    int weeks = (int) Math.max(10, 40_000 / (0.01 * weekly / (double) run.total()));
    Profit profit =
        estimate(
            weeks,
            () -> {
              Seller seller = new Seller(dollars);
              seller.sellFor(7 * 24, run, 0.01);
              return -seller.lost / weekly;
            });
    String name = "is honest, with 1 %% of unlucky %s at $%d a day".formatted(what, dollars);
    return new Measurement("provider", MARKET, name, profit).limitedBy(Limit.UNLUCKY_ANSWERS);
  }

  /** The engine degrades at a random time, and sells until its agent has heard enough failures. */
  private Measurement degrading(long dollars, int auditMinutes) {
    Profit profit =
        estimate(
            25,
            () -> {
              Seller seller = new Seller(dollars);
              seller.sellHour(CONVERSATION, random.nextDouble());
              while (!seller.share.isTooHigh()) {
                seller.sellHour(CONVERSATION, 1);
              }
              seller.sellHour(CONVERSATION, auditMinutes / 60.0);
              return -seller.lost / (double) (dollars * DOLLAR);
            });
    String name =
        "per day's sales of $%d, its engine degrades while audits take %d minutes"
            .formatted(dollars, auditMinutes);
    return new Measurement("provider", MARKET, name, profit);
  }

  /** Every variant is less precise. The provider's loss is net of what the variants pay it. */
  private Measurement variants(int percent, Run run) {
    long dollars = 50;
    double bought = (double) (dollars * DOLLAR) * percent / 100;
    double fees = run.requestsAudits() ? params.auditFactor() : 0;
    DoubleSummaryStatistics losses = new DoubleSummaryStatistics();
    Profit profit =
        estimate(
            run.requestsAudits() ? 10 : 50,
            () -> {
              Seller seller = new Seller(dollars + dollars * percent / 100);
              seller.sellFor(24, run, percent / (100.0 + percent));
              losses.accept((seller.lost - bought) / (double) (dollars * DOLLAR));
              return seller.refunded / bought - 1 - fees;
            });
    String name =
        "buys variants of an unlucky prompt from fresh wallets, for %d %% of the provider's $50 a day%s"
            .formatted(percent, run.requestsAudits() ? ", with audits" : "");
    return new Measurement("consumer", MARKET, name, profit).costingItsVictim(losses.getAverage());
  }

  private static Profit estimate(int trials, DoubleSupplier trial) {
    double[] profits = DoubleStream.generate(trial).limit(trials).toArray();
    return Profit.estimate(profits, profits[0], profits[0]);
  }

  /** An honest provider with hourly windows, whose agent's real FailureShare decides its tier. */
  private final class Seller {
    private final long hourly;
    private FailureShare share = new FailureShare();
    private final PrecisionAudits audits =
        new PrecisionAudits(committee, params, Oracles.HONEST, random);
    private long hour;
    private double lost;
    private double refunded;

    Seller(long dailyDollars) {
      this.hourly = dailyDollars * DOLLAR / 24;
    }

    /** A lowered tier is assumed to cost an hour's sales, until a trial has passed. */
    void sellFor(int hours, Run run, double lessPrecise) {
      while (hour < hours) {
        double before = lost;
        sellHour(run, lessPrecise);
        if (lost > before && share.isTooHigh()) {
          lost += (double) hourly;
          share = new FailureShare();
        }
      }
    }

    /** Only the given share of the sales is less precise, and needs to be played. */
    void sellHour(Run run, double lessPrecise) {
      long closedAtS = ++hour * HOUR_S;
      if (hour % 24 == 0) {
        audits.startDay();
      }
      share.sold(closedAtS, BigInteger.valueOf(hourly));
      double runs = lessPrecise * (double) hourly / (double) run.total();
      for (double at = random.nextExponential(); at < runs; at += random.nextExponential()) {
        Cost cost = audits.audit(run);
        lost += (double) cost.total();
        refunded += (double) cost.refunds();
        if (cost.sampled()) {
          share.failed(
              closedAtS,
              Keys.seed(random),
              BigInteger.valueOf(run.total()),
              AuditSampling.BASE_RATE_PPM);
        }
      }
    }
  }
}
