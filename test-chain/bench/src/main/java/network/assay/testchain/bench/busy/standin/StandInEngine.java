package network.assay.testchain.bench.busy.standin;

import java.io.IOException;
import java.io.Writer;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.function.IntToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import network.assay.oracle.audit.chat.GumbelNoise;
import network.assay.oracle.inference.chat.Sampling;
import network.assay.oracle.inference.chat.TopLogits;
import network.assay.oracle.inference.workload.Sampler;
import network.assay.oracle.models.vllm.RendererInstallation;
import tools.jackson.databind.JsonNode;

/** Answers as a vLLM server on a GPU, with {@link WordModel} in BF16. */
public final class StandInEngine implements AutoCloseable {
  private static final Duration PREFILL_TIME = Duration.ofMillis(200);
  private static final Duration TOKEN_TIME = Duration.ofMillis(16);

  /** Each token is an event of its own. Sending several at once saves the stand-in's CPU time. */
  private static final int TOKENS_PER_WRITE = 5;

  /** Room for 64 conversations of 150,000 tokens. */
  private static final String METRICS =
      """
      # TYPE vllm:cache_config_info gauge
      vllm:cache_config_info{block_size="16",cache_dtype="auto",enable_prefix_caching="True",engine="0",num_gpu_blocks="600000"} 1.0
      """;

  private static final List<TopLogits> ROWS =
      IntStream.range(0, WordModel.ANSWER_TOKENS)
          .mapToObj(at -> WordModel.logits(at, WordModel.Precision.BFLOAT16).first(Sampling.TOP_K))
          .toList();
  private static final List<String> ROWS_AS_JSON =
      ROWS.stream().map(StandInEngine::entries).toList();

  private final LoopbackServer server = new LoopbackServer();
  private final StandInRenderer renderer = new StandInRenderer();
  private final AtomicInteger streams = new AtomicInteger();
  private final AtomicInteger streamsMax = new AtomicInteger();

  public StandInEngine() {
    server.constant("/version", "{\"version\":\"" + RendererInstallation.VERSION + "\"}");
    server.constant(
        "/v1/models",
        "{\"data\":[{\"id\":\"%s\",\"owned_by\":\"vllm\",\"max_model_len\":%s}]}"
            .formatted(WordCheckpoint.NAME, WordModel.CONTEXT_TOKENS));
    server.constant("/metrics", METRICS);
    server.route(
        TokenRequest.ROUTE, (body, response) -> generate(TokenRequest.parse(body), response));
    server.route("/v1/chat/completions", this::chat);
  }

  private void generate(TokenRequest request, Writer response)
      throws IOException, InterruptedException {
    JsonNode parameters = request.parameters();
    int promptTokens = request.tokens().length;
    int first = request.answerPosition(promptTokens);
    int count = Math.min(parameters.path("max_tokens").asInt(), WordModel.ANSWER_TOKENS - first);
    GumbelNoise noise =
        GumbelNoise.of(
            Sampler.VLLM_GPU, (int) parameters.path("seed").asLong(), promptTokens, count);
    stream(
        response,
        count,
        at -> {
          TopLogits row = ROWS.get(first + at);
          int rank = sampleRank(row, parameters, token -> noise.at(at, token));
          return "{\"choices\":[{\"logprobs\":{\"content\":[{"
              + entry(row, rank)
              + ",\"top_logprobs\":["
              + ROWS_AS_JSON.get(first + at)
              + "]}]}}]}";
        });
  }

  /** What a client gets from the engine without Assay. */
  private void chat(byte[] request, Writer response) throws IOException, InterruptedException {
    var _ = renderer.render(request);
    stream(
        response,
        WordModel.ANSWER_TOKENS - 1,
        _ -> "{\"choices\":[{\"delta\":{\"content\":\" aaa\"}}]}");
  }

  private void stream(Writer response, int tokens, IntFunction<String> event)
      throws IOException, InterruptedException {
    streamsMax.accumulateAndGet(streams.incrementAndGet(), Math::max);
    try {
      Thread.sleep(PREFILL_TIME);
      for (int at = 0; at < tokens; at++) {
        response.write("data: " + event.apply(at) + "\n\n");
        if (at % TOKENS_PER_WRITE == 0) {
          response.flush();
          Thread.sleep(TOKEN_TIME.multipliedBy(TOKENS_PER_WRITE));
        }
      }
      response.write("data: [DONE]\n\n");
    } finally {
      streams.decrementAndGet();
    }
  }

  /** vLLM's sampler with a temperature and top-p, which the agent and the oracles replay. */
  private static int sampleRank(TopLogits row, JsonNode parameters, IntToDoubleFunction noise) {
    double temperature = parameters.path("temperature").asDouble();
    if (temperature == 0) {
      return 0;
    }
    double[] scaled = new double[row.size()];
    Arrays.setAll(scaled, rank -> (row.logits()[rank] - row.logits()[0]) / temperature);
    double weightLeft =
        parameters.path("top_p").asDouble() * Arrays.stream(scaled).map(Math::exp).sum();
    int best = 0;
    double bestScore = Double.NEGATIVE_INFINITY;
    for (int rank = 0; rank < scaled.length && weightLeft > 0; rank++) {
      double score = scaled[rank] + noise.applyAsDouble(row.ids()[rank]);
      if (score > bestScore) {
        best = rank;
        bestScore = score;
      }
      weightLeft -= Math.exp(scaled[rank]);
    }
    return best;
  }

  private static String entries(TopLogits row) {
    return IntStream.range(0, row.size())
        .mapToObj(rank -> "{" + entry(row, rank) + "}")
        .collect(Collectors.joining(","));
  }

  private static String entry(TopLogits row, int rank) {
    return "\"token_id\":" + row.ids()[rank] + ",\"logprob\":" + row.logits()[rank];
  }

  public String url() {
    return server.url();
  }

  public StandInRenderer renderer() {
    return renderer;
  }

  /** The most answers that it has generated at once. */
  public int streamsMax() {
    return streamsMax.get();
  }

  @Override
  public void close() {
    server.close();
    renderer.close();
  }
}
