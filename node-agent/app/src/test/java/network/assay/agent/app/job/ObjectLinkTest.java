package network.assay.agent.app.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import network.assay.agent.app.link.Endpoint;
import network.assay.agent.app.link.GrpcCoordinator;
import network.assay.agent.app.link.PinnedChannels;
import network.assay.agent.evidence.SystemClock;
import network.assay.agent.execute.DeviceSigner;
import network.assay.agent.execute.PortException;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.service.NodeCertificate;
import network.assay.contracts.service.Tls;
import network.assay.contracts.wire.AgentObjectsGrpc;
import network.assay.contracts.wire.DataChunk;
import network.assay.contracts.wire.ObjectPart;
import network.assay.contracts.wire.ObjectQuery;
import network.assay.contracts.wire.ObjectState;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Large files over a coordinator that breaks off again and again, or sends what it likes. */
class ObjectLinkTest {
  private static final int TOTAL = 900_000;
  private static final int BREAK_AFTER = 300_000;
  private static final Bytes32 ROOT = Keccak.hashUtf8("root");

  private final byte[] content = new byte[TOTAL];
  private final ByteArrayOutputStream kept = new ByteArrayOutputStream();
  private final List<Long> asked = new CopyOnWriteArrayList<>();
  private final NodeCertificate certificate = NodeCertificate.generate();
  private Server server;
  private GrpcCoordinator coordinator;

  private final class Breaking extends AgentObjectsGrpc.AgentObjectsImplBase {
    @Override
    public void getObject(ObjectQuery query, StreamObserver<DataChunk> reply) {
      asked.add(query.getFrom());
      int from = (int) query.getFrom();
      int to = Math.min(TOTAL, from + BREAK_AFTER);
      for (int at = from; at < to; at += 100_000) {
        reply.onNext(
            DataChunk.newBuilder()
                .setData(ByteString.copyFrom(content, at, Math.min(100_000, to - at)))
                .build());
      }
      reply.onError(Status.UNAVAILABLE.withDescription("a cable was pulled").asRuntimeException());
    }

    @Override
    public void statObject(ObjectQuery query, StreamObserver<ObjectState> reply) {
      reply.onNext(ObjectState.newBuilder().setReceived(kept.size()).build());
      reply.onCompleted();
    }

    @Override
    public StreamObserver<ObjectPart> putObject(StreamObserver<ObjectState> reply) {
      return new StreamObserver<>() {
        private int taken;

        @Override
        public void onNext(ObjectPart part) {
          if (part.hasQuery()) {
            asked.add(part.getQuery().getFrom());
          }
          if (taken < BREAK_AFTER) {
            kept.writeBytes(part.getData().toByteArray());
            taken += part.getData().size();
            if (taken >= BREAK_AFTER) {
              reply.onError(Status.UNAVAILABLE.withDescription("pulled").asRuntimeException());
            }
          }
        }

        @Override
        public void onError(Throwable problem) {}

        @Override
        public void onCompleted() {
          if (taken < BREAK_AFTER) {
            reply.onNext(ObjectState.newBuilder().setReceived(kept.size()).build());
            reply.onCompleted();
          }
        }
      };
    }
  }

  @BeforeEach
  void listen() throws IOException {
    new Random(4).nextBytes(content);
    server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .sslContext(Tls.serverForAll(certificate, pin -> false))
            .executor(Executors.newVirtualThreadPerTaskExecutor())
            .addService(new Breaking())
            .build()
            .start();
    DeviceSigner signer =
        new DeviceSigner(
            Secp256k1.PrivateKey.of(Keccak.hashUtf8("device").toArray()),
            Eip712Domain.assay(1, Address.ZERO),
            (slot, digest) -> {});
    coordinator =
        new GrpcCoordinator(
            () ->
                new PinnedChannels()
                    .open(new Endpoint("127.0.0.1", server.getPort()), certificate.pin()),
            port -> PinnedChannels.openRelay(new Endpoint("127.0.0.1", port), certificate.pin()),
            signer,
            new SystemClock(),
            "a test");
  }

  @AfterEach
  void hangUp() {
    coordinator.close();
    server.shutdownNow();
  }

  @Test
  void anInputArrivesWholeOverBreaks() throws Exception {
    try (InputStream in = coordinator.object(1, ROOT, TOTAL)) {
      assertThat(in.readAllBytes()).isEqualTo(content);
    }
    assertThat(asked).containsExactly(0L, 300_000L, 600_000L);
  }

  @Test
  void noMoreArrivesThanWasSaid() throws Exception {
    try (InputStream in = coordinator.object(1, ROOT, TOTAL - 1)) {
      assertThatThrownBy(in::readAllBytes).hasMessageContaining("sent more than");
    }
  }

  /** Each break is told to the job's machine, which wants the same again. */
  @Test
  void aResultGoesOnWhereItBroke() throws Exception {
    int breaks = 0;
    while (kept.size() < TOTAL) {
      try {
        coordinator.putObject(
            1,
            ROOT,
            TOTAL,
            from -> new ByteArrayInputStream(Arrays.copyOfRange(content, (int) from, TOTAL)));
      } catch (PortException e) {
        breaks++;
        assertThat(e).hasMessageContaining("UNAVAILABLE");
      }
      assertThat(breaks).isLessThan(6);
    }
    assertThat(kept.toByteArray()).isEqualTo(content);
    assertThat(asked.getFirst()).isZero();
    assertThat(asked).isSorted().doesNotHaveDuplicates();
    assertThat(breaks).isPositive();
  }
}
