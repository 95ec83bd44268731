package network.assay.agent.engines.chat;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import network.assay.contracts.protocol.inference.InferenceTier;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.workload.Answer;
import network.assay.oracle.inference.workload.Call;
import network.assay.oracle.inference.workload.Engine;
import network.assay.oracle.inference.workload.EngineProfile;
import network.assay.oracle.inference.workload.RequestCodec;
import network.assay.oracle.models.chat.ChatCodec;
import network.assay.oracle.models.chat.PromptCodec;
import network.assay.oracle.models.checkpoint.RenderingCodec;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves a chat model with any backend. */
public final class ChatEngine implements Engine {
  private static final Logger LOG = LoggerFactory.getLogger(ChatEngine.class);
  private static final Duration ASK_AFTER = Duration.ofSeconds(10);

  private final Watchdog watchdog;
  private final AtomicBoolean asking = new AtomicBoolean();
  private final PromptCodec codec;
  private final ChatBackend backend;
  private final Semaphore slots;
  private volatile EngineProfile profile;

  /** Returns when the backend is running and its sampler is known. */
  public ChatEngine(LocalModel model, Function<ChatCodec, ChatBackend> start) {
    this(model, start, System::nanoTime);
  }

  ChatEngine(LocalModel model, Function<ChatCodec, ChatBackend> start, LongSupplier clockNs) {
    this(new ChatCodec(model), start, clockNs);
  }

  /** The same for a checkpoint. The engine closes the codec. */
  public ChatEngine(RenderingCodec codec, Function<RenderingCodec, ChatBackend> start) {
    this(codec, start, System::nanoTime);
  }

  private <C extends PromptCodec> ChatEngine(
      C codec, Function<C, ChatBackend> start, LongSupplier clockNs) {
    this.watchdog = new Watchdog(clockNs);
    this.codec = codec;
    ChatBackend started = null;
    try {
      started = start.apply(codec);
      profile = started.identify();
      backend = started;
    } catch (RuntimeException failure) {
      Optional.ofNullable(started).ifPresent(ChatBackend::close);
      codec.close();
      throw failure;
    }
    slots = new Semaphore(profile.slots(), true);
  }

  public ChatBackend backend() {
    return backend;
  }

  /** Restarts an engine without progress. Call it about once a second. */
  void supervise() {
    if (watchdog.isSilentFor(Watchdog.RESTART_AFTER)) {
      LOG.warn(
          "The engine has made no progress for {} s, and must restart.",
          Watchdog.RESTART_AFTER.toSeconds());
      backend.restart();
      watchdog.progress();
    } else if (watchdog.isSilentFor(ASK_AFTER) && asking.compareAndSet(false, true)) {
      Thread.startVirtualThread(this::askForProgress);
    }
  }

  private void askForProgress() {
    try {
      if (backend.hasAdvanced()) {
        watchdog.progress();
      }
    } catch (RuntimeException e) {
      LOG.debug("The engine did not report its progress.", e);
    } finally {
      asking.set(false);
    }
  }

  /** Offers the engine at the tier that its qualification found. */
  public void sellAt(InferenceTier tier) {
    profile = new EngineProfile(profile.sampler(), tier, profile.slots(), profile.contextTokens());
  }

  /** A restarted engine may be another version. */
  void identifyAgain() {
    profile = backend.identify();
  }

  @Override
  public RequestCodec codec() {
    return codec;
  }

  @Override
  public Answer answer(Call call, Consumer<String> deltas, BooleanSupplier cancelled) {
    Draft draft = new Draft(codec, call, profile, deltas, cancelled, watchdog::progress);
    try {
      slots.acquire();
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new ModelException("The wait for a free slot was interrupted.", interrupted);
    }
    watchdog.begin();
    try {
      backend.generate(draft);
      return draft.finish();
    } finally {
      watchdog.end();
      slots.release();
    }
  }

  @Override
  public Optional<EngineProfile> profile() {
    return Optional.of(profile);
  }

  @Override
  public String hardware() {
    return backend.hardware();
  }

  @Override
  public boolean isReady() {
    return backend.run().isPresent()
        && codec.isReady()
        && !watchdog.isSilentFor(Watchdog.WITHDRAW_AFTER);
  }

  @Override
  public void close() {
    backend.close();
    codec.close();
  }
}
