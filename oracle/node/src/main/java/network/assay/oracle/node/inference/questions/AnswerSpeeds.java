package network.assay.oracle.node.inference.questions;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import network.assay.contracts.protocol.Bytes32;
import network.assay.oracle.inference.answers.QuestionOrder;

/**
 * Estimates how long this oracle needs for a question, from its slowest recent work with the same
 * model. An average would not do, because an asker could lower it with easy questions. Thread-safe.
 */
final class AnswerSpeeds {
  /** Keeps a small question's fixed costs, such as loading the model, from counting as slowness. */
  private static final long FIXED_BYTES = 1_000;

  /** An estimate fades, so that one slow moment does not refuse large questions for ever. */
  private static final Duration HALF_LIFE = Duration.ofMinutes(30);

  /** A stall of the engine looks like slowness. It must not stop small questions. */
  private static final long SMALL_BYTES = 1_800;

  private static final long SMALL_ESTIMATE_MAX_S = 30;

  private final InstantSource clock;
  private final Map<Bytes32, Slowest> slowest = new HashMap<>();

  private record Slowest(double secondsPerByte, Instant at) {}

  AnswerSpeeds(InstantSource clock) {
    this.clock = clock;
  }

  synchronized void record(QuestionOrder.Ranked question, Duration took) {
    Bytes32 model = question.asked().question().model();
    double measured = took.toMillis() / 1_000.0 / (FIXED_BYTES + question.sizeBytes());
    slowest.put(model, new Slowest(Math.max(measured, secondsPerByte(model)), clock.instant()));
  }

  /** Zero until the model has worked on a question. */
  synchronized long estimateS(QuestionOrder.Ranked question) {
    Bytes32 model = question.asked().question().model();
    long estimate = Math.round(secondsPerByte(model) * (FIXED_BYTES + question.sizeBytes()));
    return question.sizeBytes() <= SMALL_BYTES
        ? Math.min(estimate, SMALL_ESTIMATE_MAX_S)
        : estimate;
  }

  private double secondsPerByte(Bytes32 model) {
    Slowest known = slowest.get(model);
    if (known == null) {
      return 0;
    }
    double ageS = (double) Duration.between(known.at(), clock.instant()).toSeconds();
    return known.secondsPerByte() * Math.pow(0.5, Math.max(0, ageS) / HALF_LIFE.toSeconds());
  }
}
