package network.assay.oracle.node.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Server;
import io.grpc.ServerInterceptors;
import io.grpc.ServerTransportFilter;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import network.assay.contracts.wire.Accepted;
import network.assay.contracts.wire.OracleAuditsGrpc;
import network.assay.contracts.wire.ResponseOpening;
import network.assay.oracle.node.metrics.Metrics;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A server on loopback that treats each connection as another peer. */
class FairCallsTest {
  private static final int USUAL_BYTES = 1_000;
  private static final Duration NEVER = Duration.ofHours(1);

  private final List<Server> servers = new ArrayList<>();
  private final List<ManagedChannel> channels = new ArrayList<>();

  private static final class Service extends OracleAuditsGrpc.OracleAuditsImplBase {
    @Override
    public void open(ResponseOpening opening, StreamObserver<Accepted> reply) {
      reply.onNext(Accepted.getDefaultInstance());
      reply.onCompleted();
    }
  }

  private static final class NumberedPeers extends ServerTransportFilter {
    private final AtomicInteger count = new AtomicInteger();

    @Override
    public Attributes transportReady(Attributes connection) {
      InetAddress label = InetAddress.ofLiteral("127.0.1." + count.incrementAndGet());
      return connection.toBuilder()
          .set(Grpc.TRANSPORT_ATTR_REMOTE_ADDR, new InetSocketAddress(label, 1))
          .build();
    }
  }

  /** Four calls and 20,000 bytes in all; two calls and 10,000 bytes for each peer. */
  private void start(Duration readTimeout) throws IOException {
    var limits = new FairCalls.Limits(4, 2, 20_000, 10_000, readTimeout);
    servers.add(
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .directExecutor()
            .addTransportFilter(new NumberedPeers())
            .addStreamTracerFactory(new LargeMessages(USUAL_BYTES))
            .addService(
                ServerInterceptors.intercept(new Service(), new FairCalls(limits, new Metrics())))
            .build()
            .start());
  }

  @AfterEach
  void stop() {
    channels.forEach(ManagedChannel::shutdownNow);
    servers.forEach(Server::shutdownNow);
  }

  private ManagedChannel peer() {
    var address =
        new InetSocketAddress(InetAddress.getLoopbackAddress(), servers.getFirst().getPort());
    channels.add(NettyChannelBuilder.forAddress(address).usePlaintext().build());
    ManagedChannel channel = channels.getLast();
    // A later call could overtake those that wait for the connection.
    await("the connection")
        .atMost(Duration.ofMinutes(1))
        .until(() -> channel.getState(true) == ConnectivityState.READY);
    return channel;
  }

  /** Sends a request. Unless it is {@code complete}, the server waits for its end. */
  private static CompletableFuture<Status.Code> send(
      ManagedChannel peer, int bytes, boolean complete) {
    CompletableFuture<Status.Code> result = new CompletableFuture<>();
    // As a streaming call, so that the client sends the message before the end.
    ClientCall<ResponseOpening, Accepted> call =
        peer.newCall(
            OracleAuditsGrpc.getOpenMethod().toBuilder()
                .setType(MethodType.CLIENT_STREAMING)
                .build(),
            CallOptions.DEFAULT);
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onClose(Status status, Metadata trailers) {
            result.complete(status.getCode());
          }
        },
        new Metadata());
    call.request(1);
    call.sendMessage(
        ResponseOpening.newBuilder().setOutput(ByteString.copyFrom(new byte[bytes])).build());
    if (complete) {
      call.halfClose();
    }
    return result;
  }

  private static Status.Code end(CompletableFuture<Status.Code> call) {
    await("the end of the call").atMost(Duration.ofMinutes(1)).until(call::isDone);
    return call.join();
  }

  @Test
  void aStalledCallEndsAtItsDeadline() throws IOException {
    start(Duration.ofMillis(100));

    assertThat(end(send(peer(), 1, false))).isEqualTo(Status.Code.DEADLINE_EXCEEDED);
  }

  @Test
  void aPeerIsBoundedAndItsStalledCallsMakeRoomForAnother() throws IOException {
    start(NEVER);
    List<CompletableFuture<Status.Code>> stalled = new ArrayList<>();
    for (ManagedChannel staller : List.of(peer(), peer())) {
      stalled.add(send(staller, 1, false));
      stalled.add(send(staller, 1, false));
      assertThat(end(send(staller, 1, true))).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
    }

    assertThat(end(send(peer(), 1, true))).isEqualTo(Status.Code.OK);
    assertThat(end(stalled.getFirst())).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
    assertThat(stalled.subList(1, 4)).noneMatch(CompletableFuture::isDone);
  }

  @Test
  void stalledLargeRequestsMakeRoomForAnother() throws IOException {
    start(NEVER);
    List<CompletableFuture<Status.Code>> stalled = new ArrayList<>();
    for (ManagedChannel staller : List.of(peer(), peer())) {
      stalled.add(send(staller, 10_900, false));
      assertThat(end(send(staller, 1, true))).isEqualTo(Status.Code.OK);
      assertThat(end(send(staller, 2_000, true))).isNotEqualTo(Status.Code.OK);
    }

    ManagedChannel device = peer();
    for (int call = 0; call < 5; call++) {
      assertThat(end(send(device, 9_000, true))).isEqualTo(Status.Code.OK);
    }
    assertThat(end(stalled.getFirst())).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
    assertThat(stalled.getLast()).isNotDone();
  }
}
