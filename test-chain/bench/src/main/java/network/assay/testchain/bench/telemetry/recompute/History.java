package network.assay.testchain.bench.telemetry.recompute;

import static java.util.function.UnaryOperator.identity;
import static network.assay.testchain.bench.telemetry.recompute.ScriptedChain.ID;
import static network.assay.testchain.bench.telemetry.recompute.ScriptedChain.WEEK_S;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import network.assay.contracts.client.assay.FeeCalls;
import network.assay.contracts.client.reports.Distributor;
import network.assay.contracts.client.reports.NetworkReport;
import network.assay.contracts.client.reports.RewardCalls;
import network.assay.contracts.client.reports.RewardRoot;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.rewards.RewardLedger;
import network.assay.testchain.bench.cheats.chain.Keys;
import network.assay.testchain.bench.telemetry.recompute.ScriptedChain.Rig;

/** One reward week: three hours of jobs and readings, two reward roots, and a claim from each. */
final class History {
  static final int HOURS = 3;

  private static final long HOUR_S = 3_600;

  /** No hour is a whole number of rounds, so some jobs run across an hour's end. */
  private static final long ROUND_S = 1_100;

  private static final int ROUNDS = 9;
  private static final int BATCH_MAX = 50;
  private static final BigInteger BUDGET = BigInteger.valueOf(100_000_000);

  private final ScriptedChain chain;
  private final ScriptedOracles oracles;
  private final SplittableRandom random;
  private final Fleet fleet;
  private final Sales sales;
  private final RewardCalls rewards;
  private final long startS;
  private final long[] gpuSoldS = new long[HOURS];
  private int reported;

  History(ScriptedChain chain, ScriptedOracles oracles, long seed) {
    this.chain = chain;
    this.oracles = oracles;
    this.random = new SplittableRandom(seed);
    this.fleet = new Fleet(chain, oracles.reports(), random);
    this.sales = new Sales(chain, random);
    this.rewards = RewardCalls.of(chain.contracts()).orElseThrow();
    this.startS = chain.nowS();
  }

  /** Sells the jobs, and reports each hour while later jobs already run. */
  void sell(int jobs) {
    chain.send(Keys.CONSUMER, rewards.fund(ID, BUDGET));
    chain.send(Keys.CONSUMER, rewards.sponsor(ID, "weather", BUDGET, 1, List.of()));
    for (int round = 0; round < ROUNDS; round++) {
      chain.passTo(startS + round * ROUND_S);
      round(share(jobs, round, ROUNDS));
      reportEndedHours();
    }
    chain.passTo(startS + HOURS * HOUR_S);
    reportEndedHours();
  }

  private static int share(int all, int index, int parts) {
    return (all + index) / parts;
  }

  private void round(int jobs) {
    List<Rig> gpus = fleet.gpus();
    long openedS = chain.nowS();
    List<List<Sales.Running>> running = new ArrayList<>();
    for (int i = 0; i < gpus.size(); i++) {
      int count = share(jobs, gpus.size() - 1 - i, gpus.size());
      if (count > BATCH_MAX) {
        throw new IllegalArgumentException("The benchmark sells at most 3,150 jobs.");
      }
      running.add(count == 0 ? List.of() : sales.open(gpus.get(i), count));
    }
    for (int i = 0; i < gpus.size() && !running.get(i).isEmpty(); i++) {
      chain.passTo(chain.nowS() + random.nextLong(60, ROUND_S / gpus.size()));
      sales.settle(running.get(i));
      for (int hour = 0; hour < HOURS && i < Fleet.CONFIRMED; hour++) {
        long fromS = Math.max(openedS, startS + hour * HOUR_S);
        gpuSoldS[hour] += Math.max(0, Math.min(chain.nowS(), startS + (hour + 1) * HOUR_S) - fromS);
      }
    }
  }

  private void reportEndedHours() {
    for (; reported < HOURS && startS + (reported + 1) * HOUR_S <= chain.nowS(); reported++) {
      long hour = startS / HOUR_S + reported;
      var _ = oracles.report(hour, fleet.batches(hour), identity());
    }
  }

  /** Routes the fees, publishes both roots, and returns how many distributors paid a claim. */
  int reward() {
    FeeCalls fees = chain.contracts().fees();
    chain.passTo(startS + WEEK_S - 1);
    chain.send(Keys.RELAYER, chain.contracts().settlement().claim(ID, fees.router()));
    chain.send(Keys.RELAYER, fees.route(ID));
    int paid = 0;
    for (Distributor distributor : rewards.distributors()) {
      chain.passTo(startS + WEEK_S);
      RewardLedger ledger = oracles.publishRoot(distributor, startS / WEEK_S).ledger();
      chain.passTo(chain.nowS() + HOUR_S);
      Address account = fleet.earner(distributor.source());
      chain.send(Keys.RELAYER, distributor.claim(ID, account, ledger));
      paid += distributor.claimed(account).equals(ledger.account(account).amount()) ? 1 : 0;
    }
    return paid;
  }

  /** Posts one more report, whose first feed is one unit too high. */
  NetworkReport forge() {
    long hour = chain.nowS() / HOUR_S;
    chain.passTo((hour + 1) * HOUR_S);
    return oracles.report(
        hour,
        fleet.batches(hour),
        honest -> {
          List<Long> values = new ArrayList<>(honest.feedValues());
          values.set(0, values.getFirst() + 1);
          return new NetworkReport(
              hour, honest.previousReport(), honest.manifestHash(), honest.scoresRoot(), values);
        });
  }

  /** Publishes the next week's root with a hash that no ledger has. */
  void forgeRoot() {
    Distributor distributor = rewards.distributors().getFirst();
    RewardRoot last = distributor.published(startS / WEEK_S).orElseThrow().root();
    chain.passTo(startS + 2 * WEEK_S);
    Bytes32 forged = Keccak.hashUtf8("forged");
    oracles.post(
        rewards,
        new RewardRoot(
            last.distributor(), last.week() + 1, last.week(), forged, last.total(), last.pages()));
  }

  /** What the figures must be, by JSON pointer. No statistics code had a part in these. */
  Map<String, Long> expected() {
    Map<String, Long> expected = new TreeMap<>(sales.expected());
    long soldMicros = Arrays.stream(gpuSoldS).map(soldS -> soldS * 1_000_000 / HOUR_S).sum();
    expected.put("/work/unknown", 0L);
    expected.put("/telemetry/reports", (long) HOURS);
    expected.put("/telemetry/unscored", 0L);
    expected.put("/telemetry/gpuHoursSoldMicros", soldMicros);
    expected.put("/telemetry/gpuHours", (long) HOURS * Fleet.CONFIRMED);
    expected.put("/telemetry/confirmedHours", (long) HOURS * Fleet.CONFIRMED);
    expected.put("/telemetry/signedHours", HOURS * 2L);
    expected.put("/telemetry/deviceHours", HOURS * (Fleet.CONFIRMED + 3L));
    return expected;
  }

  Fleet fleet() {
    return fleet;
  }
}
