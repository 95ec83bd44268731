package network.assay.coordinator.app.agents;

import io.grpc.BindableService;
import io.grpc.Server;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import network.assay.contracts.service.NodeCertificate;
import network.assay.contracts.service.Tls;
import org.springframework.boot.web.server.context.WebServerApplicationContext;
import org.springframework.context.SmartLifecycle;

/** The gRPC server for agents. It uses TLS with a key whose hash the agents pin. */
public final class AgentServer implements SmartLifecycle, AutoCloseable {

  private static final int CALLS_PER_CONNECTION_MAX = 16;

  private final List<? extends BindableService> services;
  private final NodeCertificate certificate;
  private final String host;

  /** The servers started so far. Only the last accepts calls; earlier ones finish running calls. */
  private final List<Server> servers = new CopyOnWriteArrayList<>();

  private final int port;
  private final ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor();

  public AgentServer(
      List<? extends BindableService> services,
      NodeCertificate certificate,
      String host,
      int port) {
    this.services = services;
    this.certificate = certificate;
    this.host = host;
    this.port = listen(port);
  }

  private int listen(int wanted) {
    try {
      Server server =
          NettyServerBuilder.forAddress(new InetSocketAddress(host, wanted))
              // Agents send no client certificate. They sign their messages instead.
              .sslContext(Tls.serverForAll(certificate, pin -> false))
              .executor(executor)
              .maxInboundMessageSize(MessageLimits.RESULT_BYTES_MAX)
              .addStreamTracerFactory(new MessageLimits())
              .addStreamTracerFactory(new StreamResets())
              .maxConcurrentCallsPerConnection(CALLS_PER_CONNECTION_MAX)
              // Detect dead machines quickly, so that they stop getting work.
              .keepAliveTime(10, TimeUnit.SECONDS)
              .keepAliveTimeout(5, TimeUnit.SECONDS)
              .permitKeepAliveTime(5, TimeUnit.SECONDS)
              .permitKeepAliveWithoutCalls(true)
              .handshakeTimeout(10, TimeUnit.SECONDS)
              .addServices(services.stream().map(BindableService::bindService).toList())
              .build()
              .start();
      servers.add(server);
      return server.getPort();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot serve agents on " + host + ":" + wanted, e);
    }
  }

  public int port() {
    return port;
  }

  /** Closes the port. Running calls go on, and agents send their next ones to another replica. */
  public void refuseNewCalls() {
    servers.getLast().shutdown();
  }

  public void acceptNewCalls() {
    int _ = listen(port);
  }

  /**
   * Returns the Spring lifecycle phase. This server stops after the HTTP server's grace period, but
   * before the HTTP connections close. Otherwise devices would treat unfinished responses as
   * cancelled by their consumers, and charge for them.
   */
  @Override
  public int getPhase() {
    return WebServerApplicationContext.GRACEFUL_SHUTDOWN_PHASE - 1;
  }

  /** Does nothing, because the constructor starts the server. */
  @Override
  public void start() {}

  @Override
  public boolean isRunning() {
    return !executor.isShutdown();
  }

  @Override
  public void stop() {
    close();
  }

  @Override
  public void close() {
    servers.forEach(Server::shutdownNow);
    try {
      for (Server server : servers) {
        server.awaitTermination(5, TimeUnit.SECONDS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    executor.shutdownNow();
  }
}
