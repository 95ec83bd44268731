package network.assay.coordinator.app.services;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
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

  private static final Reply NO_MACHINE =
      new Reply(503, Map.of("Retry-After", "5"), "No machine serves this address now.");
  private static final Reply NO_TOKEN =
      new Reply(
          401,
          Map.of("WWW-Authenticate", "Bearer"),
          "This service is private. Send its token as a bearer token or in the header %s, or open %sTOKEN."
              .formatted(Credential.HEADER, LOGIN));

  /** A provider's worker would stay in the browser after a move, and see every later login. */
  private static final Reply NO_WORKER =
      new Reply(403, Map.of(), "A private service cannot install a service worker.");

  /** Caddy passes the request on after the status 200, and shows any other reply to the visitor. */
  private record Reply(int status, Map<String, String> headers, String text) {}

  private final ServiceDirectory directory;
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final HttpServer server;

  public Gate(ServiceDirectory directory) throws IOException {
    this.directory = directory;
    this.server =
        HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), BACKLOG);
    server.createContext("/certificate", call -> send(call, certificate(call.getRequestURI())));
    server.createContext("/request", call -> send(call, request(call.getRequestHeaders())));
    server.setExecutor(threads);
    server.start();
  }

  int port() {
    return server.getAddress().getPort();
  }

  private Reply certificate(URI question) {
    String hostName = Objects.toString(question.getQuery(), "").replaceFirst("^domain=", "");
    return new Reply(directory.find(hostName).isPresent() ? 200 : 404, Map.of(), "");
  }

  private Reply request(Headers headers) {
    String hostName = Objects.toString(headers.getFirst("Assay-Host"), "").toLowerCase(Locale.ROOT);
    Optional<HostedService> service = directory.find(hostName);
    List<Replica> replicas = service.map(found -> found.answeringTo(hostName)).orElse(List.of());
    if (replicas.isEmpty()) {
      return NO_MACHINE;
    }
    String uri = Objects.toString(headers.getFirst("Assay-Uri"), "");
    if (uri.startsWith(LOGIN)) {
      return login(
          new Credential(Credential.Source.COOKIE, uri.substring(LOGIN.length())), replicas);
    }
    if (headers.containsKey("Service-Worker")
        && replicas.stream().anyMatch(each -> !each.admits(Optional.empty()))) {
      return NO_WORKER;
    }
    Optional<Credential> credential =
        Credential.of(headers, hostName).stream().filter(each -> opens(each, replicas)).findFirst();
    Optional<String> tokenHash = credential.map(Credential::hash);
    List<Replica> allowed = replicas.stream().filter(each -> each.admits(tokenHash)).toList();
    return allowed.isEmpty() ? NO_TOKEN : route(service.orElseThrow(), allowed, credential);
  }

  private static boolean opens(Credential credential, List<Replica> replicas) {
    Optional<String> hash = Optional.of(credential.hash());
    return replicas.stream().anyMatch(each -> each.rental().terms().tokenHash().equals(hash));
  }

  private static Reply login(Credential given, List<Replica> replicas) {
    if (!given.token().matches("[\\w-]+") || !opens(given, replicas)) {
      return NO_TOKEN;
    }
    String cookie =
        "%s=%s; Path=/; Secure; HttpOnly; SameSite=Lax; Max-Age=%d"
            .formatted(Credential.COOKIE, given.token(), COOKIE_AGE.toSeconds());
    return new Reply(
        303, Map.of("Location", "/", "Set-Cookie", cookie, "Referrer-Policy", "no-referrer"), "");
  }

  /** Only admitted requests count, so that nobody without the token can use up the limits. */
  private static Reply route(
      HostedService service, List<Replica> allowed, Optional<Credential> credential) {
    Optional<Replica> chosen = service.choose(allowed);
    if (chosen.isEmpty()) {
      return NO_MACHINE;
    }
    Optional<String> limit = service.limits().admitRequest();
    if (limit.isPresent()) {
      return new Reply(429, Map.of("Retry-After", "1"), limit.get());
    }
    return new Reply(
        200,
        Map.of(
            "Assay-Socket", chosen.get().socketPath().toString(),
            "Assay-Credential", credential.map(each -> each.source().name()).orElse("NONE")),
        "");
  }

  private static void send(HttpExchange call, Reply reply) throws IOException {
    try (call) {
      reply.headers().forEach(call.getResponseHeaders()::set);
      call.getResponseHeaders().set("Cache-Control", "no-store");
      if (reply.text().isEmpty()) {
        call.sendResponseHeaders(reply.status(), -1);
        return;
      }
      byte[] body = (reply.text() + "\n").getBytes(UTF_8);
      call.getResponseHeaders().set("Content-Type", "text/plain; charset=utf-8");
      call.sendResponseHeaders(reply.status(), body.length);
      call.getResponseBody().write(body);
    }
  }

  @Override
  public void close() {
    server.stop(0);
    threads.shutdownNow();
  }
}
