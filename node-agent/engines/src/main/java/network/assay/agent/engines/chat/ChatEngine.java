package network.assay.agent.engines.chat;

import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.workload.Answer;
import network.assay.oracle.inference.workload.Call;
import network.assay.oracle.inference.workload.Engine;
import network.assay.oracle.inference.workload.EngineProfile;
import network.assay.oracle.inference.workload.RequestCodec;
import network.assay.oracle.models.chat.ChatCodec;

/** Serves a chat model with any backend. */
public final class ChatEngine implements Engine {
  private final ChatCodec codec;
  private final ChatBackend backend;
  private final Semaphore slots;
  private volatile EngineProfile profile;

  /** Returns when the backend is running and its sampler is known. */
  public ChatEngine(LocalModel model, Function<ChatCodec, ChatBackend> start) {
    codec = new ChatCodec(model);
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
    Draft draft = new Draft(codec, call, profile, deltas, cancelled);
    try {
      slots.acquire();
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new ModelException("The wait for a free slot was interrupted.", interrupted);
    }
    try {
      backend.generate(draft);
      return draft.finish();
    } finally {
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
    return backend.run().isPresent() && codec.isReady();
  }

  @Override
  public void close() {
    backend.close();
    codec.close();
  }
}
