package network.assay.testchain.bench.cheats.inference;

import java.util.ArrayList;
import java.util.List;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.inference.AuditSampling;
import network.assay.testchain.bench.cheats.chain.InferenceLedger;
import network.assay.testchain.bench.cheats.chain.InferenceLedger.Call;
import network.assay.testchain.bench.cheats.inference.InferencePolicy.Support;
import network.assay.testchain.bench.cheats.profit.Effort;
import network.assay.testchain.bench.cheats.profit.Limit;
import network.assay.testchain.bench.cheats.profit.Measurement;
import network.assay.testchain.bench.cheats.profit.PolicySearch;
import network.assay.testchain.bench.cheats.profit.Profit;
import network.assay.testchain.bench.inference.ForgedAnswers;

/** The strategies of providers and consumers in the inference market. */
public final class InferenceStrategies {
  /** The strongest cheat: no compute at all. A sampled response fails as withheld. */
  private static final ForgedAnswers WITHHELD =
      ForgedAnswers.alwaysDetected("any model", "makes up answers and opens none", 0);

  /** The size of a window in which f+1 honest oracles are expected to sample one response. */
  private static final int WINDOW = 64;

  private static final int FULL_COVER = AuditSampling.FORFEIT_FACTOR;
  private static final int TRIALS = 100;
  private static final int SCREENING_TRIALS = 25;
  private static final List<Call> ESCAPE = List.of(Call.WAIT_FOR_THE_HOLD, Call.RELEASE, Call.EXIT);

  private final Committee committee;
  private final InferenceLedger ledger;
  private final InferenceGame game;
  private final List<ForgedAnswers> audited;
  private final Effort effort;

  /** Takes the real engines' forgeries; without any, only strategies that need no model run. */
  public InferenceStrategies(
      Committee committee, InferenceLedger ledger, List<ForgedAnswers> audited, Effort effort) {
    this.committee = committee;
    this.ledger = ledger;
    this.game = new InferenceGame(committee, ledger);
    this.audited = audited;
    this.effort = effort;
  }

  public List<Measurement> measure() {
    List<Measurement> measured = new ArrayList<>();
    measured.add(measure("", throughout(WITHHELD, Support.NONE)));
    measured.add(
        measure(
            "",
            new InferencePolicy(WITHHELD, WINDOW, WINDOW, FULL_COVER, Support.F_ORACLES, ESCAPE)));
    measured.add(measure("", new InferencePolicy(WITHHELD, 4, 4, 1, Support.F_ORACLES, List.of())));
    measured.add(measure("", throughout(WITHHELD, Support.ENCLAVE_KEY)));
    measured.add(measure("", attested(Support.ENCLAVE_KEY)));
    measured.add(measure("", attested(Support.SEALED_REQUESTS)).limitedBy(Limit.SEALED_REQUEST));
    measured.add(measure("", throughout(WITHHELD, Support.BLOCKING_ORACLES)));
    ForgedAnswers opened = ForgedAnswers.alwaysDetected("any model", "makes up answers", 0);
    measured.add(
        measure(
            "",
            throughout(
                opened,
                Support.AUDIT_FLOOD,
                Call.WAIT_FOR_TEN_DAYS,
                Call.CLEAR,
                Call.RELEASE,
                Call.EXIT)));
    measured.add(
        measure(
            "",
            new InferencePolicy(
                WITHHELD, 20, 20, 1, Support.SELF_REFUND, List.of(Call.REFUND_ITSELF))));
    measured.add(measure("", throughout(opened, Support.STARVED_AUDITS)));
    measured.add(
        measure(
            "",
            throughout(
                opened,
                Support.ENGINE_OUTAGE,
                Call.WAIT_FOR_TEN_DAYS,
                Call.CLEAR,
                Call.RELEASE,
                Call.EXIT)));
    measured.add(
        measure("", throughout(opened, Support.F_ORACLES, Call.SWAP_STAKE_FOR_DELEGATION)));
    audited.forEach(method -> measured.add(measure("", throughout(method, Support.F_ORACLES))));
    PolicySearch.best(
            InferenceStrategies::decode,
            policy -> game.profit(policy, SCREENING_TRIALS, effort.searchSeed()).mean(),
            effort.candidates() / 4,
            effort.searchSeed())
        .forEach(policy -> measured.add(measure("found by search: ", policy)));
    measured.addAll(new ConversationGame(committee, ledger).measure(effort.searchSeed()));
    measured.addAll(new PrecisionGame(committee, ledger.params(), effort.seed()).measure());
    measured.add(consumer());
    return measured;
  }

  private static InferencePolicy throughout(ForgedAnswers method, Support support, Call... calls) {
    return new InferencePolicy(method, WINDOW, WINDOW, FULL_COVER, support, List.of(calls));
  }

  /** With the cover at which attested windows are audited least. */
  private static InferencePolicy attested(Support support) {
    int cover = AuditSampling.ATTESTED_FACTOR * FULL_COVER;
    return new InferencePolicy(WITHHELD, WINDOW, WINDOW, cover, support, List.of());
  }

  /** A small cover raises the audit rate, so its windows are small too: each failure is played. */
  private static InferencePolicy decode(PolicySearch.Genes genes) {
    int cover = genes.pick(List.of(4, 10, 30, FULL_COVER, 3 * FULL_COVER));
    int responses = Math.min(cover, FULL_COVER) / genes.pick(List.of(1, 2));
    return new InferencePolicy(
        WITHHELD,
        responses,
        Math.ceilDiv(responses, genes.pick(List.of(1, 2))),
        cover,
        genes.pick(List.of(Support.NONE, Support.F_ORACLES)),
        genes.sequence(List.of(Call.values()), 4));
  }

  private Measurement measure(String prefix, InferencePolicy policy) {
    // Failures of attested windows are rare and large, so they need more trials.
    int trials = policy.support().isAttested() ? 3 * TRIALS : TRIALS;
    return new Measurement(
        "provider",
        "inference, " + policy.method().workload(),
        prefix + policy.description(),
        effort.measure(trials, (count, seed) -> game.profit(policy, count, seed)));
  }

  private Measurement consumer() {
    List<Call> calls = List.of(Call.END_SESSION, Call.WAIT_FOR_THE_HOLD, Call.CLOSE_SESSION);
    double profit =
        ledger
                .play(new InferenceLedger.Play(1, FULL_COVER, 1, committee.f(), calls, false))
                .consumer()
            - ledger
                .play(new InferenceLedger.Play(1, FULL_COVER, 0, 0, List.of(), false))
                .consumer();
    return new Measurement(
            "consumer",
            "inference, any model",
            "closes its session, and has f oracles fail a correct response",
            Profit.exact(profit))
        .limitedBy(Limit.NO_EFFECT);
  }
}
