package network.assay.coordinator.app.services;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import network.assay.contracts.protocol.service.internal.ServiceTerms;

/**
 * Answers Caddy's two questions, on a loopback port: whether a name may get a certificate, and
 * which machine gets a request. It works from memory, and shares no thread with the HTTP API.
 */
public final class Gate implements AutoCloseable {
  private static final int BACKLOG = 1_024;
  private static final String LOGIN = ServiceTerms.LOGIN_PATH + "?token=";
  private static final Duration COOKIE_AGE = Duration.ofDays(30);
  private static final Duration PREFLIGHT_AGE = Duration.ofHours(2);

  /** Keeps a visitor with one replica, because many apps hold a session in memory. */
  private static final String REPLICA_COOKIE = "__Host-assay-replica";

  private static final GateReply NO_MACHINE =
      new GateReply(503, Map.of("Retry-After", "5"), "No machine serves this address now.");
  private static final GateReply NO_TOKEN =
      new GateReply(
          401,
          Map.of("WWW-Authenticate", "Bearer"),
          "This service is private. Send its token as a bearer token or in the header %s, or open %sTOKEN."
              .formatted(Credential.HEADER, LOGIN));

  /** A provider's worker would stay in the browser after a move, and see every later login. */
  private static final GateReply NO_WORKER =
      new GateReply(403, Map.of(), "A private service cannot install a service worker.");

  private final ServiceDirectory directory;
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final HttpServer server;

