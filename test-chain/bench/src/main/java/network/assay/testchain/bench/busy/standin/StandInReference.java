package network.assay.testchain.bench.busy.standin;

import java.io.IOException;
import java.io.Writer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Answers as an oracle's reference server, which puts all waiting texts through one slow pass. */
public final class StandInReference implements AutoCloseable {
  // These three are the real server's values.
  private static final int PASS_TOKENS_MAX = 1 << 19;
  private static final long QUIET_MIN_MS = 1_000;
  private static final int TOKENS_PER_QUIET_MS = 20;

  private static final Duration WEIGHTS_TIME = Duration.ofSeconds(2);
  private static final Duration TOKEN_TIME = Duration.ofSeconds(1).dividedBy(20_000);

  private final LoopbackServer server = new LoopbackServer();
  private final StandInRenderer renderer = new StandInRenderer();
  private final BlockingQueue<Text> waiting = new LinkedBlockingQueue<>();
  private final List<Text> arrived = new ArrayList<>();
  private final AtomicLong passes = new AtomicLong();
  private final AtomicLong busyMs = new AtomicLong();
  private final Thread worker;

  private record Text(TokenRequest request, CountDownLatch evaluated) {
    int length() {
      return request.tokens().length;
    }

    boolean isContinuedBy(Text other) {
      return request.isContinuedBy(other.request);
    }
  }

  public StandInReference() {
    server.constant("/version", "{\"version\":\"stand-in\",\"reference\":{\"device\":\"cuda:0\"}}");
    server.constant(
        "/v1/models",
        "{\"data\":[{\"id\":\"model\",\"owned_by\":\"assay-reference\",\"max_model_len\":%s}]}"
            .formatted(WordModel.CONTEXT_TOKENS + 1));
    server.route(
        TokenRequest.ROUTE, (body, response) -> evaluate(TokenRequest.parse(body), response));
    worker = Thread.startVirtualThread(this::work);
  }

  private void evaluate(TokenRequest request, Writer response)
      throws IOException, InterruptedException {
    Text text = new Text(request, new CountDownLatch(1));
    waiting.add(text);
    text.evaluated().await();
    int start = request.parameters().path("prompt_logprob_start").asInt();
    response.write("{\"prompt_logprobs\":[null" + ",null".repeat(start));
    for (int index = start + 1; index < text.length(); index++) {
      response.write("," + row(request, index));
    }
    response.write("]}");
  }

  private static String row(TokenRequest request, int index) {
    Map<Integer, Float> logits =
        WordModel.logits(request.answerPosition(index), request.precision()).select(_ -> true);
    logits.putIfAbsent(request.tokens()[index], Collections.min(logits.values()) - 1);
    StringJoiner row = new StringJoiner(",", "{", "}");
    logits.forEach((token, logit) -> row.add("\"" + token + "\":{\"logprob\":" + logit + "}"));
    return row.toString();
  }

  private void work() {
    try {
      while (true) {
        List<Text> texts = collect();
        long tokens = longestTurns(texts).stream().mapToLong(Text::length).sum();
        Duration time = WEIGHTS_TIME.plus(TOKEN_TIME.multipliedBy(tokens));
        Thread.sleep(time);
        passes.incrementAndGet();
        busyMs.addAndGet(time.toMillis());
        texts.forEach(text -> text.evaluated().countDown());
      }
    } catch (InterruptedException _) {
      // The server is closed.
    }
  }

  /** Like the real server, waits until no text arrives, and takes whole conversations. */
  private List<Text> collect() throws InterruptedException {
    if (arrived.isEmpty()) {
      arrived.add(waiting.take());
    }
    long quietMs = QUIET_MIN_MS + arrived.getFirst().length() / TOKENS_PER_QUIET_MS;
    for (Text next; (next = waiting.poll(quietMs, TimeUnit.MILLISECONDS)) != null; ) {
      arrived.add(next);
    }
    List<Text> texts = new ArrayList<>();
    long tokens = 0;
    for (Text longest : longestTurns(arrived)) {
      tokens += longest.length();
      if (texts.isEmpty() || tokens <= PASS_TOKENS_MAX) {
        arrived.stream()
            .filter(text -> text.equals(longest) || text.isContinuedBy(longest))
            .forEach(texts::add);
      }
    }
    arrived.removeAll(texts);
    return texts;
  }

  /** A text costs nothing if a longer one in the same pass starts with it. */
  private static List<Text> longestTurns(List<Text> texts) {
    return texts.stream().filter(text -> texts.stream().noneMatch(text::isContinuedBy)).toList();
  }

  public long passes() {
    return passes.get();
  }

  public Duration busyTime() {
    return Duration.ofMillis(busyMs.get());
  }

  public String url() {
    return server.url();
  }

  public StandInRenderer renderer() {
    return renderer;
  }

  @Override
  public void close() {
    worker.interrupt();
    server.close();
    renderer.close();
  }
}
