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

/** TLS 1.3 over Netty; who may connect is decided by the key alone. */
public final class PinnedTls implements PeerTransport {
  private static final int METADATA_BYTES_MAX = 8 * 1024;
  private static final int CALLS_PER_CONNECTION_MAX = 64;

  /** Handshakes at once: of all oracles of the largest committee, several times over. */
  static final int PEERS_WAITING_MAX = 256;

  /** Of agents that come back together; some 30 KiB each. */
  private static final int AGENTS_WAITING_MAX = 1_024;

  /**
   * As much as a link has under way. Where none is named gRPC finds one by pings, which double the
   * packets of a vote.
   */
  private static final int WINDOW_BYTES = 1024 * 1024;

  private final NodeCertificate own;
  private final Executor executor;
  private final List<ServerInterceptor> onIngress;

  /**
   * @param executor runs what calls ask for; may block
   * @param onIngress see every call on the ingress port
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
        .disableRetry() // a link sends again by itself
        .directExecutor(); // and never waits in what it does with an answer
  }

  @Override
  public ServerBuilder<?> forPeers(
      String host, int port, Predicate<Bytes32> clientPins, Runnable crowdedOut) {
    return PendingHandshakeLimiter.before(
        server(host, port, Tls.serverForPeers(own, clientPins)), PEERS_WAITING_MAX, crowdedOut);
  }

  @Override
  public ServerBuilder<?> forAgents(String host, int port, Runnable crowdedOut) {
    // A key that an agent shows is neither asked for nor believed: its messages are signed.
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
