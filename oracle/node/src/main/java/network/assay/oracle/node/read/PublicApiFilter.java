package network.assay.oracle.node.read;

import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpFilter;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import network.assay.contracts.service.Json;
import network.assay.contracts.service.limit.ClientAddressResolver;
import network.assay.contracts.service.limit.RateLimiter;
import network.assay.oracle.node.config.OracleConfig;
import network.assay.oracle.node.loop.EventLoop;
import org.apache.catalina.connector.Connector;
import org.springframework.boot.tomcat.servlet.TomcatServletWebServerFactory;
import org.springframework.boot.web.server.WebServerFactoryCustomizer;

/**
 * Opens and guards the port of the public read-only API. It allows only GET requests under {@code
 * /v1}, rate-limits each IP address, and sets the CORS headers. Health, metrics and commands are
 * not served on this port.
 */
public final class PublicApiFilter extends HttpFilter
    implements WebServerFactoryCustomizer<TomcatServletWebServerFactory> {
  private static final long serialVersionUID = 1L;
  private static final int CONNECTIONS_MAX = 512;
  private static final String ALL = "*";

  private final transient Connector connector;
  private final transient RateLimiter<String> limit;
  private final transient ClientAddressResolver clients;
  private final List<String> origins;

  public PublicApiFilter(OracleConfig.Api api) {
    this.connector = new Connector();
    this.connector.setPort(api.listen().port());
    boolean known =
        connector.setProperty("address", api.listen().host())
            && connector.setProperty("maxConnections", "" + CONNECTIONS_MAX)
            && connector.setProperty("connectionTimeout", "10000")
            && connector.setProperty("maxHttpRequestHeaderSize", "8192");
    if (!known) {
      throw new IllegalStateException("Tomcat does not know a property of its connector");
    }
    this.limit = RateLimiter.perMinute(api.perMinute());
    this.clients = ClientAddressResolver.trusting(api.trustedProxies());
    this.origins = api.origins();
  }

  @Override
  public void customize(TomcatServletWebServerFactory factory) {
    factory.addAdditionalConnectors(connector);
  }

  /** Returns the bound port, which is valid once the server has started. */
  public int port() {
    return connector.getLocalPort();
  }

  @Override
  protected void doFilter(
      HttpServletRequest request, HttpServletResponse response, FilterChain chain)
      throws IOException, ServletException {
    if (request.getLocalPort() != port()) {
      chain.doFilter(request, response);
      return;
    }
    allow(request, response);
    if (request.getMethod().equals("OPTIONS")) {
      response.setHeader("Access-Control-Allow-Methods", "GET");
      response.setHeader("Access-Control-Allow-Headers", "Last-Event-ID");
      response.setHeader("Access-Control-Max-Age", "86400");
      response.setStatus(204);
      return;
    }
    long waitS = limit.retryAfterS(clients.key(request), EventLoop.monotonicMs());
    if (waitS > 0) {
      response.setHeader("Retry-After", Long.toString(waitS));
      refuse(
          response,
          429,
          "TOO_MANY_QUESTIONS",
          "The rate limit is exceeded. Retry in " + waitS + " s.");
    } else if (!request.getMethod().equals("GET")) {
      refuse(response, 405, "WRONG_METHOD", "This API is read-only.");
    } else if (!request.getRequestURI().startsWith("/v1/")) {
      refuse(response, 404, "NO_SUCH_PAGE", "This path does not exist.");
    } else {
      chain.doFilter(request, response);
    }
  }

  private void allow(HttpServletRequest request, HttpServletResponse response) {
    String origin = request.getHeader("Origin");
    if (origins.contains(ALL)) {
      response.setHeader("Access-Control-Allow-Origin", ALL);
    } else {
      response.setHeader("Vary", "Origin");
      if (origin != null && origins.contains(origin)) {
        response.setHeader("Access-Control-Allow-Origin", origin);
      }
    }
  }

  /** Writes an RFC 9457 error response, for use in servlet filters. */
  public static void refuse(HttpServletResponse response, int status, String reason, String detail)
      throws IOException {
    response.setStatus(status);
    response.setContentType("application/problem+json");
    response
        .getOutputStream()
        .write(
            Json.writePretty(Responses.Problem.of(status, reason, detail))
                .getBytes(StandardCharsets.UTF_8));
  }
}
