package network.assay.agent.engines.chat;

import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.workload.Answer;
import network.assay.oracle.inference.workload.Call;
import network.assay.oracle.inference.workload.Engine;
import network.assay.oracle.inference.workload.EngineProfile;
import network.assay.oracle.inference.workload.RequestCodec;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** An engine that is ready only after its current run has qualified. */
public final class QualifiedEngine implements Engine {
  private static final Logger LOG = LoggerFactory.getLogger(QualifiedEngine.class);
  private static final String PENDING =
      "The engine is not running, makes no progress, or is being qualified after a restart.";
  private static final long RETRY_S = 60;

  /** A consumer may be able to provoke failed audits, and each qualification occupies the CPU. */
  private static final long REQUALIFY_PAUSE_S = 600;

  private final ChatEngine engine;
  private final Supplier<Optional<String>> qualification;
  private final ScheduledExecutorService timer =
      Executors.newScheduledThreadPool(
          2, Thread.ofPlatform().daemon().name("qualification").factory());
  private volatile OptionalLong qualified = OptionalLong.empty();
  private volatile String obstacle = PENDING;
  private final AtomicBoolean doubted = new AtomicBoolean();
  private long ticksToRequalify;
  private OptionalLong tried = OptionalLong.empty();
  private long ticksToRetry;

  /**
   * Returns after the first qualification, whatever its result.
   *
   * @param qualification returns the cause of a refusal
   */
  public QualifiedEngine(ChatEngine engine, Supplier<Optional<String>> qualification) {
    this.engine = engine;
    this.qualification = qualification;
    var _ = timer.scheduleWithFixedDelay(engine::supervise, 1, 1, TimeUnit.SECONDS);
    check();
    var _ = timer.scheduleWithFixedDelay(this::check, 1, 1, TimeUnit.SECONDS);
  }

  /** A refusal stands until the next restart. A qualification that could not finish is repeated. */
  private void check() {
    OptionalLong run = engine.backend().run();
    if (run.isEmpty() || (run.equals(tried) && --ticksToRetry != 0 && !isRequalificationDue())) {
      return;
    }
    boolean restarted = tried.isPresent() && !run.equals(qualified);
    tried = run;
    ticksToRetry = 0;
    Optional<String> refusal;
    try {
      if (restarted) {
        engine.identifyAgain();
      }
      refusal = qualification.get();
    } catch (RuntimeException e) {
      refusal = Optional.of(String.valueOf(e.getMessage()));
      ticksToRetry = RETRY_S;
    }
    obstacle = refusal.map(cause -> "The engine does not qualify. " + cause).orElse(PENDING);
    if (refusal.isPresent()) {
      qualified = OptionalLong.empty();
      LOG.warn("{}", obstacle);
    } else {
      qualified = run;
    }
  }

  private boolean isRequalificationDue() {
    if (--ticksToRequalify > 0 || qualified.isEmpty() || !doubted.getAndSet(false)) {
      return false;
    }
    ticksToRequalify = REQUALIFY_PAUSE_S;
    LOG.info("Qualifying the engine again, because an audit failed.");
    return true;
  }

  @Override
  public void requalify() {
    doubted.set(true);
  }

  @Override
  public Answer answer(Call call, Consumer<String> deltas, BooleanSupplier cancelled) {
    if (!isReady()) {
      throw new ModelException(obstacle);
    }
    return engine.answer(call, deltas, cancelled);
  }

  @Override
  public boolean isReady() {
    return engine.isReady() && engine.backend().run().equals(qualified);
  }

  @Override
  public String obstacle() {
    return obstacle;
  }

  @Override
  public RequestCodec codec() {
    return engine.codec();
  }

  @Override
  public Optional<EngineProfile> profile() {
    return engine.profile();
  }

  @Override
  public String hardware() {
    return engine.hardware();
  }

  @Override
  public void close() {
    timer.shutdownNow();
    engine.close();
  }
}
