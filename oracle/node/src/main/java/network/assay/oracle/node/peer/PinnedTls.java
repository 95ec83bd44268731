package network.assay.oracle.node.peer;

import io.grpc.ManagedChannelBuilder;
import io.grpc.ServerBuilder;
import io.grpc.ServerInterceptor;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.service.NodeCertificate;
import network.assay.contracts.service.Tls;

/** TLS 1.3 over Netty, with peers authenticated only by their pinned keys. */
public final class PinnedTls implements PeerTransport {
  private static final int METADATA_BYTES_MAX = 8 * 1024;
  private static final int CALLS_PER_CONNECTION_MAX = 64;

  /** The limit on pending peer handshakes: several times the size of the largest committee. */
  static final int PEERS_WAITING_MAX = 256;

  /** The limit on pending agent handshakes, which take about 30 KiB each. */
  private static final int AGENTS_WAITING_MAX = 1_024;

  /**
   * The HTTP/2 flow-control window, equal to {@code PeerLink}'s limit on bytes in flight. Without a
   * fixed value, gRPC tunes the window with pings, which double the packets per vote.
   */
  private static final int WINDOW_BYTES = 1024 * 1024;

  private final NodeCertificate own;
  private final Executor executor;
  private final List<ServerInterceptor> onIngress;

  /**
   * @param executor runs the handlers of calls, which may block
   * @param onIngress interceptors for every call on the public port
   */
  public PinnedTls(NodeCertificate own, Executor executor, ServerInterceptor... onIngress) {
    this.onIngress = List.of(onIngress);
    this.own = own;
    this.executor = executor;
  }

  @Override
  public ManagedChannelBuilder<?> toPeer(String host, int port, Predicate<Bytes32> serverPins) {
    return NettyChannelBuilder.forAddress(host, port)
        .sslContext(Tls.clientTo(serverPins, own))
        .flowControlWindow(WINDOW_BYTES)
        .disableRetry() // PeerLink does its own retries.
        .directExecutor(); // PeerLink's callbacks never block.
  }

  @Override
  public ServerBuilder<?> forPeers(
      String host, int port, Predicate<Bytes32> clientPins, Runnable crowdedOut) {
    return PendingHandshakeLimiter.before(
        server(host, port, Tls.serverForPeers(own, clientPins)), PEERS_WAITING_MAX, crowdedOut);
  }

  @Override
  public ServerBuilder<?> forAgents(String host, int port, Runnable crowdedOut) {
    // Agents need no TLS client key, because their messages are signed.
    NettyServerBuilder ingress = server(host, port, Tls.serverForAll(own, pin -> true));
    onIngress.forEach(ingress::intercept);
    return PendingHandshakeLimiter.before(ingress, AGENTS_WAITING_MAX, crowdedOut);
  }

  private NettyServerBuilder server(String host, int port, SslContext context) {
    return NettyServerBuilder.forAddress(new InetSocketAddress(host, port))
        .sslContext(context)
        .executor(executor)
        .flowControlWindow(WINDOW_BYTES)
        .maxInboundMetadataSize(METADATA_BYTES_MAX)
        .maxConcurrentCallsPerConnection(CALLS_PER_CONNECTION_MAX)
        .handshakeTimeout(10, TimeUnit.SECONDS)
        .permitKeepAliveTime(5, TimeUnit.SECONDS)
        .permitKeepAliveWithoutCalls(true)
        .maxConnectionIdle(10, TimeUnit.MINUTES);
  }
}
