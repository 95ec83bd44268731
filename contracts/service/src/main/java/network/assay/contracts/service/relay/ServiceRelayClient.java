package network.assay.contracts.service.relay;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.StatusException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.MetadataUtils;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.service.internal.ServiceTerms;
import network.assay.contracts.service.Tls;
import network.assay.contracts.wire.AgentServicesGrpc;
import network.assay.contracts.wire.ServiceCall;
import network.assay.contracts.wire.ServiceData;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Carries visitors' connections from a coordinator's relay to one rental's served port. */
public final class ServiceRelayClient {
  private static final Logger LOG = LoggerFactory.getLogger(ServiceRelayClient.class);
  private static final Metadata.Key<String> TICKET =
      Metadata.Key.of(ServiceTerms.TICKET_HEADER, Metadata.ASCII_STRING_MARSHALLER);

  /** Bounds the agent's memory, whatever the coordinator allows. */
  private static final int CONNECTIONS_MAX = ServiceTerms.CONNECTIONS_MAX + 1;

  /** A service is down until its agent has noticed a broken connection. */
  private static final long KEEP_ALIVE_S = 10;

  private final Semaphore places = new Semaphore(CONNECTIONS_MAX);

  /** An open connection to the served port. */
  public record Connection(InputStream fromServer, OutputStream toServer, Closeable socket) {}

  /** Where visitors' connections go. */
  public interface ServedPort {
    Connection connect() throws IOException, InterruptedException;
  }

  /** A channel for hundreds of streams, each with a small and fixed buffer. */
  public static ManagedChannel channel(String host, int port, Bytes32 pin) {
    return NettyChannelBuilder.forAddress(host, port)
        .sslContext(Tls.anonymousClientTo(pin))
        .flowControlWindow(ServiceTerms.WINDOW_BYTES)
        .maxInboundMessageSize(2 * ServiceTerms.CHUNK_BYTES)
        .keepAliveTime(KEEP_ALIVE_S, TimeUnit.SECONDS)
        .keepAliveTimeout(KEEP_ALIVE_S, TimeUnit.SECONDS)
        .disableRetry()
        .build();
  }

  /** Takes connections until the relay ends the stream. Those that are running then go on. */
  public void serve(ManagedChannel channel, String rentalTicket, ServedPort port)
      throws StatusException, InterruptedException {
    // gRPC would wait up to two minutes before it connects again.
    channel.resetConnectBackoff();
    BlockingClientCall<ServiceCall, ServiceCall> calls = stub(channel, rentalTicket).attach();
    try {
      for (ServiceCall call = calls.read(); call != null; call = calls.read()) {
        String ticket = call.getTicket();
        if (places.tryAcquire()) {
          Thread.ofVirtual().name("service-in").start(() -> answer(channel, ticket, port));
        }
      }
    } finally {
      calls.cancel("The agent has detached.", null);
    }
  }

  private static AgentServicesGrpc.AgentServicesBlockingV2Stub stub(
      ManagedChannel channel, String ticket) {
    Metadata headers = new Metadata();
    headers.put(TICKET, ticket);
    return AgentServicesGrpc.newBlockingV2Stub(channel)
        .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  private void answer(ManagedChannel channel, String ticket, ServedPort port) {
    BlockingClientCall<ServiceData, ServiceData> call = stub(channel, ticket).connect();
    try {
      join(call, port);
    } catch (StatusException | IOException e) {
      LOG.debug("A connection to a service ended: {}", e.getMessage());
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } finally {
      call.cancel("The connection has ended.", null);
      places.release();
    }
  }

  private static void join(BlockingClientCall<ServiceData, ServiceData> call, ServedPort port)
      throws StatusException, IOException, InterruptedException {
    Connection server;
    try {
      server = port.connect();
    } catch (IOException _) {
      // A stream without data tells the coordinator that nothing listens.
      call.halfClose();
      discardRest(call);
      return;
    }
    try {
      Thread.ofVirtual().name("service-out").start(() -> send(server, call));
      receive(call, server.toServer());
    } catch (IOException _) {
      // A server may refuse an upload early. Its response must still arrive.
      discardRest(call);
    } finally {
      server.socket().close();
    }
  }

  private static void receive(BlockingClientCall<ServiceData, ServiceData> call, OutputStream out)
      throws IOException, StatusException, InterruptedException {
    for (ServiceData data = call.read(); data != null; data = call.read()) {
      data.getData().writeTo(out);
    }
  }

  private static void discardRest(BlockingClientCall<ServiceData, ServiceData> call)
      throws StatusException, InterruptedException {
    ServiceData data = call.read();
    while (data != null) {
      data = call.read();
    }
  }

  private static void send(Connection server, BlockingClientCall<ServiceData, ServiceData> call) {
    byte[] buffer = new byte[ServiceTerms.CHUNK_BYTES];
    try {
      for (int read = read(server, buffer); read >= 0; read = read(server, buffer)) {
        ByteString data = ByteString.copyFrom(buffer, 0, read);
        if (!call.write(ServiceData.newBuilder().setData(data).build())) {
          return;
        }
      }
      call.halfClose();
    } catch (StatusException | InterruptedException | IllegalStateException e) {
      call.cancel("The connection has ended.", e);
    }
  }

  /** A reset counts as the end, because cancelling would drop what the server has sent before. */
  private static int read(Connection server, byte[] buffer) {
    try {
      return server.fromServer().read(buffer);
    } catch (IOException _) {
      return -1;
    }
  }
}
