package network.assay.oracle.models.llama;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.function.Predicate;
import network.assay.oracle.inference.manifest.ModelException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A llama-server on a random loopback port that is restarted after a crash. Thread-safe. */
public final class LlamaServer implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LlamaServer.class);
  private static final JsonMapper JSON = JsonMapper.shared();
  private static final Duration SILENCE_MAX = Duration.ofMinutes(10);
  private static final Duration RESTART_DELAY_MAX = Duration.ofSeconds(30);
  private static final String EVENT_PREFIX = "data: ";

  // Verbosity 4 names the devices in use; prompts are logged only at 5.
  private static final String FIXED_FLAGS =
      "--host 127.0.0.1 --port 0 --offline --no-ui --slots --no-warmup --fit off"
          + " --cache-ram 0 --no-context-shift --no-prefill-assistant --verbosity 4 --log-colors off";

  /**
   * What to run.
   *
   * @param contextTokens of each slot
   * @param threads 0 leaves the choice to the server
   * @param gpus device names or NVIDIA's UUIDs; empty for the CPU
   * @param chatTemplate replaces the model's own unless it is empty
   */
  public record Options(
      LlamaInstallation installation,
      Path model,
      int slots,
      int contextTokens,
      int threads,
      List<String> gpus,
      String chatTemplate) {
    /** One short slot on one CPU thread. */
    public static Options minimal(Path model, String chatTemplate) {
      return new Options(LlamaInstallation.require(), model, 1, 256, 1, List.of(), chatTemplate);
    }
  }

  /** The server understood a request and refused it. */
  public static final class Refusal extends RuntimeException {
    private static final long serialVersionUID = 1L;

    Refusal(String message) {
      super(message);
    }
  }

  private record Run(ServerProcess server, Path folder) {}

  /** Each holds one of the server's threads. */
  private final Semaphore keptConnections = new Semaphore(4, true);

  private final Options options;
  private final List<String> flags;
  private final String apiKey;
  private final Thread supervisor;
  private volatile Run run;
  private volatile boolean closed;

  /** Returns when the model is loaded. */
  public LlamaServer(Options options) {
    this(options, List.of());
  }

  /** The same with further flags. */
  public LlamaServer(Options options, List<String> flags) {
    byte[] key = new byte[24];
    new SecureRandom().nextBytes(key);
    this.apiKey = HexFormat.of().formatHex(key);
    this.options = options;
    this.flags = List.copyOf(flags);
    this.run = launch(options, flags, apiKey);
    this.supervisor = Thread.ofPlatform().daemon().name("llama-supervisor").start(this::supervise);
  }

  public boolean isReady() {
    return !closed && run.server().process().isAlive();
  }

  /** {@code CPU}, or the GPU to which the server reports having moved every layer. */
  public String hardware() {
    return run.server().hardware();
  }

  /** Changes with every restart. */
  public long pid() {
    return run.server().process().pid();
  }

  /** Sends a request and returns its JSON response. */
  public JsonNode post(String route, JsonNode body) {
    return exchange(route, body, false);
  }

  /**
   * The same over a kept connection. Only for requests that may be repeated, on a server that never
   * streams.
   */
  public JsonNode query(String route, JsonNode body) {
    keptConnections.acquireUninterruptibly();
    try {
      return exchange(route, body, true);
    } finally {
      keptConnections.release();
    }
  }

  public JsonNode get(String route) {
    return exchange(route, null, false);
  }

  private JsonNode exchange(String route, @Nullable JsonNode body, boolean keep) {
    try (InputStream in = send(route, body, keep).getInputStream()) {
      return JSON.readTree(in);
    } catch (IOException | JacksonException failure) {
      throw requestFailed(failure);
    }
  }

  /** Streams a completion until it ends or {@code events} returns false, which cancels it. */
  public void stream(JsonNode body, Predicate<JsonNode> events) {
    HttpURLConnection connection = null;
    try {
      connection = send("/completion", body, false);
      BufferedReader in =
          new BufferedReader(new InputStreamReader(connection.getInputStream(), UTF_8));
      for (JsonNode event = nextEvent(in); !event.path("stop").asBoolean(); event = nextEvent(in)) {
        if (!events.test(event)) {
          return;
        }
      }
    } catch (IOException | JacksonException failure) {
      throw requestFailed(failure);
    } finally {
      if (connection != null) {
        connection.disconnect();
      }
    }
  }

  /** Ends the process, which fails its requests. Another one starts. */
  public void kill() {
    ServerProcess.kill(run.server().process());
  }

  /** Where the server saves slots. */
  public Path folder() {
    return run.folder();
  }

  @Override
  public void close() {
    closed = true;
    supervisor.interrupt();
    ServerProcess.kill(run.server().process());
  }

  private static JsonNode nextEvent(BufferedReader in) throws IOException {
    for (String line = in.readLine(); line != null; line = in.readLine()) {
      if (line.startsWith(EVENT_PREFIX)) {
        JsonNode event = JSON.readTree(line.substring(EVENT_PREFIX.length()));
        if (event.has("error")) {
          throw new IOException(event.at("/error/message").asString(""));
        }
        return event;
      }
    }
    throw new IOException("The stream ended early.");
  }

  // The server drops a kept-alive connection after a stream.
  private HttpURLConnection send(String route, @Nullable JsonNode body, boolean keep)
      throws IOException {
    if (!isReady()) {
      throw new IOException(closed ? "It was stopped." : "It is restarting.");
    }
    URI address = URI.create("http://127.0.0.1:" + run.server().port() + route);
    HttpURLConnection connection =
        (HttpURLConnection) address.toURL().openConnection(Proxy.NO_PROXY);
    connection.setReadTimeout((int) SILENCE_MAX.toMillis());
    connection.setRequestProperty("Authorization", "Bearer " + apiKey);
    connection.setRequestProperty("Content-Type", "application/json");
    connection.setRequestProperty("Connection", keep ? "keep-alive" : "close");
    if (body != null) {
      byte[] bytes = JSON.writeValueAsBytes(body);
      // The JDK repeats a buffered request if its connection has gone stale.
      if (!keep) {
        connection.setFixedLengthStreamingMode(bytes.length);
      }
      connection.setDoOutput(true);
      try (OutputStream out = connection.getOutputStream()) {
        out.write(bytes);
      }
    }
    if (connection.getResponseCode() != HttpURLConnection.HTTP_OK) {
      throw new Refusal(errorMessage(connection));
    }
    return connection;
  }

  private static String errorMessage(HttpURLConnection connection) throws IOException {
    String status = "HTTP " + connection.getResponseCode();
    try (InputStream error = connection.getErrorStream()) {
      return error == null ? status : JSON.readTree(error).at("/error/message").asString(status);
    }
  }

  /** A server that hangs is treated like one that crashed. */
  private ModelException requestFailed(Exception cause) {
    if (cause instanceof SocketTimeoutException) {
      ServerProcess.kill(run.server().process());
    }
    return failed(cause);
  }

  private static ModelException failed(Exception cause) {
    return new ModelException("llama-server failed: " + cause.getMessage(), cause);
  }

  private void supervise() {
    try {
      while (!closed) {
        int exitCode = run.server().process().waitFor();
        if (!closed) {
          LOG.warn(
              "llama-server exited with code {} and will be restarted. It reported: {}",
              exitCode,
              run.server().log().lastLines());
          restart();
        }
      }
    } catch (InterruptedException stopped) {
      // Only close() interrupts this thread.
    } finally {
      ServerProcess.kill(run.server().process());
    }
  }

  private void restart() throws InterruptedException {
    for (long delayMs = 200;
        !closed;
        delayMs = Math.min(2 * delayMs, RESTART_DELAY_MAX.toMillis())) {
      Thread.sleep(delayMs);
      try {
        run = launch(options, flags, apiKey);
        return;
      } catch (ModelException failure) {
        LOG.warn("{}", failure.getMessage());
      }
    }
  }

  private static Run launch(Options options, List<String> flags, String apiKey) {
    Map<String, String> environment = new HashMap<>(Map.of("LLAMA_API_KEY", apiKey));
    environment.putAll(Devices.environment(options.gpus()));
    environment.putAll(threadLimits(options.threads()));
    Path program = options.installation().server();
    try {
      Path folder = Files.createTempDirectory("assay-llama");
      List<String> command = command(program, options, folder);
      command.addAll(flags);
      return new Run(ServerProcess.start(command, environment, folder), folder);
    } catch (IOException failure) {
      throw failed(failure);
    }
  }

  /** BLAS libraries have thread pools of their own. */
  static Map<String, String> threadLimits(int threads) {
    String count = Integer.toString(threads);
    return threads == 0
        ? Map.of()
        : Map.of("MKL_NUM_THREADS", count, "OPENBLAS_NUM_THREADS", count);
  }

  private static List<String> command(Path program, Options options, Path folder)
      throws IOException {
    List<String> command = new ArrayList<>(List.of(program.toString()));
    command.addAll(List.of(FIXED_FLAGS.split(" ")));
    add(command, "--model", options.model());
    add(command, "--slot-save-path", folder);
    add(command, "--parallel", options.slots());
    add(command, "--ctx-size", options.slots() * options.contextTokens());
    add(command, "--threads", options.threads() > 0 ? options.threads() : null);
    add(command, "--device", Devices.argument(options.gpus()));
    add(command, "--gpu-layers", options.gpus().isEmpty() ? null : "all");
    if (!options.chatTemplate().isEmpty()) {
      Path template = Files.writeString(folder.resolve("template.jinja"), options.chatTemplate());
      add(command, "--chat-template-file", template);
    }
    return command;
  }

  private static void add(List<String> command, String flag, @Nullable Object value) {
    if (value != null) {
      command.addAll(List.of(flag, value.toString()));
    }
  }
}
