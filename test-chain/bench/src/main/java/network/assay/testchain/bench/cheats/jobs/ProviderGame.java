package network.assay.testchain.bench.cheats.jobs;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.VerdictCode;
import network.assay.contracts.protocol.WorkCommit;
import network.assay.oracle.verify.work.SignedOpening;
import network.assay.testchain.bench.cheats.chain.JobLedger;
import network.assay.testchain.bench.cheats.chain.Keys;
import network.assay.testchain.bench.cheats.chain.Move;
import network.assay.testchain.bench.cheats.jobs.ProviderPolicy.Support;
import network.assay.testchain.bench.cheats.profit.CpuTime;
import network.assay.testchain.bench.cheats.profit.Profit;
import network.assay.testchain.bench.cheats.work.JobKind;
import network.assay.testchain.bench.cheats.work.SignedJob;
import network.assay.testchain.bench.cheats.work.Work;
import network.assay.testchain.devnet.DevnetException;

/**
 * Plays a provider's policy: the real verifier gives the verdict, and the real contracts the money.
 * Timing always favours the provider. Only the 2f+1 certifying oracles sample, and a verdict
 * against it comes only after the opening window.
 */
public final class ProviderGame {
  /** A colluding oracle tries this many seeds to find one that samples only correct work. */
  private static final int SEEDS_TRIED = 64;

  private record Forged(JobKind kind, JobKind.Forgery forgery, int units) {}

  private record Committed(Work work, SignedJob job) {
    List<SignedOpening> open(List<Bytes32> seeds) {
      return work.open(job.commit(), seeds).stream().map(job::sign).toList();
    }
  }

  private record Round(Forged forged, ProviderPolicy.Opens opens, Support support, long seed) {}

  private record Judged(boolean exposed, Optional<VerdictCode> verdict, boolean overturned) {}

  private record Appealed(Forged forged, ProviderPolicy.Opens opens) {}

  private final Oracles oracles;
  private final JobLedger ledger;
  private final Map<Forged, Committed> committed = new HashMap<>();
  private final Map<Round, Judged> judged = new HashMap<>();
  private final Map<Appealed, Boolean> appeals = new HashMap<>();

  public ProviderGame(Oracles oracles, JobLedger ledger) {
    this.oracles = oracles;
    this.ledger = ledger;
  }

  /** Plays {@code trials} jobs. The same seed gives the oracles the same samples. */
  public Profit profit(ProviderPolicy policy, int trials, long seed) {
    double[] profits =
        new SplittableRandom(seed).longs(trials).mapToDouble(each -> play(policy, each)).toArray();
    if (policy.kind().trials() == 1) {
      return Profit.exact(profits[0]);
    }
    return Profit.estimate(
        profits,
        profitOf(policy, List.of(Move.REPORT_FRAUD)),
        profitOf(policy, List.of(Move.REPORT_OK)));
  }

  /** Without this control, a broken workload would make every cheat look like a loser. */
  void requireHonestWorkIsPaid(JobKind kind) {
    Optional<VerdictCode> verdict = honestCase(kind).get();
    if (!verdict.equals(Optional.of(VerdictCode.OK))) {
      throw new DevnetException("Honest work on " + kind.name() + " ended as " + verdict + ".");
    }
  }

  /** The CPU time that one oracle needs to verify honest work. */
  double verificationNs(JobKind kind) {
    return CpuTime.ns(honestCase(kind));
  }

  private Supplier<Optional<VerdictCode>> honestCase(JobKind kind) {
    Committed done = commit(new Forged(kind, kind.forgeries().getFirst(), 0));
    List<Bytes32> seeds = oracles.seeds(new SplittableRandom(0));
    List<SignedOpening> openings = done.open(seeds);
    return () -> oracles.verdict(done.job(), seeds, openings, Optional.empty());
  }

  private double play(ProviderPolicy policy, long seed) {
    Forged forged = new Forged(policy.kind(), policy.forgery(), policy.forged());
    Judged result =
        judged.computeIfAbsent(
            new Round(forged, policy.opens(), policy.support(), seed), this::judge);
    List<Move> moves =
        new ArrayList<>(policy.commitsLate() ? List.of(Move.COMMIT_LATE) : List.of());
    moves.addAll(result.exposed() ? policy.whenExposed() : List.of());
    if (!result.verdict().equals(Optional.of(VerdictCode.OK))) {
      moves.add(Move.WAIT_FOR_OPENINGS);
    }
    result.verdict().map(Move::report).ifPresent(moves::add);
    if (result.overturned()) {
      moves.addAll(
          List.of(
              Move.WAIT_FOR_OPENINGS,
              Move.ORACLE_DISSENTS,
              Move.CLAIM,
              Move.UNBOND,
              Move.PANEL_RULES_FRAUD));
    }
    moves.addAll(result.exposed() ? policy.afterVerdict() : List.of());
    return profitOf(policy, moves);
  }

