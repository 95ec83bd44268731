package network.assay.coordinator.app.services;

import io.grpc.Codec;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.DecompressorRegistry;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.MultiThreadIoEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.nio.NioIoHandler;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioServerSocketChannel;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import network.assay.contracts.protocol.service.internal.ServiceTerms;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.NodeCertificate;
import network.assay.contracts.service.Tls;
import network.assay.contracts.wire.AgentServicesGrpc;
import network.assay.contracts.wire.ServiceCall;
import network.assay.contracts.wire.ServiceData;
import network.assay.coordinator.app.agents.StreamResets;

/**
 * The gRPC port at which agents take visitors' connections. It has its own network thread, so that
 * no traffic here delays the agents' other calls.
 */
public final class RelayServer implements AutoCloseable {
  private static final Metadata.Key<String> HEADER =
      Metadata.Key.of(ServiceTerms.TICKET_HEADER, Metadata.ASCII_STRING_MARSHALLER);
  private static final Context.Key<String> TICKET = Context.keyWithDefault("ticket", "");

  /** Visitors' connections, with room for health checks and for those that are closing. */
  private static final int CALLS_MAX = ServiceTerms.CONNECTIONS_MAX + 16;

  final Tickets<ServiceCall> rentals = new Tickets<>();
  final Tickets<ServiceData> connections = new Tickets<>();

  private final EventLoopGroup thread =
      new MultiThreadIoEventLoopGroup(
          1,
          Thread.ofPlatform().daemon().name("service-relay").factory(),
          NioIoHandler.newFactory());
  private final Server server;

  public RelayServer(NodeCertificate certificate, String host, int port) {
    try {
      this.server =
          NettyServerBuilder.forAddress(new InetSocketAddress(host, port))
              .sslContext(Tls.serverForAll(certificate, _ -> false))
              .channelType(NioServerSocketChannel.class)
              .bossEventLoopGroup(thread)
              .workerEventLoopGroup(thread)
              .directExecutor()
              .decompressorRegistry(
                  DecompressorRegistry.emptyInstance().with(Codec.Identity.NONE, false))
              .flowControlWindow(ServiceTerms.WINDOW_BYTES)
              .maxInboundMessageSize(ServiceTerms.CHUNK_BYTES + 16)
              .maxConcurrentCallsPerConnection(CALLS_MAX)
              .addStreamTracerFactory(new StreamResets())
              .keepAliveTime(10, TimeUnit.SECONDS)
              .keepAliveTimeout(10, TimeUnit.SECONDS)
              .permitKeepAliveTime(5, TimeUnit.SECONDS)
              .maxConnectionIdle(1, TimeUnit.MINUTES)
              .addService(ServerInterceptors.intercept(new Calls(), new TicketReader()))
              .build()
              .start();
    } catch (IOException e) {
      stopThread();
      throw new ConfigProblem("Cannot listen on services.relayPort " + host + ":" + port + ".", e);
    }
  }

  public int port() {
    return server.getPort();
  }

  private final class Calls extends AgentServicesGrpc.AgentServicesImplBase {
    @Override
    public StreamObserver<ServiceCall> attach(StreamObserver<ServiceCall> reply) {
      return redeem(rentals, reply);
    }

    @Override
    public StreamObserver<ServiceData> connect(StreamObserver<ServiceData> reply) {
      return redeem(connections, reply);
    }
  }

  private static <T> StreamObserver<T> redeem(Tickets<T> tickets, StreamObserver<T> reply) {
    AgentStream<T> stream = new AgentStream<>(reply);
    if (!tickets.redeem(TICKET.get(), stream)) {
      reply.onError(Status.NOT_FOUND.withDescription("unknown ticket").asRuntimeException());
    }
    return stream;
  }

  private static final class TicketReader implements ServerInterceptor {
    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
        ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
      Context withTicket = Context.current().withValue(TICKET, headers.get(HEADER));
      return Contexts.interceptCall(withTicket, call, headers, next);
    }
  }

  /** Closes the port, and tells agents to make their next calls on a new connection. */
  void stopListening() {
    server.shutdown();
  }

  boolean hasEnded() {
    return server.isTerminated();
  }

  private void stopThread() {
    var _ = thread.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
  }

  @Override
  public void close() {
    server.shutdownNow();
    stopThread();
  }
}