  public Gate(ServiceDirectory directory) throws IOException {
    this.directory = directory;
    this.server =
        HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), BACKLOG);
    server.createContext(
        "/certificate", closing(call -> certificate(call.getRequestURI()).send(call)));
    server.createContext("/request", closing(this::request));
    server.setExecutor(threads);
    server.start();
  }

  int port() {
    return server.getAddress().getPort();
  }

  private GateReply certificate(URI question) {
    String hostName = Objects.toString(question.getQuery(), "").replaceFirst("^domain=", "");
    return new GateReply(directory.find(hostName).isPresent() ? 200 : 404, Map.of(), "");
  }

  private void request(HttpExchange call) throws IOException {
    Headers headers = call.getRequestHeaders();
    String hostName = header(headers, "Assay-Host").toLowerCase(Locale.ROOT);
    Optional<HostedService> service = directory.find(hostName);
    List<Replica> replicas = service.map(found -> found.answeringTo(hostName)).orElse(List.of());
    Optional<Credential> credential =
        Credential.of(headers, hostName).stream().filter(each -> opens(each, replicas)).findFirst();
    Optional<String> tokenHash = credential.map(Credential::hash);
    List<Replica> allowed = replicas.stream().filter(each -> each.admits(tokenHash)).toList();
    Optional<GateReply> own = ownReply(headers, replicas, !allowed.isEmpty());
    if (own.isPresent()) {
      own.get().send(call);
    } else {
      try {
        route(call, service.orElseThrow(), allowed, credential);
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /** The reply to a request that no replica gets. */
  private static Optional<GateReply> ownReply(
      Headers headers, List<Replica> replicas, boolean isAdmitted) {
    if (!isAdmitted && isPreflight(headers)) {
      return Optional.of(preflight(headers));
    }
    if (replicas.isEmpty()) {
      return Optional.of(NO_MACHINE);
    }
    String uri = header(headers, "Assay-Uri");
    if (uri.startsWith(LOGIN)) {
      var given = new Credential(Credential.Source.COOKIE, uri.substring(LOGIN.length()));
      return Optional.of(login(given, replicas));
    }
    if (headers.containsKey("Service-Worker")
        && replicas.stream().anyMatch(each -> !each.admits(Optional.empty()))) {
      return Optional.of(NO_WORKER);
    }
    return isAdmitted ? Optional.empty() : Optional.of(NO_TOKEN);
  }

  private static String header(Headers headers, String name) {
    return Objects.toString(headers.getFirst(name), "");
  }

  private static boolean isPreflight(Headers headers) {
    return header(headers, "Assay-Method").equals("OPTIONS")
        && headers.containsKey("Access-Control-Request-Method");
  }

  /** A browser's preflight never has the token. The request that follows it still needs one. */
  private static GateReply preflight(Headers headers) {
    return new GateReply(
        204,
        Map.of(
            "Access-Control-Allow-Methods", "*",
            "Access-Control-Allow-Headers", header(headers, "Access-Control-Request-Headers"),
            "Access-Control-Max-Age", Long.toString(PREFLIGHT_AGE.toSeconds())),
        "");
  }

  private static boolean opens(Credential credential, List<Replica> replicas) {
    Optional<String> hash = Optional.of(credential.hash());
    return replicas.stream().anyMatch(each -> each.rental().terms().tokenHash().equals(hash));
  }

  private static GateReply login(Credential given, List<Replica> replicas) {
    if (!given.token().matches("[\\w-]+") || !opens(given, replicas)) {
      return NO_TOKEN;
    }
    String cookie =
        "%s=%s; Path=/; Secure; HttpOnly; SameSite=Lax; Max-Age=%d"
            .formatted(Credential.COOKIE, given.token(), COOKIE_AGE.toSeconds());
    return new GateReply(
        303, Map.of("Location", "/", "Set-Cookie", cookie, "Referrer-Policy", "no-referrer"), "");
  }

  /** Only admitted requests count, so that nobody without the token can use up the limits. */
  private static void route(
      HttpExchange call,
      HostedService service,
      List<Replica> allowed,
      Optional<Credential> credential)
      throws IOException, InterruptedException {
    Optional<String> limit = service.limits().admitRequest();
    if (limit.isPresent()) {
      tooMany(limit.get()).send(call);
      return;
    }
    Optional<String> earlier = Credential.cookie(call.getRequestHeaders(), REPLICA_COOKIE);
    Optional<Replica> chosen = service.await(allowed, earlier);
    if (chosen.isEmpty()) {
      NO_MACHINE.send(call);
    } else if (service.limits().isCrowded()) {
      GateReply reply = admission(chosen.get(), ReplicaSocket.Use.CROWDED, credential, earlier);
      sendWithinShare(call, service.limits().visitors(), reply);
    } else {
      admission(chosen.get(), ReplicaSocket.Use.ORDINARY, credential, earlier).send(call);
    }
  }

  private static GateReply tooMany(String limit) {
    return new GateReply(429, Map.of("Retry-After", "1"), limit);
  }

  /** The Caddyfile reads these headers. */
  private static GateReply admission(
      Replica replica,
      ReplicaSocket.Use use,
      Optional<Credential> credential,
      Optional<String> earlier) {
    String cookie =
        "%s=%s; Path=/; Secure; HttpOnly; SameSite=Lax".formatted(REPLICA_COOKIE, replica.id());
    return new GateReply(
        200,
        Map.of(
            "Assay-Socket", replica.socketName(use),
            "Assay-Port", Integer.toString(replica.rental().terms().port()),
            "Assay-Cookie", earlier.equals(Optional.of(replica.id())) ? "NONE" : cookie,
            "Assay-Credential", credential.map(each -> each.source().name()).orElse("NONE")),
        "");
  }

  private static void sendWithinShare(HttpExchange call, VisitorShares shares, GateReply admission)
      throws IOException, InterruptedException {
    String visitor = VisitorShares.visitorOf(header(call.getRequestHeaders(), "Assay-Visitor"));
    if (!shares.take(visitor)) {
      tooMany(shares.limit()).send(call);
      return;
    }
    try {
      admission.sendAndAwaitEnd(call);
    } finally {
      shares.release(visitor);
    }
  }

  private static HttpHandler closing(HttpHandler handler) {
    return call -> {
      try (call) {
        handler.handle(call);
      }
    };
  }

  @Override
  public void close() {
    server.stop(0);
    threads.shutdownNow();
  }
}
