package network.assay.testchain.bench.cheats.jobs;

import static network.assay.testchain.bench.cheats.chain.MeteredMove.CLOSE;
import static network.assay.testchain.bench.cheats.chain.MeteredMove.CLOSE_CASE;
import static network.assay.testchain.bench.cheats.chain.MeteredMove.CONSUMER_CHALLENGES;
import static network.assay.testchain.bench.cheats.chain.MeteredMove.CONSUMER_STOPS;
import static network.assay.testchain.bench.cheats.chain.MeteredMove.FORGE_VOUCHER;
import static network.assay.testchain.bench.cheats.chain.MeteredMove.PANEL_RULES_FRAUD;
import static network.assay.testchain.bench.cheats.chain.MeteredMove.PROVIDER_STOPS;
import static network.assay.testchain.bench.cheats.chain.MeteredMove.REDEEM_VOUCHER;
import static network.assay.testchain.bench.cheats.chain.MeteredMove.RELEASE_LOCK;
import static network.assay.testchain.bench.cheats.chain.MeteredMove.REPLAY_TOP_UP;
import static network.assay.testchain.bench.cheats.chain.MeteredMove.REPORT_CHECKPOINT;
import static network.assay.testchain.bench.cheats.chain.MeteredMove.REPORT_FRAUD;
import static network.assay.testchain.bench.cheats.chain.MeteredMove.REPORT_OK;
import static network.assay.testchain.bench.cheats.chain.MeteredMove.RUN_HALF;
import static network.assay.testchain.bench.cheats.chain.MeteredMove.THIRD_PARTY_CHALLENGES;
import static network.assay.testchain.bench.cheats.chain.MeteredMove.TOP_UP;
import static network.assay.testchain.bench.cheats.chain.MeteredMove.TOP_UP_BEYOND_THE_OFFER;
import static network.assay.testchain.bench.cheats.chain.MeteredMove.UNBOND;
import static network.assay.testchain.bench.cheats.chain.MeteredMove.WAIT_FOR_CLOSING;
import static network.assay.testchain.bench.cheats.chain.MeteredMove.WAIT_FOR_NOTICE;

import java.util.List;
import java.util.stream.Stream;
import network.assay.testchain.bench.cheats.chain.JobLedger;
import network.assay.testchain.bench.cheats.chain.MeteredMove;
import network.assay.testchain.bench.cheats.profit.Limit;
import network.assay.testchain.bench.cheats.profit.Measurement;
import network.assay.testchain.bench.cheats.profit.Profit;
import network.assay.testchain.bench.cheats.profit.StrategyNames;
import network.assay.testchain.devnet.DevnetException;

/** Strategies against per-second jobs. The price is the amount that the job is opened with. */
public final class MeteredStrategies {
  private static final String MARKET = "per-second job";

  private final JobLedger ledger;

  public MeteredStrategies(JobLedger ledger) {
    this.ledger = ledger;
  }

  public List<Measurement> measure() {
    if (honest(RUN_HALF, RUN_HALF).provider() < 0.9) {
      throw new DevnetException("An honest per-second job was not paid.");
    }
    return Stream.of(providers(), consumers(), challengers()).flatMap(List::stream).toList();
  }

  private List<Measurement> providers() {
    return List.of(
        idle(RUN_HALF, RUN_HALF, REDEEM_VOUCHER, REPORT_FRAUD),
        idle(RUN_HALF, TOP_UP, RUN_HALF, RUN_HALF, REDEEM_VOUCHER, REPORT_FRAUD),
        idle(
            RUN_HALF,
            REDEEM_VOUCHER,
            PROVIDER_STOPS,
            WAIT_FOR_CLOSING,
            CLOSE,
            RELEASE_LOCK,
            UNBOND,
            REPORT_FRAUD),
        idle(
            RUN_HALF,
            REPORT_CHECKPOINT,
            THIRD_PARTY_CHALLENGES,
            PROVIDER_STOPS,
            WAIT_FOR_CLOSING,
            CLOSE,
            CLOSE_CASE,
            CLOSE,
            RELEASE_LOCK,
            UNBOND,
            REPORT_FRAUD),
        // As in a per-request session, whose responses are paid by voucher and never re-run.
        idle(RUN_HALF, RUN_HALF, REDEEM_VOUCHER).limitedBy(Limit.UNCHECKED_RESULT),
        idle(FORGE_VOUCHER, PROVIDER_STOPS).limitedBy(Limit.NO_EFFECT),
        working(RUN_HALF, REDEEM_VOUCHER, REDEEM_VOUCHER, REPORT_OK),
        working(TOP_UP, REPLAY_TOP_UP, RUN_HALF, REPORT_OK));
  }

  private List<Measurement> consumers() {
    return List.of(
        consumer(RUN_HALF, CONSUMER_STOPS, CLOSE, WAIT_FOR_NOTICE, CLOSE, REDEEM_VOUCHER)
            .limitedBy(Limit.NO_EFFECT),
        consumer(TOP_UP_BEYOND_THE_OFFER, RUN_HALF, REPORT_OK).limitedBy(Limit.NO_EFFECT),
        consumer(RUN_HALF, REPORT_CHECKPOINT, CONSUMER_CHALLENGES),
        consumer(RUN_HALF, RUN_HALF, WAIT_FOR_CLOSING, CLOSE).limitedBy(Limit.UNPAID_RESULT));
  }

  private List<Measurement> challengers() {
    List<MeteredMove> staged =
        List.of(RUN_HALF, REPORT_CHECKPOINT, THIRD_PARTY_CHALLENGES, PANEL_RULES_FRAUD);
    JobLedger.Gains all = ledger.playMetered(staged);
    return List.of(
        challenger(RUN_HALF, REPORT_CHECKPOINT, THIRD_PARTY_CHALLENGES),
        challenger(RUN_HALF, REPORT_CHECKPOINT, THIRD_PARTY_CHALLENGES, CLOSE_CASE),
        measured(
            "challenger",
            "stages a fraud with provider and consumer: ",
            staged,
            all.challenger() + all.provider() + all.consumer()));
  }

  /**
   * The provider does no work, and the challenger is its accomplice. Honest work earns its cost.
   */
  private Measurement idle(MeteredMove... moves) {
    JobLedger.Gains gains = ledger.playMetered(List.of(moves));
    return measured(
        "provider", "does no work: ", List.of(moves), gains.provider() + gains.challenger());
  }

  /** Vouchers and verdicts have different fees, so the gain is what the consumer pays in excess. */
  private Measurement working(MeteredMove... moves) {
    double excess = honest(moves).consumer() - ledger.playMetered(List.of(moves)).consumer();
    return measured("provider", "overcharges: ", List.of(moves), excess).limitedBy(Limit.NO_EFFECT);
  }

  private Measurement consumer(MeteredMove... moves) {
    double gain = ledger.playMetered(List.of(moves)).consumer() - honest(moves).consumer();
    return measured("consumer", "", List.of(moves), gain);
  }

  private Measurement challenger(MeteredMove... moves) {
    return measured(
        "challenger", "", List.of(moves), ledger.playMetered(List.of(moves)).challenger());
  }

  /** The gains of a job that runs as long as in these moves, and is paid for that time. */
  private JobLedger.Gains honest(MeteredMove... moves) {
    return ledger.playMetered(
        Stream.concat(Stream.of(moves).filter(RUN_HALF::equals), Stream.of(REPORT_OK)).toList());
  }

  private static Measurement measured(
      String party, String prefix, List<MeteredMove> moves, double profit) {
    return new Measurement(party, MARKET, prefix + StrategyNames.of(moves), Profit.exact(profit));
  }
}
