package network.assay.agent.engines.onnx;

import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.workload.Answer;
import network.assay.oracle.inference.workload.Call;
import network.assay.oracle.inference.workload.Engine;
import network.assay.oracle.inference.workload.RequestCodec;
import network.assay.oracle.inference.workload.RequestRefused;
import network.assay.oracle.models.embeddings.EmbeddingCodec;
import network.assay.oracle.models.embeddings.Encoder;

/** Serves embeddings in this process. */
public final class EmbeddingEngine implements Engine {
  private final EmbeddingCodec codec;
  private final Encoder encoder;
  private final Semaphore slots;

  public EmbeddingEngine(EmbeddingCodec codec, Encoder encoder, int slots) {
    this.codec = codec;
    this.encoder = encoder;
    this.slots = new Semaphore(Math.max(1, slots), true);
  }

  @Override
  public RequestCodec codec() {
    return codec;
  }

  /**
   * An answer always has every vector. A request that has started is completed even if it is
   * cancelled, because a consumer could otherwise occupy the device without paying.
   */
  @Override
  public Answer answer(Call call, Consumer<String> deltas, BooleanSupplier cancelled) {
    List<int[]> inputs = codec.tokenize(call.body());
    try {
      slots.acquire();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ModelException("The request was interrupted while it waited for the model.", e);
    }
    try {
      if (cancelled.getAsBoolean()) {
        throw new RequestRefused(
            499, "CANCELLED", "", "The request was cancelled before it started.");
      }
      return EmbeddingCodec.answer(inputs, encoder.embed(inputs));
    } finally {
      slots.release();
    }
  }

  @Override
  public String hardware() {
    return encoder.hardware();
  }

  @Override
  public boolean isReady() {
    return encoder.isOpen();
  }

  @Override
  public void close() {
    encoder.close();
    codec.close();
  }
}