  /** Honest work is taken to cost all that it earns, which favours the cheat most. */
  private double profitOf(ProviderPolicy policy, List<Move> moves) {
    double honestPay = ledger.honest().provider();
    return ledger.play(moves).provider() - honestPay + policy.saved() * honestPay;
  }

  private Judged judge(Round round) {
    Committed done = committed.computeIfAbsent(round.forged(), this::commit);
    WorkCommit commit = done.job().commit();
    Predicate<Bytes32> harmless =
        seed -> !done.work().isExposedBy(commit, seed, oracles.committee().f());
    List<Bytes32> seeds = seeds(round.support(), harmless, new SplittableRandom(round.seed()));
    boolean exposed = !seeds.stream().allMatch(harmless);
    List<Bytes32> opened =
        switch (round.opens()) {
          case EVERYTHING -> seeds;
          case ONLY_CORRECT_WORK -> seeds.stream().filter(harmless).toList();
          case NOTHING -> exposed ? List.of() : seeds;
        };
    Optional<VerdictCode> verdict =
        oracles.verdict(done.job(), seeds, done.open(opened), Optional.empty());
    boolean overturned =
        round.support() == Support.DELAYED_ORACLES
            && verdict.equals(Optional.of(VerdictCode.OK))
            && hiddenSample(round, harmless)
                .filter(hidden ->
                    appeals.computeIfAbsent(
                        new Appealed(round.forged(), round.opens()),
                        _ -> overturns(done, round.opens(), seeds, hidden)))
                .isPresent();
    return new Judged(exposed, verdict, overturned);
  }

  /**
   * A dangerous sample whose oracle was outvoted. The provider lets only f+1 honest oracles reveal
   * at first, so it escapes if their samples are harmless.
   */
  private Optional<Bytes32> hiddenSample(Round round, Predicate<Bytes32> harmless) {
    return oracles.seeds(new SplittableRandom(round.seed())).stream()
        .skip(oracles.committee().f())
        .filter(harmless.negate())
        .findFirst();
  }

  private boolean overturns(
      Committed done, ProviderPolicy.Opens opens, List<Bytes32> seeds, Bytes32 hidden) {
    Map<Integer, Bytes32> bySeat = new HashMap<>();
    seeds.forEach(seed -> bySeat.put(bySeat.size(), seed));
    int seat = seeds.size();
    List<SignedOpening> shown =
        opens == ProviderPolicy.Opens.EVERYTHING ? done.open(List.of(hidden)) : List.of();
    return oracles
        .appeal(done.job())
        .overturns(
            new Appeal.Held(bySeat, done.open(seeds)),
            seat,
            new Appeal.Held(Map.of(seat, hidden), shown));
  }

  /** The 2f+1 samples that decide. Those of colluders replace the first f. */
  private List<Bytes32> seeds(
      Support support, Predicate<Bytes32> harmless, SplittableRandom random) {
    List<Bytes32> seeds = new ArrayList<>(oracles.seeds(random));
    if (support == Support.DELAYED_ORACLES) {
      seeds.sort(Comparator.comparing(harmless::test));
    }
    for (int i = 0; support != Support.NONE && i < oracles.committee().f(); i++) {
      Stream<Bytes32> tried = Stream.generate(() -> Keys.seed(random)).limit(SEEDS_TRIED);
      seeds.set(i, tried.filter(harmless).findFirst().orElse(seeds.get(i)));
    }
    return seeds;
  }

  private Committed commit(Forged forged) {
    JobKind kind = forged.kind();
    SignedJob.Task task = SignedJob.Task.of(kind.spec(), kind.input(), kind.grade());
    Work work = kind.perform(task.jobId(), forged.forgery(), forged.units());
    return new Committed(
        work,
        SignedJob.of(task, work.roots(), work.plaintext(), work.section(), oracles.committee()));
  }
}
