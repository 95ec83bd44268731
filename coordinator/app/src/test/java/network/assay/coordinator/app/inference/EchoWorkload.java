package network.assay.coordinator.app.inference;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Keccak;
import network.assay.oracle.inference.catalog.ListedModel;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.workload.Answer;
import network.assay.oracle.inference.workload.Call;
import network.assay.oracle.inference.workload.Importer;
import network.assay.oracle.inference.workload.RequestCodec;
import network.assay.oracle.inference.workload.RequestRefused;
import network.assay.oracle.inference.workload.ResponseFormat;
import network.assay.oracle.inference.workload.Usage;
import network.assay.oracle.inference.workload.Workload;
import network.assay.oracle.verify.Finding;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * A workload on a route of its own that answers with the request's {@code text}. A token is a word.
 */
final class EchoWorkload implements Workload, RequestCodec {
  static final String NAME = "acme/echo-1";
  static final String ROUTE = "/v1/echo";
  static final long OUTPUT_TOKENS_MAX = 100;
  static final ListedModel MODEL =
      new ListedModel(
          Keccak.hashUtf8(NAME),
          Address.ZERO,
          new Manifest(
              NAME,
              "echo",
              "fp32",
              128,
              new Manifest.Source(NAME, "", List.of()),
              Map.of(),
              Map.of(),
              Map.of(),
              Map.of()));

  private final String kind;

  EchoWorkload() {
    this("echo");
  }

  EchoWorkload(String kind) {
    this.kind = kind;
  }

  static byte[] body(String text, boolean stream) {
    return JsonMapper.shared()
        .writeValueAsBytes(new TreeMap<>(Map.of("model", NAME, "text", text, "stream", stream)));
  }

  static String text(byte[] body) {
    return JsonMapper.shared().readTree(body).path("text").asString("");
  }

  static List<String> tokens(String text) {
    return List.of(text.split("(?<= )", -1));
  }

  @Override
  public String kind() {
    return kind;
  }

  @Override
  public String route() {
    return ROUTE;
  }

  @Override
  public RequestCodec openCodec(LocalModel model) {
    return this;
  }

  @Override
  public Usage usageMax(byte[] body) {
    if (text(body).isEmpty()) {
      throw RequestRefused.invalid("text", "The text is empty.");
    }
    return new Usage(tokens(text(body)).size(), OUTPUT_TOKENS_MAX);
  }

  @Override
  public Finding check(Call call, Answer answer) {
    Usage counted =
        new Usage(
            tokens(text(call.body())).size(), tokens(new String(answer.output(), UTF_8)).size());
    return counted.equals(answer.usage())
        ? Finding.accepted("counts")
        : Finding.rejected(WRONG_COUNTS, answer.usage(), counted);
  }

  @Override
  public ResponseFormat format(byte[] body, ResponseFormat.Header header) {
    StringBuilder streamed = new StringBuilder();
    return new ResponseFormat() {
      @Override
      public boolean streams() {
        return JsonMapper.shared().readTree(body).path("stream").asBoolean(false);
      }

      @Override
      public Optional<ObjectNode> delta(String text) {
        streamed.append(text);
        return Optional.of(json(text));
      }

      @Override
      public List<ObjectNode> finish(byte[] output, Usage usage) {
        String text = new String(output, UTF_8);
        if (!text.startsWith(streamed.toString())) {
          throw new ModelException("The deltas differ from the output.");
        }
        return List.of(json(text.substring(streamed.length())));
      }

      @Override
      public ObjectNode whole(byte[] output, Usage usage) {
        ObjectNode answer = json(new String(output, UTF_8));
        // An engine reports its own cache hits, whatever the price.
        answer.putObject("usage").putObject("prompt_tokens_details").put("cached_tokens", 1);
        return answer;
      }

      private ObjectNode json(String text) {
        return JsonMapper.shared()
            .createObjectNode()
            .put("created", header.createdS())
            .put("text", text);
      }
    };
  }

  @Override
  public Optional<byte[]> probe(String model, int seed) {
    return Optional.of(body("probe " + seed, false));
  }

  @Override
  public Importer importer() {
    throw new AssertionError("A coordinator imports no model.");
  }

  @Override
  public void close() {}
}
