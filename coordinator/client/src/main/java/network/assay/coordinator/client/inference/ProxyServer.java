package network.assay.coordinator.client.inference;

import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.file.FileSystemOptions;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import network.assay.contracts.protocol.inference.Payload;
import network.assay.coordinator.client.hosting.internal.ApiPaths;
import network.assay.coordinator.client.inference.internal.RequestImages;
import network.assay.coordinator.client.keys.internal.Allowance;
import network.assay.coordinator.client.keys.internal.NamedKey;
import network.assay.coordinator.client.proxy.jobs.JobRoutes;
import network.assay.coordinator.client.text.JsonLines;
import network.assay.oracle.inference.workload.RequestRefused;
import org.jspecify.annotations.Nullable;

/**
 * An endpoint for OpenAI's and Anthropic's clients that pays through an {@link InferenceClient}.
 */
public final class ProxyServer implements AutoCloseable {

  /** Longer than the wait for any response that does not stream. */
  private static final int IDLE_TIMEOUT_S = 4 * 3600;

  private static final Duration UPLOAD_TIMEOUT = Duration.ofMinutes(2);
  private static final Duration BUDGET_SAVE_PERIOD = Duration.ofSeconds(5);

  private final InferenceClient client;
  private final boolean auditAll;
  private final ProxyAccess access;
  private final Workspaces workspaces;
  private final Vertx vertx;
  private final HttpServer server;
  private final SharedCapacity slots;
  private final SharedCapacity memory;
  private final ProxyMetrics metrics;
  private Optional<Allowance> savedBudget = Optional.empty();
  private boolean closed;

  private ProxyServer(InferenceClient client, boolean auditAll, ProxyAccess access)
      throws IOException {

    this.client = client;
    this.auditAll = auditAll;
    this.access = access;
    this.slots = new SharedCapacity(client.settings().requestsMax);
    this.memory = new SharedCapacity(client.settings().bufferedBytesMax);
    this.metrics = new ProxyMetrics(client);
    this.workspaces = new Workspaces(client, auditAll);
    this.vertx =
        Vertx.vertx(
            new VertxOptions()
                .setEventLoopPoolSize(1)
                .setBlockedThreadCheckInterval(Duration.ofHours(1).toMillis())
                .setFileSystemOptions(new FileSystemOptions().setClassPathResolvingEnabled(false)));
    this.server =
        vertx.createHttpServer(
            new HttpServerOptions()
                .setHttp2ClearTextEnabled(false)
                .setHandle100ContinueAutomatically(true)
                .setMaxHeaderSize(64 * 1024)
                .setIdleTimeout(IDLE_TIMEOUT_S));
    vertx.setPeriodic(
        1, Duration.ofHours(1).toMillis(), _ -> Thread.startVirtualThread(workspaces::prune));
    vertx.setPeriodic(
        1, BUDGET_SAVE_PERIOD.toMillis(), _ -> Thread.startVirtualThread(this::saveBudget));
  }

  /** Lets {@code assay usage} show the budget, which otherwise exists only in memory. */
  private synchronized void saveBudget() {
    Allowance budget = new AccountRoutes(client, NamedKey.OWNER).allowance();
    if (closed || savedBudget.equals(Optional.of(budget))) {
      return;
    }
    savedBudget = Optional.of(budget);
    try {
      budget.saveAsBudget(client.settings().folder);
    } catch (IOException e) {
      client.settings().warnings.accept("The budget cannot be saved for assay usage: " + e);
    }
  }

  /**
   * Starts to serve on the loopback interface. The caller closes the client after the server.
   *
   * @param port 0 for any free one
   * @param auditAll whether every request asks for an audit
   */
  public static ProxyServer start(InferenceClient client, int port, boolean auditAll)
      throws IOException {
    return start(client, port, auditAll, ProxyAccess.LOCAL);
  }

  /** The same with another address, allowed origins or an API key. */
  public static ProxyServer start(
      InferenceClient client, int port, boolean auditAll, ProxyAccess access) throws IOException {
    if (port < 0 || port > 0xffff) {
      throw new IllegalArgumentException("The port must be from 0 to 65535.");
    }
    var proxy = new ProxyServer(client, auditAll, access);
    try {
      var _ =
          proxy
              .server
              .requestHandler(request -> proxy.new Upload(request).read())
              .exceptionHandler(_ -> {})
              .listen(port, access.address().getHostAddress())
              .toCompletionStage()
              .toCompletableFuture()
              .join();
      proxy.workspaces.resume();
      return proxy;
    } catch (CompletionException e) {
      proxy.close();
      throw e.getCause() instanceof IOException cause ? cause : new IOException(e);
    }
  }

  /** The base URL for clients; it ends with {@code /v1}. */
  public URI baseUrl() {
    return URI.create("http://" + access.host() + ":" + server.actualPort() + "/v1");
  }

  @Override
  public void close() {
    workspaces.close();
    synchronized (this) {
      saveBudget();
      closed = true;
    }
    vertx.close().toCompletionStage().toCompletableFuture().join();
  }

  /**
   * Reads one request on the event loop. A refused body is read and dropped, because most clients
   * see only a reset if the connection closes while they write.
   */
  private final class Upload {
    private final HttpServerRequest request;
    private final VertxChannel channel;
    private final Reply reply;
    private final Buffer body = Buffer.buffer();
    private @Nullable RequestRefused refusal;
    private final String path;
    private final Map<String, String> fields = new HashMap<>();
    private int bytesMax;
    private boolean admitted;

