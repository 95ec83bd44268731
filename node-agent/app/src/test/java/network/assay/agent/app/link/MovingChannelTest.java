package network.assay.agent.app.link;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.atomic.AtomicInteger;
import network.assay.contracts.wire.Accepted;
import network.assay.contracts.wire.AgentInferenceGrpc;
import network.assay.contracts.wire.Replicas;
import org.junit.jupiter.api.Test;

class MovingChannelTest {
  private static Server replica(String name) throws IOException {
    var service =
        new AgentInferenceGrpc.AgentInferenceImplBase() {
          @Override
          public void listReplicas(Accepted request, StreamObserver<Replicas> out) {
            out.onNext(Replicas.newBuilder().setAnswering(name).build());
            out.onCompleted();
          }
        };
    return NettyServerBuilder.forAddress(loopback(0)).addService(service).build().start();
  }

  private static InetSocketAddress loopback(int port) {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
  }

  private static String ask(ManagedChannel channel) {
    return AgentInferenceGrpc.newBlockingStub(channel)
        .listReplicas(Accepted.getDefaultInstance())
        .getAnswering();
  }

  @Test
  void movesOnceItsConnectionIsLost() throws IOException {
    Server old = replica("old");
    Server next = replica("next");
    AtomicInteger port = new AtomicInteger(old.getPort());
    var channel =
        new MovingChannel(
            () -> new Endpoint("127.0.0.1", port.get()),
            at -> NettyChannelBuilder.forAddress(loopback(at.port())).usePlaintext().build());
    try {
      assertThat(ask(channel)).isEqualTo("old");
      port.set(next.getPort());
      assertThat(ask(channel)).isEqualTo("old");

      old.shutdownNow();

      await().ignoreExceptions().until(() -> ask(channel).equals("next"));
    } finally {
      channel.shutdownNow();
      old.shutdownNow();
      next.shutdownNow();
    }
  }
}
