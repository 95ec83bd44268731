package network.assay.agent.runtime;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import network.assay.agent.execute.WorkloadRuntime;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.JobSpec;
import network.assay.contracts.protocol.Workload;
import network.assay.contracts.protocol.work.ChatAnswer;
import network.assay.contracts.protocol.work.Conversation;
import network.assay.oracle.replay.ChatModel;
import network.assay.oracle.replay.ModelId;

/** Runs the agent's embedding models and chat models on the CPU. */
public final class ModelsRuntime implements WorkloadRuntime, AutoCloseable {
  private final EmbeddingsRuntime embeddings;
  private final Map<Bytes32, ChatModel> chatModels;

  private ModelsRuntime(EmbeddingsRuntime embeddings, Map<Bytes32, ChatModel> chatModels) {
    this.embeddings = embeddings;
    this.chatModels = chatModels;
  }

  /** Loads the models, which takes about a second each. */
  public static ModelsRuntime load(List<ModelId> wanted) {
    Map<Bytes32, ChatModel> chatModels = new LinkedHashMap<>();
    of(Workload.CHAT, wanted)
        .forEach(model -> chatModels.put(model.modelHash(), ChatModel.load(model)));
    return new ModelsRuntime(
        EmbeddingsRuntime.load(of(Workload.EMBEDDINGS, wanted).toList()), chatModels);
  }

  private static Stream<ModelId> of(Workload kind, List<ModelId> models) {
    return models.stream().filter(model -> model.kind() == kind);
  }

  @Override
  public List<Bytes32> models() {
    return Stream.concat(embeddings.models().stream(), chatModels.keySet().stream()).toList();
  }

  @Override
  public boolean supports(JobSpec spec) {
    return spec.kind() == Workload.CHAT
        ? chatModels.containsKey(spec.model())
        : embeddings.supports(spec);
  }

  @Override
  public ChatAnswer answer(Bytes32 model, Conversation asked) throws WorkRefusedException {
    ChatModel talker = chatModels.get(model);
    if (talker == null) {
      throw new WorkRefusedException(
          "This agent runs the chat models " + chatModels.keySet() + ", but not " + model + ".");
    }
    try {
      return talker.answer(asked);
    } catch (IllegalStateException e) {
      throw new WorkRefusedException("the conversation cannot be run: " + e.getMessage(), e);
    }
  }

  @Override
  public WorkPlan plan(JobSpec spec, byte[] input) throws WorkRefusedException {
    return embeddings.plan(spec, input);
  }

  @Override
  public void run(JobSpec spec, byte[] input, int firstUnit, UnitSink sink)
      throws WorkRefusedException, InterruptedException {
    embeddings.run(spec, input, firstUnit, sink);
  }

  @Override
  public void close() {
    embeddings.close();
    chatModels.values().forEach(ChatModel::close);
  }
}