    /** A request that is refused uses the owner's routes only for the form of its error. */
    private Workspaces.Workspace workspace = workspaces.of(NamedKey.OWNER);

    private String key = "";

    Upload(HttpServerRequest request) {
      this.request = request;
      this.path = ApiPaths.normalise(String.valueOf(request.path()));
      this.channel = new VertxChannel(request.response());
      this.reply = new Reply(channel);
      this.bytesMax =
          ProxyRoutes.takesImages(path) ? RequestImages.BODY_BYTES_MAX : Payload.BODY_BYTES_MAX;
    }

    void read() {
      long timeout = vertx.setTimer(UPLOAD_TIMEOUT.toMillis(), _ -> request.connection().close());
      try {
        admit();
        readQuery();
      } catch (RequestRefused refused) {
        refusal = refused;
      }
      if (admitted
          && path.equals("/v1/files")
          && request.method().name().equals("POST")
          && String.valueOf(request.getHeader("Content-Type")).startsWith("multipart/form-data")) {
        bytesMax = JsonLines.BYTES_MAX;
        request
            .setExpectMultipart(true)
            .uploadHandler(file -> fields.put("filename", file.handler(this::append).filename()));
      } else {
        request.handler(this::append);
      }
      var _ =
          request
              .end()
              .onComplete(upload -> {
                vertx.cancelTimer(timeout);
                if (upload.succeeded()) {
                  Thread.startVirtualThread(this::serve);
                } else {
                  leave();
                }
              });
    }

    private void admit() {
      access.checkOrigin(request.headers(), request.response().headers(), client.ledger().keys());
      if (isPreflight() || isGet("/v1/health")) {
        return;
      }
      key = access.checkKey(request.headers(), client.ledger().keys(), isPage());
      workspace = workspaces.of(key);
      admitted = slots.tryAcquire(key, 1);
      if (!admitted) {
        throw new RequestRefused(
            503, "BUSY", "", "The proxy has too many open requests. See --max-requests.");
      }
    }

    private void readQuery() {
      try {
        request.params().forEach(fields::putIfAbsent);
      } catch (IllegalArgumentException e) {
        throw RequestRefused.invalid("", "The URL's query is malformed: " + e.getMessage());
      }
    }

    private boolean isPage() {
      return isGet("/v1/usage");
    }

    private boolean isGet(String route) {
      return request.method().name().equals("GET") && path.equals(route);
    }

    private boolean isPreflight() {
      return request.method().name().equals("OPTIONS") && request.headers().contains("Origin");
    }

    private void append(Buffer piece) {
      if (!admitted || refusal != null || body.length() > bytesMax) {
        return;
      }
      if (memory.tryAcquire(key, piece.length())) {
        body.appendBuffer(piece);
      } else {
        refusal =
            new RequestRefused(
                503, "BUSY", "", "The proxy holds too many large requests. See --max-buffered.");
      }
    }

    private ProxyRoutes.Route route() {
      if (isGet("/v1/health")) {
        return ProxyRoutes.Route.released(
            call -> call.json(MarketApi.JSON.createObjectNode().put("status", "UP")));
      }
      if (isGet("/v1/metrics")) {
        return ProxyRoutes.Route.released(_ -> serveMetrics());
      }
      return JobRoutes.PATH.matcher(path).matches()
          ? ProxyRoutes.Route.of(_ -> serveJob())
          : workspace
              .routes()
              .find(request.method().name(), String.valueOf(request.path()), fields);
    }

    /** The figures cover all keys, so a named key may not read them. */
    private void serveMetrics() {
      if (!key.equals(NamedKey.OWNER)) {
        throw new RequestRefused(
            403, "FORBIDDEN", "", "Only the owner's key can read the metrics.");
      }
      reply.text(metrics.text());
    }

    private void serve() {
      ProxyRoutes.Route route = route();
      metrics.begin();
      long keepAlive =
          vertx.setPeriodic(client.settings().keepAlivePeriod.toMillis(), _ -> reply.keepAlive());
      try {
        if (refusal != null) {
          throw refusal;
        }
        if (!isPreflight()) {
          boolean audit =
              ProxyCall.asksForAudit(Optional.ofNullable(request.getHeader("Assay-Audit")));
          route
              .action()
              .accept(new ProxyCall(client, reply, body.getBytes(), audit || auditAll, key));
        }
      } catch (RuntimeException e) {
        RequestRefused refused =
            e instanceof RequestRefused known
                ? known
                : new RequestRefused(500, "INTERNAL", "", "The proxy failed: " + e);
        if (refused.status() == 401 && isPage()) {
          reply.header("WWW-Authenticate", "Basic realm=\"Enter your API key as the password\"");
        }
        metrics.fail(refused.status());
        route.fail(reply, String.valueOf(request.path()), refused);
      } finally {
        metrics.end();
        vertx.cancelTimer(keepAlive);
        leave();
        reply.end();
      }
    }

    private void serveJob() {
      boolean stores =
          request.method().name().equals("POST")
              && (path.equals("/v1/files") || path.equals("/v1/batches"));
      if (stores && !key.equals(NamedKey.OWNER)) {
        workspace.quota().add(this::runJobRoute);
      } else {
        runJobRoute();
      }
    }

    private void runJobRoute() {
      request.formAttributes().forEach(fields::putIfAbsent);
      workspace
          .jobs()
          .serve(
              new JobRoutes.Request(request.method().name(), path, fields, body.getBytes()),
              object -> reply.json(200, object),
              channel::file);
    }

    private void leave() {
      slots.release(key, admitted ? 1 : 0);
      memory.release(key, body.length());
    }
  }
}
