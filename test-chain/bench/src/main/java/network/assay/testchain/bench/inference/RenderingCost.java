package network.assay.testchain.bench.inference;

import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import network.assay.oracle.inference.chat.Prompt;
import network.assay.oracle.inference.chat.TopLogits;
import network.assay.oracle.inference.chat.Transcript;
import network.assay.oracle.inference.workload.Answer;
import network.assay.oracle.inference.workload.Call;
import network.assay.oracle.inference.workload.Sampler;
import network.assay.oracle.models.chat.AnswerText;
import network.assay.oracle.models.chat.PromptCodec;
import network.assay.oracle.models.checkpoint.RenderingCodec;
import network.assay.oracle.verify.Finding;
import network.assay.testchain.bench.report.BenchReport;
import network.assay.testchain.bench.report.Estimate;
import network.assay.testchain.bench.report.Results;
import network.assay.testchain.devnet.DevnetException;

/**
 * The CPU time of rendering and of parsing, in the renderer and in the agent together, at two
 * lengths.
 */
record RenderingCost(RenderingCodec codec, Results results) {
  private static final int PROMPT_TOKENS = 100_000;
  private static final int ANSWER_TOKENS = 16_000;

  /** A process's CPU time advances in steps of 10 ms. */
  private static final int REPEATS = 8;

  /**
   * Linear time gives 1,000, and quadratic time 4,000. The rest is room for the measurement's
   * noise.
   */
  private static final int GROWTH_MAX_PER_MILLE = 1_250;

  void measure() {
    compare(
        "rendering",
        PROMPT_TOKENS,
        tokens -> codec.prompt(CheckpointRequests.ofLength(tokens)).tokens().length);
    compare("streaming, parsing and checking", ANSWER_TOKENS, this::deliver);
  }

  private int deliver(int length) {
    Call call = CheckpointRequests.ofLength(250);
    Prompt prompt = codec.prompt(call);
    int[] sentence =
        IntStream.of(prompt.tokens()).skip(prompt.tokens().length - 30L).limit(20).toArray();
    int[] answer = IntStream.range(0, length).map(at -> sentence[at % sentence.length]).toArray();
    PromptCodec.Delivery delivery = codec.delivery(call);
    AnswerText text = new AnswerText(codec, prompt);
    List<Integer> written = new ArrayList<>();
    for (int token : answer) {
      written.add(token);
      text.add(token);
      var _ = delivery.delta(text.nextDelta(), written);
    }
    Transcript transcript =
        new Transcript(
            prompt.tokens(),
            answer,
            Collections.nCopies(length, new TopLogits(new int[1], new float[1])),
            Sampler.VLLM_CPU);
    Finding finding =
        codec.check(
            call,
            new Answer(
                delivery.finish(text.output(transcript, 0), transcript).encode(),
                transcript.encode(),
                transcript.usage()));
    if (!finding.holds()) {
      throw new DevnetException("A long answer failed the exact checks: " + finding);
    }
    return length;
  }

  private void compare(String name, int tokens, IntUnaryOperator work) {
    var _ = work.applyAsInt(tokens);
    double quarter = nsPerToken(name, tokens / 4, work);
    double whole = nsPerToken(name, tokens, work);
    results
        .goals()
        .add(
            BenchReport.Goal.atMost(
                name + ": CPU for a token, beside a text a quarter as long",
                Estimate.timed((double) Math.round(1_000 * whole / quarter)),
                GROWTH_MAX_PER_MILLE,
                "per mille"));
  }

  private double nsPerToken(String name, int tokens, IntUnaryOperator work) {
    long before = cpuNs();
    long done = IntStream.range(0, REPEATS).mapToLong(_ -> work.applyAsInt(tokens)).sum();
    long spent = cpuNs() - before;
    results
        .figures()
        .put("%s %,d tokens: CPU ms".formatted(name, done / REPEATS), spent / REPEATS / 1_000_000);
    return (double) spent / (double) done;
  }

  private static long cpuNs() {
    return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime()
        + CommitteeProcess.cpuNs(ProcessHandle.current().descendants());
  }
}
