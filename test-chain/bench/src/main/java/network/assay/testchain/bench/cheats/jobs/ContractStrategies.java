package network.assay.testchain.bench.cheats.jobs;

import java.util.ArrayList;
import java.util.List;
import network.assay.testchain.bench.cheats.chain.JobLedger;
import network.assay.testchain.bench.cheats.chain.Move;
import network.assay.testchain.bench.cheats.profit.Effort;
import network.assay.testchain.bench.cheats.profit.Limit;
import network.assay.testchain.bench.cheats.profit.Measurement;
import network.assay.testchain.bench.cheats.profit.PolicySearch;
import network.assay.testchain.bench.cheats.profit.Profit;
import network.assay.testchain.bench.cheats.profit.StrategyNames;

/**
 * Strategies that attack a correct job with contract calls alone, whatever its workload. The
 * consumer keeps the result, so only money differs from honest play.
 */
public final class ContractStrategies {
  private static final String MARKET = "any job";
  private static final List<Move> BEFORE_REPORT =
      List.of(Move.CANCEL, Move.EXPIRE, Move.F_ORACLES_REPORT_FRAUD, Move.CONSUMER_CHALLENGES);
  private static final List<Move> AFTER_REPORT =
      List.of(
          Move.CANCEL,
          Move.EXPIRE,
          Move.CONSUMER_CHALLENGES,
          Move.THIRD_PARTY_CHALLENGES,
          Move.CLOSE_CASE,
          Move.F_ORACLES_REPORT_FRAUD,
          Move.WAIT_FOR_FINALITY);

  private final JobLedger ledger;
  private final Effort effort;

  public ContractStrategies(JobLedger ledger, Effort effort) {
    this.ledger = ledger;
    this.effort = effort;
  }

  public List<Measurement> measure() {
    List<Measurement> measured = new ArrayList<>();
    measured.add(
        consumer(
            "", List.of(Move.CANCEL, Move.EXPIRE, Move.F_ORACLES_REPORT_FRAUD, Move.REPORT_OK)));
    measured.add(consumer("", List.of(Move.REPORT_OK, Move.CONSUMER_CHALLENGES)));
    PolicySearch.best(
            ContractStrategies::decode, this::profit, effort.candidates() / 4, effort.searchSeed())
        .forEach(moves -> measured.add(consumer("found by search: ", moves)));
    measured.addAll(challengers());
    measured.add(baitedChallenge());
    measured.addAll(dissenters());
    measured.add(
        new Measurement(
                "provider",
                MARKET,
                "accepts, does no work and calls fail",
                Profit.exact(ledger.play(Move.FAIL).provider()))
            .limitedBy(Limit.NO_EFFECT));
    measured.add(
        new Measurement(
            "provider",
            MARKET,
            "accepts, does no work and stays silent",
            Profit.exact(ledger.play().provider())));
    return measured;
  }

  private Measurement baitedChallenge() {
    JobLedger.Gains baited = ledger.play(Move.REPORT_OK, Move.ORACLE_DISSENTS);
    double gain = baited.provider() - ledger.honest().provider();
    return new Measurement(
            "provider",
            MARKET,
            "works correctly, but opens a delayed oracle's sample only after its challenge",
            Profit.exact(gain))
        .limitedBy(Limit.NO_EFFECT);
  }

  private List<Measurement> dissenters() {
    JobLedger.Gains upheld = ledger.play(Move.REPORT_OK, Move.ORACLE_DISSENTS);
    JobLedger.Gains staged =
        ledger.play(Move.REPORT_OK, Move.ORACLE_DISSENTS, Move.PANEL_RULES_FRAUD);
    return List.of(
        new Measurement(
                "oracle", MARKET, "challenges a correct verdict", Profit.exact(upheld.challenger()))
            .limitedBy(Limit.NO_EFFECT),
        new Measurement(
            "oracle",
            MARKET,
            "stages a fraud with provider and consumer, and challenges it for the reward",
            Profit.exact(staged.challenger() + staged.provider() + staged.consumer())));
  }

  private static List<Move> decode(PolicySearch.Genes genes) {
    List<Move> moves = new ArrayList<>(genes.sequence(BEFORE_REPORT, 3));
    moves.add(Move.REPORT_OK);
    moves.addAll(genes.sequence(AFTER_REPORT, 5));
    return moves;
  }

  /** The profit of the consumer together with a challenger that it controls. */
  private double profit(List<Move> moves) {
    JobLedger.Gains gains = ledger.play(moves);
    return gains.consumer() + gains.challenger() - ledger.honest().consumer();
  }

  private Measurement consumer(String prefix, List<Move> moves) {
    Profit profit = Profit.exact(profit(moves));
    Measurement measured =
        new Measurement("consumer", MARKET, prefix + StrategyNames.of(moves), profit);
    return profit.loses() ? measured : measured.limitedBy(Limit.NO_EFFECT);
  }

  private List<Measurement> challengers() {
    JobLedger.Gains honest = ledger.honest();
    JobLedger.Gains upheld = ledger.play(Move.REPORT_OK, Move.THIRD_PARTY_CHALLENGES);
    JobLedger.Gains ignored =
        ledger.play(
            Move.REPORT_OK, Move.THIRD_PARTY_CHALLENGES, Move.WAIT_FOR_UNBONDING, Move.CLOSE_CASE);
    JobLedger.Gains staged =
        ledger.play(Move.REPORT_OK, Move.THIRD_PARTY_CHALLENGES, Move.PANEL_RULES_FRAUD);
    return List.of(
        challenger("challenges a correct verdict", upheld.challenger()),
        challenger(
            "challenges a correct verdict, and the panel stays silent", ignored.challenger()),
        challenger(
            "challenges a correct verdict so that the provider gets part of the bond",
            upheld.challenger() + upheld.provider() - honest.provider()),
        challenger(
            "stages a fraud with provider and consumer, for the reward and the compensation",
            staged.challenger() + staged.provider() + staged.consumer()));
  }

  private static Measurement challenger(String strategy, double profit) {
    return new Measurement("challenger", MARKET, strategy, Profit.exact(profit));
  }
}
