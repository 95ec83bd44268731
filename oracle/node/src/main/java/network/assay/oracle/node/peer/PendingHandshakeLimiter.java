package network.assay.oracle.node.peer;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.ServerTransportFilter;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandler.Sharable;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.MultiThreadIoEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.ServerChannel;
import io.grpc.netty.shaded.io.netty.channel.epoll.Epoll;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollIoHandler;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollServerSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.nio.NioIoHandler;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioServerSocketChannel;
import java.net.SocketAddress;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.concurrent.ThreadFactory;
import org.jspecify.annotations.Nullable;

/**
 * Limits the pending TLS handshakes by closing the oldest. An honest handshake takes only
 * milliseconds, so an attacker's silent connections cannot lock clients out.
 */
@Sharable
final class PendingHandshakeLimiter extends ChannelInboundHandlerAdapter {
  private static final ThreadFactory THREADS =
      Thread.ofPlatform().daemon(true).name("assay-door-", 0).factory();

  /** Netty thread groups that all servers of the process share. Threads start on first use. */
  private static final EventLoopGroup ACCEPTING = loops(1);

  private static final EventLoopGroup SERVING =
      loops(Math.max(2, Runtime.getRuntime().availableProcessors()));

  private final int waitingMax;
  private final Runnable crowdedOut;
  private final SequencedMap<SocketAddress, Channel> waiting = new LinkedHashMap<>();

  private PendingHandshakeLimiter(int waitingMax, Runnable crowdedOut) {
    this.waitingMax = waitingMax;
    this.crowdedOut = crowdedOut;
  }

  private static EventLoopGroup loops(int threads) {
    return Epoll.isAvailable()
        ? new MultiThreadIoEventLoopGroup(threads, THREADS, EpollIoHandler.newFactory())
        : new MultiThreadIoEventLoopGroup(threads, THREADS, NioIoHandler.newFactory());
  }

  /**
   * Installs a limiter on a server.
   *
   * @param crowdedOut runs for each connection closed because too many handshakes are pending
   */
  static NettyServerBuilder before(NettyServerBuilder server, int waitingMax, Runnable crowdedOut) {
    PendingHandshakeLimiter doorstep = new PendingHandshakeLimiter(waitingMax, crowdedOut);
    return server
        .bossEventLoopGroup(ACCEPTING)
        .workerEventLoopGroup(SERVING)
        .channelFactory(doorstep::open)
        .addTransportFilter(
            new ServerTransportFilter() {
              @Override
              public Attributes transportReady(Attributes connection) {
                doorstep.entered(connection.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR));
                return connection;
              }
            });
  }

  private ServerChannel open() {
    ServerChannel listener =
        Epoll.isAvailable() ? new EpollServerSocketChannel() : new NioServerSocketChannel();
    listener.pipeline().addLast(this);
    return listener;
  }

  /** On a listening channel, each message that is read is a newly accepted connection. */
  @Override
  public void channelRead(ChannelHandlerContext context, Object accepted) {
    if (accepted instanceof Channel connection) {
      arrived(connection);
    }
    context.fireChannelRead(accepted);
  }

  private void arrived(Channel connection) {
    SocketAddress from = connection.remoteAddress();
    if (from == null) {
      return; // The connection is already closed.
    }
    Channel oldest = null;
    synchronized (waiting) {
      waiting.put(from, connection);
      if (waiting.size() > waitingMax) {
        oldest = waiting.pollFirstEntry().getValue();
      }
    }
    var _ = connection.closeFuture().addListener(_ -> left(from, connection));
    if (oldest != null) {
      crowdedOut.run();
      var _ = oldest.close();
    }
  }

  private void entered(@Nullable SocketAddress from) {
    synchronized (waiting) {
      waiting.remove(from);
    }
  }

  private void left(SocketAddress from, Channel connection) {
    synchronized (waiting) {
      waiting.remove(from, connection);
    }
  }
}
