package network.assay.contracts.service.network;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.service.Tls;
import network.assay.contracts.wire.OracleIngressGrpc;
import network.assay.contracts.wire.StatusQuery;

/** Tells whether an oracle listens at an address. */
@FunctionalInterface
public interface OracleProbe {
  int TIMEOUT_S = 5;

  /** A process's first connection takes many seconds on a busy machine, as after a reboot. */
  Duration FIRST_TIMEOUT = Duration.ofSeconds(30);

  /** Whether the holder of the TLS key with this pin responds at this ingress address. */
  boolean answers(HostPort ingress, Bytes32 pin);

  /** Requests the oracle's status on a new connection. Its health does not matter. */
  static boolean dial(HostPort ingress, Bytes32 pin) {
    return dial(ingress, pin, Duration.ofSeconds(TIMEOUT_S));
  }

  /** The same with another timeout. */
  static boolean dial(HostPort ingress, Bytes32 pin, Duration timeout) {
    ManagedChannel channel;
    try {
      channel =
          NettyChannelBuilder.forAddress(ingress.host(), ingress.port())
              .sslContext(Tls.anonymousClientTo(pin))
              .build();
    } catch (IllegalArgumentException e) {
      return false; // gRPC accepts fewer host names than a description does.
    }
    try {
      var _ =
          OracleIngressGrpc.newBlockingStub(channel)
              .withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS)
              .getStatus(StatusQuery.getDefaultInstance());
      return true;
    } catch (StatusRuntimeException e) {
      // A server sends these only after the handshake.
      Status.Code code = e.getStatus().getCode();
      return code == Status.Code.RESOURCE_EXHAUSTED || code == Status.Code.UNIMPLEMENTED;
    } finally {
      var _ = channel.shutdownNow();
    }
  }
}
