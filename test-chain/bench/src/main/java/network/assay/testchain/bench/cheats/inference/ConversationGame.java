package network.assay.testchain.bench.cheats.inference;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.inference.AuditSampling;
import network.assay.contracts.protocol.inference.ConversationTurn;
import network.assay.contracts.protocol.inference.InferenceRequest;
import network.assay.contracts.protocol.inference.InferenceResponse;
import network.assay.contracts.protocol.inference.InferenceRules;
import network.assay.oracle.inference.chat.Prompt;
import network.assay.oracle.inference.chat.TopLogits;
import network.assay.oracle.inference.chat.Transcript;
import network.assay.oracle.inference.chat.request.ChatRequest;
import network.assay.oracle.inference.conversation.internal.PrefixChain;
import network.assay.oracle.inference.workload.Sampler;
import network.assay.oracle.models.chat.TranscriptCheck;
import network.assay.testchain.bench.cheats.chain.InferenceLedger;
import network.assay.testchain.bench.cheats.chain.Keys;
import network.assay.testchain.bench.cheats.profit.Measurement;
import network.assay.testchain.bench.cheats.profit.Profit;

/**
 * Plays a provider that cheats in one conversation, with f colluding oracles and the coordinator.
 * The real AuditSampling draws its runs, and the real contract moves the money.
 */
record ConversationGame(Committee committee, InferenceLedger ledger) {
  /** A run is sampled rarely and then costs much, so a mean needs many windows. */
  private static final int WINDOWS = 20_000;

  private static final int TURNS = 20;

  /** The cover, in prices of a turn, at which the whole conversation is just one run. */
  private static final int ONE_RUN_COVER = 2 * AuditSampling.FORFEIT_FACTOR * TURNS;

  /**
   * @param cheated how many of the last turns it cheats in
   * @param cover half the bond, in prices of a turn
   * @param gain what it gains in each, as a share of the turn's price
   */
  private record Strategy(
      String description, int cheated, int cover, double gain, boolean failsAudits) {}

  List<Measurement> measure(long seed) {
    return Stream.of(
            new Strategy("forges one turn of 20", 1, ONE_RUN_COVER, 1, true),
            new Strategy(
                "forges a whole conversation that is one run", TURNS, ONE_RUN_COVER, 1, true),
            new Strategy(
                "forges a whole conversation that costs more than the bond",
                TURNS,
                TURNS / 4,
                1,
                true),
            // The coordinator samples these prompts. An eighth more tokens at ten times the cached
            // price is 59 % of the turn's price, and a dropped question saves at most all of it.
            new Strategy(
                "pads each prompt by an eighth", TURNS, ONE_RUN_COVER, 0.59, rejectsPromptOf(90)),
            new Strategy(
                "leaves the new messages out of one prompt",
                1,
                ONE_RUN_COVER,
                1,
                rejectsPromptOf(72)),
            new Strategy(
                "bills cached tokens at the full price",
                TURNS,
                ONE_RUN_COVER,
                0.9,
                rejectsMisstatedCount()))
        .map(each ->
            new Measurement(
                "provider",
                "inference, conversations",
                each.description() + "; colludes with f oracles",
                profit(each, seed)))
        .toList();
  }

  /** Whether the real check refuses a proof that shows less than the prompt repeats. */
  private static boolean rejectsMisstatedCount() {
    int[] prompt = IntStream.range(0, 10 * PrefixChain.BLOCK_TOKENS).toArray();
    PrefixChain predecessor = new PrefixChain(prompt, Bytes32.ZERO);
    return !predecessor
        .hash(prompt.length)
        .proves(predecessor.prove(new int[0]), predecessor.id(), 0);
  }

  /** Whether the real check refuses so many tokens in place of a prompt's 80. */
  private static boolean rejectsPromptOf(int statedTokens) {
    var request = ChatRequest.parse("{\"prompt\":\"hi\"}".getBytes(UTF_8));
    var prompt = new Prompt(request, IntStream.range(0, 80).toArray(), 1, "", true);
    var stated =
        new Transcript(
            IntStream.range(0, statedTokens).toArray(),
            new int[1],
            List.of(TopLogits.NONE),
            Sampler.VLLM_CPU);
    return TranscriptCheck.wrongPrompt(prompt, stated).isPresent();
  }

  private Profit profit(Strategy strategy, long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    double[] profits =
        IntStream.range(0, WINDOWS)
            .map(_ -> strategy.failsAudits() ? sampled(strategy, random) : 0)
            .mapToDouble(failures -> profitWith(strategy, failures))
            .toArray();
    double best = profitWith(strategy, 0);
    return Profit.estimate(profits, profitWith(strategy, strategy.cheated()), best);
  }

  private double profitWith(Strategy strategy, int failures) {
    double honestPay = pay(strategy, 0);
    return pay(strategy, failures)
        - honestPay
        + honestPay * strategy.gain() * strategy.cheated() / TURNS;
  }

  private double pay(Strategy strategy, int failures) {
    return ledger
        .play(
            new InferenceLedger.Play(
                TURNS, strategy.cover(), failures, committee.quorum(), List.of(), false))
        .provider();
  }

  /** How many cheated turns the f+1 honest certifiers select in one window. */
  private int sampled(Strategy strategy, SplittableRandom random) {
    List<Bytes32> seeds =
        Stream.generate(() -> Keys.seed(random)).limit(committee.quorum()).toList();
    var sampling =
        new AuditSampling(
            seeds.stream().map(AuditSampling::seedHash).toList(),
            InferenceLedger.prices(strategy.cover()),
            false);
    int selected = 0;
    for (int turn = TURNS - strategy.cheated(); turn < TURNS; turn++) {
      var request =
          new InferenceRequest(
              Bytes32.ZERO,
              Bytes32.ZERO,
              InferenceLedger.AMOUNT,
              InferenceRules.FULL.flags(),
              0,
              Optional.of(new ConversationTurn(0, Bytes32.ZERO, 1, InferenceLedger.prices(turn))));
      InferenceResponse response = InferenceGame.response(Keys.seed(random));
      selected +=
          seeds.stream()
                  .skip(committee.f())
                  .anyMatch(seed -> sampling.samples(seed, request, response))
              ? 1
              : 0;
    }
    return selected;
  }
}
