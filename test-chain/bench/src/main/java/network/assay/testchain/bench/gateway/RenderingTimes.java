package network.assay.testchain.bench.gateway;

import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import network.assay.testchain.bench.report.Estimate;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * The time that vLLM's renderer needs for a turn without Assay's cache, in microseconds. It gets
 * the requests directly. Measure only while the oracles, which share it, have nothing to audit.
 */
record RenderingTimes(StandInCheckpoint checkpoint) {
  /** So many turns are first sent without being measured. */
  private static final int WARM_UP = 3;

  /**
   * The mean CPU time of the renderer's process. It varies little, so a fifth of the turns suffice.
   */
  Estimate cpuUs(Shape shape) {
    List<ObjectNode> requests = Stream.generate(turns(shape)).limit(shape.turns()).toList();
    requests.stream().limit(WARM_UP).forEach(this::render);
    int conversations = Math.ceilDiv(shape.conversations(), 5);
    return Meter.of(checkpoint.rendererProcess())
        .aboveIdle(
            () -> IntStream.range(0, conversations).forEach(_ -> requests.forEach(this::render)))
        .total()
        .times(1.0 / (conversations * requests.size()));
  }

  /** Each call renders the next turn of one conversation, and returns how long that took. */
  LongSupplier elapsedUs(Shape shape) {
    Supplier<ObjectNode> turns = turns(shape);
    return () -> {
      ObjectNode request = turns.get();
      long startNs = System.nanoTime();
      render(request);
      return (System.nanoTime() - startNs) / 1_000;
    };
  }

  private static Supplier<ObjectNode> turns(Shape shape) {
    History history = shape.newHistory(0);
    return () -> {
      ObjectNode request = JsonNodeFactory.instance.objectNode().set("messages", history.ask());
      history.makeUpAnswer();
      return request;
    };
  }

  private void render(ObjectNode request) {
    var _ = checkpoint.renderer().render(request, List.of());
  }
}
