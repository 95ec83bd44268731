package network.assay.agent.app.link;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.io.OutputStream;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.function.IntFunction;
import network.assay.agent.execute.PortException;
import network.assay.agent.execute.RentalLink;
import network.assay.agent.execute.container.Sandbox;
import network.assay.contracts.protocol.service.internal.ServiceTerms;
import network.assay.contracts.wire.AgentServicesGrpc;
import network.assay.contracts.wire.ServiceCall;
import network.assay.contracts.wire.ServiceData;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Carries visitors' connections from the coordinator's relay to one rental's served port. */
final class GrpcServiceRelay implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(GrpcServiceRelay.class);
  private static final Metadata.Key<String> TICKET =
      Metadata.Key.of(ServiceTerms.TICKET_HEADER, Metadata.ASCII_STRING_MARSHALLER);

  /** Bounds the agent's memory, whatever the coordinator allows. */
  private static final int CONNECTIONS_MAX = ServiceTerms.CONNECTIONS_MAX + 1;

  private final IntFunction<ManagedChannel> opener;
  private final Semaphore places = new Semaphore(CONNECTIONS_MAX);
  private final Map<Integer, ManagedChannel> byPort = new HashMap<>();
  private boolean closed;

  /**
   * Opens nothing yet.
   *
   * @param opener opens a channel to a port of the coordinator
   */
  GrpcServiceRelay(IntFunction<ManagedChannel> opener) {
    this.opener = opener;
  }

  void serve(RentalLink.ServiceRoute route, RentalLink.ServedPort port)
      throws PortException, InterruptedException {
    ManagedChannel channel = channel(route.port());
    // gRPC would wait up to two minutes before it connects again.
    channel.resetConnectBackoff();
    BlockingClientCall<ServiceCall, ServiceCall> calls = stub(channel, route.ticket()).attach();
    try {
      for (ServiceCall call = calls.read(); call != null; call = calls.read()) {
        String ticket = call.getTicket();
        if (places.tryAcquire()) {
          Thread.ofVirtual().name("service-in").start(() -> answer(channel, ticket, port));
        }
      }
    } catch (StatusException e) {
      throw Wire.failed("coordinator", e);
    } finally {
      calls.cancel("The agent has detached.", null);
    }
  }

  private synchronized ManagedChannel channel(int port) throws PortException {
    if (closed) {
      throw new PortException("The rental has ended.");
    }
    if (!byPort.containsKey(port)) {
      closeChannels();
    }
    return byPort.computeIfAbsent(port, opener::apply);
  }

  private static AgentServicesGrpc.AgentServicesBlockingV2Stub stub(
      ManagedChannel channel, String ticket) {
    Metadata headers = new Metadata();
    headers.put(TICKET, ticket);
    return AgentServicesGrpc.newBlockingV2Stub(channel)
        .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  private void answer(ManagedChannel channel, String ticket, RentalLink.ServedPort port) {
    BlockingClientCall<ServiceData, ServiceData> call = stub(channel, ticket).connect();
    try {
      join(call, port);
    } catch (StatusException e) {
      LOG.debug("A connection to a service ended: {}", e.getMessage());
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } finally {
      call.cancel("The connection has ended.", null);
      places.release();
    }
  }

  private static void join(
      BlockingClientCall<ServiceData, ServiceData> call, RentalLink.ServedPort port)
      throws StatusException, InterruptedException {
    Sandbox.Connection server;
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
      server.stop().run();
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

  private static void send(
      Sandbox.Connection server, BlockingClientCall<ServiceData, ServiceData> call) {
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
  private static int read(Sandbox.Connection server, byte[] buffer) {
    try {
      return server.fromServer().read(buffer);
    } catch (IOException _) {
      return -1;
    }
  }

  private void closeChannels() {
    byPort.values().forEach(ManagedChannel::shutdownNow);
    byPort.clear();
  }

  @Override
  public synchronized void close() {
    closed = true;
    closeChannels();
  }
}
