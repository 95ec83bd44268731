package network.assay.oracle.node.telemetry;

import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpFilter;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import network.assay.contracts.service.limit.ClientAddressResolver;
import network.assay.contracts.service.limit.RateLimiter;
import network.assay.contracts.service.telemetry.TelemetryHttp;
import network.assay.oracle.node.config.OracleConfig;
import network.assay.oracle.node.loop.EventLoop;
import network.assay.oracle.node.read.PublicApiFilter;
import org.apache.catalina.connector.Connector;
import org.apache.tomcat.util.threads.VirtualThreadExecutor;
import org.springframework.boot.tomcat.servlet.TomcatServletWebServerFactory;
import org.springframework.boot.web.server.WebServerFactoryCustomizer;

/** The public telemetry port. It serves only the telemetry routes. */
public final class TelemetryPort extends HttpFilter
    implements WebServerFactoryCustomizer<TomcatServletWebServerFactory> {
  private static final long serialVersionUID = 1L;

  /** No dots, escapes or semicolons, which could lead to another route. */
  private static final Pattern PATH =
      Pattern.compile(
          TelemetryHttp.ROOT
              + "/(beacon|batches|accepted|hours|inputs|measure|(inputs|signatures)/[0-9A-Za-z]+|(seed|holders|files)/[0-9]{1,9})");

  private final transient Connector connector = new Connector();

  private final transient Optional<RateLimiter<String>> limit;
  private final transient ClientAddressResolver clients;

  public TelemetryPort(OracleConfig.Telemetry config) {
    OracleConfig.Listen listen = config.listen();
    limit =
        Optional.of(config.perMinute())
            .filter(requests -> requests > 0)
            .map(RateLimiter::perMinute);
    clients = ClientAddressResolver.trusting(config.trustedProxies());
    connector.setPort(listen.port());
    connector.getProtocolHandler().setExecutor(new VirtualThreadExecutor("telemetry-"));
    Map.of(
            "address", listen.host(),
            "maxConnections", Integer.toString(2_048 + config.measuredDevicesMax()),
            "acceptCount", "1024",
            "connectionTimeout", "10000",
            "maxKeepAliveRequests", "-1",
            "maxHttpRequestHeaderSize", "4096")
        .forEach((name, value) -> {
          if (!connector.setProperty(name, value)) {
            throw new IllegalStateException("Tomcat does not know the property " + name + ".");
          }
        });
  }

  @Override
  public void customize(TomcatServletWebServerFactory factory) {
    factory.addAdditionalConnectors(connector);
  }

  /** Known once the server runs. */
  public int port() {
    return connector.getLocalPort();
  }

  @Override
  protected void doFilter(
      HttpServletRequest request, HttpServletResponse response, FilterChain chain)
      throws IOException, ServletException {
    long waitS =
        limit
            .filter(_ -> request.getLocalPort() == port())
            .map(bucket -> bucket.retryAfterS(clients.key(request), EventLoop.monotonicMs()))
            .orElse(0L);
    if (waitS > 0) {
      response.setHeader("Retry-After", Long.toString(waitS));
      PublicApiFilter.refuse(
          response,
          429,
          "TOO_MANY_QUESTIONS",
          "The rate limit is exceeded. Retry in " + waitS + " s.");
    } else if (request.getLocalPort() == port()
        && !PATH.matcher(request.getRequestURI()).matches()) {
      PublicApiFilter.refuse(response, 404, "NO_SUCH_PAGE", "This is not a telemetry route.");
    } else {
      chain.doFilter(request, response);
    }
  }
}
