package network.assay.testchain.bench.busy.standin;

import java.io.IOException;
import java.io.Writer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Speaks the renderer's protocol, and sleeps for as long as vLLM's renderer would compute. */
public final class StandInRenderer implements AutoCloseable {
  private static final JsonMapper JSON = JsonMapper.shared();
  private static final int WORKERS = 4;
  private static final Duration TOKEN_TIME = Duration.ofMillis(900).dividedBy(100_000);

  private final LoopbackServer server = new LoopbackServer();
  private final Semaphore workers = new Semaphore(WORKERS, true);
  private final AtomicLong renderedTokens = new AtomicLong();

  StandInRenderer() {
    server.constant("/assay/model", "{\"vllm\":\"stand-in\"}");
    server.route(
        "/v1/chat/completions/render",
        (request, response) -> JSON.writeValue(response, Map.of("token_ids", render(request))));
    server.route("/v1/chat/completions/derender", StandInRenderer::derender);
  }

  int[] render(byte[] request) throws InterruptedException {
    IntStream.Builder prompt = IntStream.builder();
    for (JsonNode message : JSON.readTree(request).path("messages")) {
      JsonNode content = message.path("content");
      List<String> parts =
          content.isString() ? List.of(content.asString()) : content.findValuesAsString("text");
      parts.forEach(text -> WordModel.tokenize(text, prompt));
      prompt.accept(WordModel.END);
    }
    int[] tokens = prompt.build().toArray();
    workers.acquire();
    try {
      Thread.sleep(TOKEN_TIME.multipliedBy(tokens.length));
    } finally {
      workers.release();
    }
    renderedTokens.addAndGet(tokens.length);
    return tokens;
  }

  private static void derender(byte[] request, Writer response) throws IOException {
    JsonNode answer = JSON.readTree(request).at("/generate_response/choices/0/token_ids");
    String text = WordModel.text(answer.valueStream().mapToInt(JsonNode::asInt));
    response.write("{\"choices\":[{\"message\":{\"content\":\"" + text + "\"}}]}");
  }

  /** The mean of its workers. */
  public Duration busyTime() {
    return TOKEN_TIME.multipliedBy(renderedTokens.get()).dividedBy(WORKERS);
  }

  public String url() {
    return server.url();
  }

  @Override
  public void close() {
    server.close();
  }
}
