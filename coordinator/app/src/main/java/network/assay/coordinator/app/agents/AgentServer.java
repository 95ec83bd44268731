package network.assay.coordinator.app.agents;

import io.grpc.BindableService;
import io.grpc.Server;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import network.assay.contracts.service.NodeCertificate;
import network.assay.contracts.service.Tls;
import org.springframework.boot.web.server.context.WebServerApplicationContext;
import org.springframework.context.SmartLifecycle;

/** Serves agents over TLS with a key that they pin. */
public final class AgentServer implements SmartLifecycle, AutoCloseable {

  private static final int CALLS_PER_CONNECTION_MAX = 16;

  private final Server server;
  private final ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor();

  public AgentServer(
      List<? extends BindableService> services,
      NodeCertificate certificate,
      String host,
      int port) {
    try {
      this.server =
          NettyServerBuilder.forAddress(new InetSocketAddress(host, port))
              // Agents show no certificate: their device key signs inside.
              .sslContext(Tls.serverForAll(certificate, pin -> false))
              .executor(executor)
              .maxInboundMessageSize(MessageLimits.RESULT_BYTES_MAX)
              .addStreamTracerFactory(new MessageLimits())
              .addStreamTracerFactory(new StreamResets())
              .maxConcurrentCallsPerConnection(CALLS_PER_CONNECTION_MAX)
              // A machine that vanished without a word must not be given work for long.
              .keepAliveTime(10, TimeUnit.SECONDS)
              .keepAliveTimeout(5, TimeUnit.SECONDS)
              .permitKeepAliveTime(5, TimeUnit.SECONDS)
              .permitKeepAliveWithoutCalls(true)
              .handshakeTimeout(10, TimeUnit.SECONDS)
              .addServices(services.stream().map(BindableService::bindService).toList())
              .build()
              .start();
    } catch (IOException e) {
      executor.close();
      throw new UncheckedIOException("cannot serve agents on " + host + ":" + port, e);
    }
  }

  public int port() {
    return server.getPort();
  }

  /** Closes the port. Running calls go on, and agents send their next ones to another replica. */
  public void refuseNewCalls() {
    server.shutdown();
  }

  /**
   * Stops after the HTTP server's grace period, but before that closes its connections. Devices
   * would otherwise bill the unfinished answers as cancelled by their consumers.
   */
  @Override
  public int getPhase() {
    return WebServerApplicationContext.GRACEFUL_SHUTDOWN_PHASE - 1;
  }

  /** The constructor has started it. */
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
    server.shutdownNow();
    try {
      server.awaitTermination(5, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    executor.shutdownNow();
  }
}
