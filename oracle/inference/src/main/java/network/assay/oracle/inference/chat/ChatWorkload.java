package network.assay.oracle.inference.chat;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import network.assay.oracle.inference.chat.request.ChatRequest;
import network.assay.oracle.inference.llama.LlamaServer;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.workload.Auditor;
import network.assay.oracle.inference.workload.Engine;
import network.assay.oracle.inference.workload.EngineOptions;
import network.assay.oracle.inference.workload.Importer;
import network.assay.oracle.inference.workload.RequestCodec;
import network.assay.oracle.inference.workload.ResponseFormat;
import network.assay.oracle.inference.workload.Workload;
import tools.jackson.databind.json.JsonMapper;

/** Chat completions from a GGUF model. */
public final class ChatWorkload implements Workload {
  public static final String KIND = "chat";

  /** How the engine runs llama-server; a benchmark starts a bare server with the same. */
  public static LlamaServer.Options serverOptions(LocalModel model, EngineOptions options) {
    int contextTokens = Math.min(model.manifest().contextTokens(), ChatCodec.CONTEXT_TOKENS_MAX);
    return new LlamaServer.Options(
        model.path(Manifest.WEIGHTS),
        Math.max(1, options.slots()),
        contextTokens,
        options.threads(),
        true,
        "");
  }

  @Override
  public String kind() {
    return KIND;
  }

  @Override
  public String route() {
    return "/v1/chat/completions";
  }

  @Override
  public Importer importer() {
    return new ChatImporter();
  }

  @Override
  public RequestCodec openCodec(LocalModel model) {
    return new ChatCodec(model);
  }

  @Override
  public Engine openEngine(LocalModel model, EngineOptions options) {
    return new ChatEngine(model, options);
  }

  @Override
  public Auditor openAuditor(LocalModel model, EngineOptions options) {
    return new ChatAuditor(model, options);
  }

  @Override
  public ResponseFormat format(byte[] requestBody, ResponseFormat.Header header) {
    return new ChatFormat(ChatRequest.parse(requestBody), header);
  }

  @Override
  public Optional<byte[]> probe(String model, int seed) {
    var message =
        Map.of(
            "role",
            "user",
            "content",
            "Write a story about the parcel with the number " + seed + ".");
    return Optional.of(
        JsonMapper.shared()
            .writeValueAsBytes(
                Map.of("model", model, "max_tokens", 48, "messages", List.of(message))));
  }
}
