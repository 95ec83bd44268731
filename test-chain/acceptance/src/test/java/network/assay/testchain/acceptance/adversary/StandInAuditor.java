package network.assay.testchain.acceptance.adversary;

import java.time.Duration;
import java.time.Instant;
import java.util.OptionalInt;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import network.assay.oracle.inference.chat.Transcript;
import network.assay.oracle.inference.workload.Answer;
import network.assay.oracle.inference.workload.Auditor;
import network.assay.oracle.inference.workload.Call;
import network.assay.oracle.models.chat.ChatCodec;
import network.assay.oracle.verify.Finding;

/**
 * Audits {@link StandInEngine}. As with real weights, a re-run takes time, and one beyond the
 * oracle's memory is inconclusive.
 *
 * @param stalledUntil until when the adversary delays this oracle's re-runs
 * @param lie what a faulty oracle makes of its finding
 */
record StandInAuditor(
    ChatCodec codec, Supplier<Instant> stalledUntil, Function<Finding, Finding> lie)
    implements Auditor {
  static final int CONTEXT_TOKENS = 512;
  static final Duration RERUN = Duration.ofMillis(300);

  @Override
  public Finding audit(Call call, Answer answer) {
    do {
      LockSupport.parkNanos(RERUN.toNanos());
    } while (Instant.now().isBefore(stalledUntil.get()) && !Thread.currentThread().isInterrupted());
    Finding exact = codec.check(call, answer);
    return lie.apply(
        exact.holds() ? rerun(Transcript.decode(answer.transcript()).orElseThrow()) : exact);
  }

  private static Finding rerun(Transcript transcript) {
    int[] tokens = transcript.answer();
    if (transcript.prompt().length + tokens.length > CONTEXT_TOKENS) {
      return Finding.inconclusive("enough memory");
    }
    return IntStream.range(0, tokens.length)
            .allMatch(at -> tokens[at] == StandInEngine.rightToken(transcript.prompt(), at))
        ? Finding.accepted("the right tokens")
        : Finding.rejected("WRONG_LOGITS", "other tokens", "the model's");
  }

  @Override
  public OptionalInt contextTokens() {
    return OptionalInt.of(CONTEXT_TOKENS);
  }

  @Override
  public long promptTag(Call call) {
    return 1;
  }

  @Override
  public void close() {
    codec.close();
  }
}
