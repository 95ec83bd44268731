package network.assay.oracle.replay;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Workload;
import network.assay.contracts.protocol.work.ChatAnswer;
import network.assay.contracts.protocol.work.Conversation;
import network.assay.oracle.verify.work.ModelRunner;

/**
 * Re-runs the registered models on the CPU with ONNX Runtime. A model is loaded on first use, and
 * is kept until this runner is closed.
 */
public final class OnnxModelRunner implements ModelRunner, AutoCloseable {

  private final Map<ModelId, EmbeddingModel> loaded = new HashMap<>();
  private final Map<ModelId, ChatModel> talkers = new HashMap<>();
  private boolean closed;

  /**
   * {@inheritDoc}
   *
   * @throws IllegalStateException if this runner is closed, or the model's files are damaged
   */
  @Override
  public synchronized Optional<Model> model(Bytes32 modelHash) {
    return find(modelHash, Workload.EMBEDDINGS)
        .map(id -> new Loaded(loaded.computeIfAbsent(id, EmbeddingModel::load)));
  }

  /**
   * {@inheritDoc}
   *
   * @throws IllegalStateException if this runner is closed, or the model's files are damaged
   */
  @Override
  public synchronized Optional<Talker> talker(Bytes32 modelHash) {
    return find(modelHash, Workload.CHAT)
        .map(id -> new LoadedTalker(talkers.computeIfAbsent(id, ChatModel::load)));
  }

  private Optional<ModelId> find(Bytes32 modelHash, Workload kind) {
    if (closed) {
      throw new IllegalStateException("expected an open model runner, got one after close");
    }
    return ModelRegistry.byHash(modelHash)
        .filter(id -> id.kind() == kind)
        .filter(ModelFiles::areThere);
  }

  /** Waits for runs in progress and frees every model. */
  @Override
  public synchronized void close() {
    closed = true;
    loaded.values().forEach(EmbeddingModel::close);
    loaded.clear();
    talkers.values().forEach(ChatModel::close);
    talkers.clear();
  }

  private record LoadedTalker(ChatModel model) implements Talker {

    @Override
    public String precision() {
      return model.model().precision();
    }

    @Override
    public Reread read(Conversation asked, ChatAnswer answer) {
      return model.read(asked, answer);
    }
  }

  private record Loaded(EmbeddingModel model) implements Model {

    @Override
    public String precision() {
      return model.model().precision();
    }

    @Override
    public int dimensions() {
      return EmbeddingModel.DIMENSIONS;
    }

    @Override
    public int tokens(String passage) {
      return model.tokens(passage).length;
    }

    @Override
    public Rerun run(String passage) {
      Activations activations = model.run(passage);
      return new Rerun(activations.rows(), activations.embedding());
    }
  }
}
