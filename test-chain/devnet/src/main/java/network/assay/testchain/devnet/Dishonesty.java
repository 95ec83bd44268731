package network.assay.testchain.devnet;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import network.assay.agent.execute.Ports;
import network.assay.agent.runtime.EmbeddingsRuntime;
import network.assay.oracle.replay.ModelRegistry;

/**
 * Decorators for an agent's dependencies ({@code Ports}) that simulate misbehaving providers. They
 * are not part of the production agent.
 */
public final class Dishonesty {
  private Dishonesty() {}

  /** Simulates a provider that offers fp32 weights, but runs the cheaper int8 weights. */
  public static UnaryOperator<Ports> coarserModel() {
    return ports ->
        ports.withRuntime(
            EmbeddingsRuntime.load(Map.of(ModelRegistry.MINI_LM_FP32, ModelRegistry.MINI_LM_INT8)));
  }

  /** Simulates a hung machine, which keeps its offers and connection but ignores assigned jobs. */
  public static UnaryOperator<Ports> neverAnswers() {
    return ports -> ports.withAcceptance(ticket -> hang());
  }

  private static Optional<String> hang() {
    try {
      Thread.sleep(Duration.ofDays(1));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return Optional.of("this provider never answers");
  }
}
