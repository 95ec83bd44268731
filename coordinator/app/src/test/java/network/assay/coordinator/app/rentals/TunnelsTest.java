package network.assay.coordinator.app.rentals;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import network.assay.contracts.service.NodeCertificate;
import network.assay.contracts.service.Tls;
import network.assay.contracts.wire.AgentRentalsGrpc;
import network.assay.contracts.wire.TunnelData;
import network.assay.coordinator.app.agents.AgentServer;
import network.assay.coordinator.app.flow.TestDatabase;
import network.assay.coordinator.app.problem.RefusedException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("integration")
@Timeout(120)
class TunnelsTest {
  private static final int WINDOW_BYTES = 64 * 1024;

  private volatile Tunnels tunnels = new Tunnels(TestDatabase.empty(), 1L << 29);
  private final NodeCertificate certificate = NodeCertificate.generate();
  private final AgentServer server =
      new AgentServer(List.of(new OnlyTunnels()), certificate, "127.0.0.1", 0);
  private final ManagedChannel channel =
      NettyChannelBuilder.forAddress("127.0.0.1", server.port())
          .sslContext(Tls.anonymousClientTo(certificate.pin()))
          .flowControlWindow(WINDOW_BYTES)
          .build();
  private final SilentConsumer consumer = new SilentConsumer();

  private final class OnlyTunnels extends AgentRentalsGrpc.AgentRentalsImplBase {
    @Override
    public StreamObserver<TunnelData> tunnel(StreamObserver<TunnelData> reply) {
      return new DeviceSide((ServerCallStreamObserver<TunnelData>) reply, tunnels::find);
    }
  }

  private static final class SilentConsumer implements ConsumerSide {
    final CountDownLatch begun = new CountDownLatch(1);
    final CountDownLatch closed = new CountDownLatch(1);

    @Override
    public void suspend() {}

    @Override
    public void resume() {}

    @Override
    public void begin() {
      begun.countDown();
    }

    @Override
    public void send(ByteBuffer data) {}

    @Override
    public void close(String reason) {
      closed.countDown();
    }
  }

  @AfterEach
  void stop() {
    channel.shutdownNow();
    server.close();
  }

  private Tunnel open(long jobId) throws InterruptedException {
    var _ = tunnels.await(jobId, Duration.ZERO);
    return tunnels.open(jobId);
  }

  /** Sends so many chunks and closes the tunnel, while the device reads nothing. */
  private BlockingClientCall<TunnelData, TunnelData> closeAfter(int chunks, int chunkBytes)
      throws Exception {
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> channel.getState(true) == ConnectivityState.READY);
    Tunnel tunnel = open(1);
    String id = tunnels.await(1, Duration.ZERO).getFirst();
    var device = AgentRentalsGrpc.newBlockingV2Stub(channel).tunnel();
    assertThat(device.write(TunnelData.newBuilder().setId(id).build())).isTrue();
    tunnel.join(consumer);
    consumer.begun.await();
    for (int i = 0; i < chunks; i++) {
      tunnel.toDevice(ByteBuffer.allocate(chunkBytes));
    }
    tunnel.end();
    consumer.closed.await();
    assertThat(tunnels.find(id)).isEmpty();
    return device;
  }

  private static long bytesUntilEnd(BlockingClientCall<TunnelData, TunnelData> device)
      throws Exception {
    long bytes = 0;
    for (TunnelData data = device.read(); data != null; data = device.read()) {
      bytes += data.getData().size();
    }
    return bytes;
  }

  @Test
  void aDeviceGetsTheLastBytesOfAClosedTunnel() throws Exception {
    assertThat(bytesUntilEnd(closeAfter(3, 100))).isEqualTo(300);
  }

  @Test
  void theStreamOfADeviceThatHasStoppedReadingIsResetWithItsTunnel() throws Exception {
    var device = closeAfter(4, Tunnel.CHUNK_BYTES);

    assertThatThrownBy(() -> bytesUntilEnd(device))
        .isInstanceOfSatisfying(
            StatusException.class,
            reset -> assertThat(reset.getStatus().getCode()).isEqualTo(Status.Code.CANCELLED));
  }

  @ParameterizedTest
  @CsvSource({"512, 156", "2048, 312"})
  void aFewRentalsCannotTakeThePlacesOfAllOthers(long heapMib, int shared) throws Exception {
    tunnels = new Tunnels(TestDatabase.empty(), heapMib << 20);
    for (int i = 0; i < shared; i++) {
      var _ = open(i / Tunnels.OF_RENTAL_MAX);
    }

    assertThat(open(1_000).jobId()).isEqualTo(1_000);
    assertThatThrownBy(() -> open(1_000))
        .isInstanceOf(RefusedException.class)
        .hasMessageContaining("one while the relay has " + shared + " or more");
  }
}
