package network.assay.oracle.models.checkpoint;

import java.util.Optional;
import java.util.function.Consumer;
import network.assay.oracle.inference.chat.ChatFormat;
import network.assay.oracle.inference.chat.request.CheckpointRequest;
import network.assay.oracle.inference.chat.request.RequestCleaner;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.manifest.ModelKind;
import network.assay.oracle.inference.workload.Importer;
import network.assay.oracle.inference.workload.ParsedRequests;
import network.assay.oracle.inference.workload.RequestCodec;
import network.assay.oracle.inference.workload.ResponseFormat;
import network.assay.oracle.inference.workload.Usage;
import network.assay.oracle.inference.workload.Workload;
import network.assay.oracle.models.chat.ChatWorkload;
import tools.jackson.databind.node.JsonNodeFactory;

/**
 * Chat completions from a checkpoint. Whether it reads images is part of its kind, so a consumer
 * knows before it pays.
 */
public record CheckpointWorkload(ModelKind modelKind) implements Workload {
  /** An answer may fill the context, up to this many tokens. */
  public static final int ANSWER_TOKENS_MAX = 262_144;

  /** What a template may add to the request's own bytes, such as a default system prompt. */
  private static final long TEMPLATE_TOKENS = 4_096;

  private static final ParsedRequests<CheckpointRequest> REQUESTS = new ParsedRequests<>();

  public CheckpointWorkload(boolean readsImages) {
    this(readsImages ? ModelKind.VISION_CHECKPOINT : ModelKind.CHECKPOINT);
  }

  @Override
  public boolean readsImages() {
    return modelKind.readsImages();
  }

  @Override
  public String kind() {
    return modelKind.id();
  }

  @Override
  public String route() {
    return new ChatWorkload().route();
  }

  @Override
  public Importer importer() {
    throw new ModelException(
        "A checkpoint is used as it was published, and has no converted files.");
  }

  @Override
  public RequestCodec openCodec(LocalModel model) {
    return new CheckpointCodec(model);
  }

  @Override
  public ResponseFormat format(byte[] requestBody, ResponseFormat.Header header) {
    return new ChatFormat(parse(requestBody), header);
  }

  @Override
  public byte[] clean(byte[] requestBody, Consumer<String> ignored) {
    return RequestCleaner.clean(
        requestBody,
        readsImages() ? RequestCleaner.Target.VISION_CHECKPOINT : RequestCleaner.Target.CHECKPOINT,
        ignored);
  }

  @Override
  public Optional<Usage> usageBound(byte[] requestBody) {
    CheckpointRequest request = parse(requestBody);
    return Optional.of(
        new Usage(
            promptTokensMax(requestBody, request),
            request.chat().maxTokens().orElse(ANSWER_TOKENS_MAX)));
  }

  @Override
  public Optional<byte[]> probe(String model, int seed) {
    return new ChatWorkload().probe(model, seed);
  }

  /** A token has at least one byte. Only the context limits the tokens of images. */
  static long promptTokensMax(byte[] body, CheckpointRequest request) {
    return request.images().isEmpty() ? body.length + TEMPLATE_TOKENS : Integer.MAX_VALUE;
  }

  private CheckpointRequest parse(byte[] body) {
    return REQUESTS.get(
        body,
        readsImages() ? 1 : 0,
        _ -> CheckpointRequest.parse(body, readsImages(), JsonNodeFactory.instance.objectNode()));
  }
}
