package network.assay.testchain.acceptance.rentals;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import network.assay.oracle.inference.workload.Answer;
import network.assay.oracle.inference.workload.Call;
import network.assay.oracle.inference.workload.Engine;
import network.assay.oracle.inference.workload.EngineProfile;
import network.assay.oracle.inference.workload.RequestCodec;

/** A real engine that spreads its answer to {@link #LONG_PROMPT} over a given time. */
record SlowEngine(Engine real, Supplier<Duration> time) implements Engine {
  static final String LONG_PROMPT = "Tell a long story about a lighthouse.";

  @Override
  public Answer answer(Call call, Consumer<String> deltas, BooleanSupplier cancelled) {
    if (!new String(call.body(), UTF_8).contains(LONG_PROMPT)) {
      return real.answer(call, deltas, cancelled);
    }
    List<String> pieces = new ArrayList<>();
    Answer answer = real.answer(call, pieces::add, cancelled);
    for (String piece : pieces) {
      deltas.accept(piece);
      if (!cancelled.getAsBoolean()) {
        pause(time.get().dividedBy(pieces.size()));
      }
    }
    return answer;
  }

  private static void pause(Duration time) {
    try {
      Thread.sleep(time);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public RequestCodec codec() {
    return real.codec();
  }

  @Override
  public Optional<EngineProfile> profile() {
    return real.profile();
  }

  @Override
  public String hardware() {
    return real.hardware();
  }

  @Override
  public boolean isReady() {
    return real.isReady();
  }

  @Override
  public void close() {
    real.close();
  }
}
