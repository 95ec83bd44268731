package network.assay.agent.app.confidential;

import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import network.assay.oracle.inference.workload.Answer;
import network.assay.oracle.inference.workload.Call;
import network.assay.oracle.inference.workload.Engine;
import network.assay.oracle.inference.workload.EngineProfile;
import network.assay.oracle.inference.workload.RequestCodec;

/** An engine with the two servers that the agent has started for it. */
final class OwnServersEngine implements Engine {
  /** No operator can log in to restart a vLLM that hangs. */
  private static final int UNREADY_MINUTES_MAX = 10;

  private final Engine engine;
  private final ChildServer vllm;
  private final ChildServer renderer;
  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().daemon().name("vllm-watch").factory());
  private int unreadyMinutes;

  OwnServersEngine(Engine engine, ChildServer vllm, ChildServer renderer) {
    this.engine = engine;
    this.vllm = vllm;
    this.renderer = renderer;
    var _ = timer.scheduleWithFixedDelay(this::restartIfStuck, 1, 1, TimeUnit.MINUTES);
  }

  private void restartIfStuck() {
    unreadyMinutes = vllm.isRunning() && !engine.isReady() ? unreadyMinutes + 1 : 0;
    if (unreadyMinutes >= UNREADY_MINUTES_MAX) {
      unreadyMinutes = 0;
      vllm.restart();
    }
  }

  @Override
  public boolean isReady() {
    return vllm.isRunning() && renderer.isRunning() && engine.isReady();
  }

  @Override
  public String obstacle() {
    return engine.obstacle();
  }

  @Override
  public Answer answer(Call call, Consumer<String> deltas, BooleanSupplier cancelled) {
    return engine.answer(call, deltas, cancelled);
  }

  @Override
  public RequestCodec codec() {
    return engine.codec();
  }

  @Override
  public String hardware() {
    return engine.hardware();
  }

  @Override
  public void requalify() {
    engine.requalify();
  }

  @Override
  public Optional<EngineProfile> profile() {
    return engine.profile();
  }

  @Override
  public void close() {
    timer.shutdownNow();
    engine.close();
    renderer.close();
    vllm.close();
  }
}
