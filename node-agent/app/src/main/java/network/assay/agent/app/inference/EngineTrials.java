package network.assay.agent.app.inference;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import network.assay.agent.app.inference.precision.PrecisionStore;
import network.assay.agent.app.schedule.TaskGroup;
import network.assay.agent.app.trial.TrialAnswer;
import network.assay.agent.app.trial.Trials;
import network.assay.agent.execute.PortException;
import network.assay.contracts.protocol.Bytes32;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notices when a checkpoint's engine changes, and runs the trials that {@link PrecisionGuard}
 * needs.
 */
final class EngineTrials {
  private static final Logger LOG = LoggerFactory.getLogger(EngineTrials.class);
  private static final Duration TICK = Duration.ofMillis(250);
  private static final Duration WAKE_POLL = Duration.ofSeconds(10);
  private static final Duration RETRY_MAX = Duration.ofSeconds(30);

  /** Doubles with each further trial in a row that the oracles reject, up to 21 hours. */
  private static final Duration PAUSE_MIN = Duration.ofMinutes(10);

  private static final int DOUBLINGS_MAX = 7;

  private final Context context;
  private final HostedModels models;
  private final OnDemand onDemand;
  private final PrecisionGuard guard;
  private final PrecisionStore store;
  private final Trials trials;
  private final Predicate<Bytes32> canBeAudited;
  private final Map<Bytes32, Watch> watches = new ConcurrentHashMap<>();

  EngineTrials(
      Context context,
      HostedModels models,
      OnDemand onDemand,
      PrecisionGuard guard,
      PrecisionStore store,
      Trials trials,
      Predicate<Bytes32> canBeAudited) {
    this.context = context;
    this.models = models;
    this.onDemand = onDemand;
    this.guard = guard;
    this.store = store;
    this.trials = trials;
    this.canBeAudited = canBeAudited;
  }

  /** Gives each new model its own task, because a trial can take hours. */
  void watchModels(TaskGroup tasks) {
    for (HostedModels.Wanted wanted : guard.guarded()) {
      Bytes32 id = wanted.listing().id();
      Watch watch = new Watch(id, wanted.entry());
      if (watches.putIfAbsent(id, watch) == null) {
        tasks.repeat("prepare a trial of model " + id, RETRY_MAX, watch::step);
      }
    }
  }

  /** The state of the trial that a model needs. */
  Optional<String> progress(HostedModel model) {
    return guard.causeOfTrial(model).map(_ -> watches.get(model.id())).map(Watch::progress);
  }

  private final class Watch {
    private final Bytes32 id;
    private final InferenceConfig.Model entry;
    private Bytes32 engine = Bytes32.ZERO;
    private boolean wasReady;
    private final AtomicInteger rejections = new AtomicInteger();
    private volatile boolean running;
    private volatile Optional<String> failure = Optional.empty();

    Watch(Bytes32 id, InferenceConfig.Model entry) {
      this.id = id;
      this.entry = entry;
    }

    Duration step() throws PortException, InterruptedException {
      HostedModel model = models.find(id).orElse(null);
      if (model == null) {
        return TICK;
      }
      identifyAfterStart(model);
      boolean isAwake = onDemand.isAwake(id);
      if (!isDue(model) || (isAwake && !wasReady)) {
        return TICK;
      }
      // A trial that cannot be paid must not take another model's GPU.
      Trials.Attempt attempt = trials.prepare(model.listing());
      if (!isAwake) {
        onDemand.wakeForTrial(id);
        return WAKE_POLL;
      }
      run(model, attempt);
      return TICK;
    }

    private void identifyAfterStart(HostedModel model) {
      boolean isReady = onDemand.isAwake(id) && model.engine().isReady();
      if (isReady && !wasReady) {
        Bytes32 found = EngineIdentity.of(entry, model.engine());
        if (!found.equals(engine)) {
          engine = found;
          rejections.set(0);
          guard.identify(id, found);
        }
      }
      wasReady = isReady;
    }

    private boolean isDue(HostedModel model) {
      return guard.causeOfTrial(model).isPresent()
          && context.clock().wallMs() >= dueMs()
          && canBeAudited.test(id);
    }

    /** The start is stored, so an agent that keeps crashing still pauses between trials. */
    private long dueMs() {
      int doublings = Math.clamp(rejections.get() - 1L, 0, DOUBLINGS_MAX);
      return store.standing(id).sinceMs() + (PAUSE_MIN.toMillis() << doublings);
    }

    private void run(HostedModel model, Trials.Attempt attempt) throws InterruptedException {
      store.update(id, standing -> standing.tried(context.clock().wallMs()));
      running = true;
      try {
        failure = attempt.audit(answer(model, attempt));
        rejections.set(failure.isPresent() ? rejections.get() + 1 : 0);
      } catch (PortException | RuntimeException e) {
        failure = Optional.of(String.valueOf(e.getMessage()));
      } finally {
        running = false;
        wasReady = false; // The engine may have restarted meanwhile.
      }
      LOG.info("Trial of {}: {}", model.listing().manifest().name(), failure.orElse("PASSED."));
      if (failure.isEmpty()) {
        guard.passed(id, engine);
      }
    }

    private List<TrialAnswer> answer(HostedModel model, Trials.Attempt attempt) {
      try (Place _ = model.enter();
          Place _ = onDemand.beginAnswer(id)) {
        return attempt.answer(model.engine(), store.failedTokens(id));
      }
    }

    String progress() {
      if (running) {
        return "A trial is running.";
      }
      String next =
          dueMs() > context.clock().wallMs()
              ? "The next trial starts at " + Instant.ofEpochSecond(dueMs() / 1_000) + "."
              : "A trial starts once the engine and the oracles are ready.";
      return failure.map(why -> next + " The last one ended with: " + why).orElse(next);
    }
  }
}
