package network.assay.agent.app.link;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import network.assay.agent.execute.PortException;
import network.assay.agent.execute.RentalLink;
import network.assay.agent.execute.container.Sandbox;
import network.assay.agent.execute.container.VolumeAccess;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.cluster.internal.RelayRoute;
import network.assay.contracts.protocol.internal.RentalTerms;
import network.assay.contracts.wire.AgentRentalsGrpc;
import network.assay.contracts.wire.RentalOrders;
import network.assay.contracts.wire.RentalStage;
import network.assay.contracts.wire.RentalState;
import network.assay.contracts.wire.SignedStruct;
import network.assay.contracts.wire.TunnelData;

/** A rental's own connection, so that its SSH traffic cannot delay the agent's other calls. */
final class GrpcRental implements RentalLink {
  private static final int WATCH_S = 15;
  private static final int CHUNK_BYTES = 256 * 1024;

  private final ManagedChannel channel;
  private final GrpcServiceRelay relay;
  private final long jobId;
  private final Supplier<SignedStruct> hello;
  private final Function<String, Signature> signHostKey;
  private volatile long volumeBytes;

  GrpcRental(
      ManagedChannel channel,
      GrpcServiceRelay relay,
      long jobId,
      Supplier<SignedStruct> hello,
      Function<String, Signature> signHostKey) {
    this.channel = channel;
    this.relay = relay;
    this.jobId = jobId;
    this.hello = hello;
    this.signHostKey = signHostKey;
  }

  @Override
  public Orders watch(Optional<String> hostKey, String warning, boolean ending)
      throws PortException {
    RentalState.Builder state = state(RentalStage.RENTAL_STAGE_ACTIVE, warning).setEnding(ending);
    hostKey.ifPresent(key ->
        state
            .setHostKey(key)
            .setHostKeySignature(ByteString.copyFrom(signHostKey.apply(key).toArray())));
    return report(state);
  }

  @Override
  public void noteVolumeBytes(long bytes) {
    volumeBytes = bytes;
  }

  @Override
  public Waiting waitForRoom() throws PortException {
    RentalOrders orders =
        call(state(RentalStage.RENTAL_STAGE_ACTIVE, RentalTerms.WAITING).setEvicts(true));
    return new Waiting(orders.getEnd(), !orders.getUnpaid());
  }

  @Override
  public Orders saving(String note) throws PortException {
    return report(state(RentalStage.RENTAL_STAGE_SAVING, note));
  }

  @Override
  public void done(String note) throws PortException {
    Orders _ = report(state(RentalStage.RENTAL_STAGE_DONE, note));
  }

  private RentalState.Builder state(RentalStage stage, String note) {
    return RentalState.newBuilder()
        .setHello(hello.get())
        .setJobId(jobId)
        .setStage(stage)
        .setVolumeBytes(volumeBytes)
        .setNote(note);
  }

  private RentalOrders call(RentalState.Builder state) throws PortException {
    try {
      return AgentRentalsGrpc.newBlockingV2Stub(channel)
          .withDeadlineAfter(WATCH_S, TimeUnit.SECONDS)
          .watchRental(state.build());
    } catch (StatusException e) {
      // gRPC would wait up to two minutes before it connects again.
      channel.resetConnectBackoff();
      throw Wire.failed("coordinator", e);
    }
  }

  private Orders report(RentalState.Builder state) throws PortException {
    RentalOrders orders = call(state);
    try {
      return new Orders(
          orders.getEnd(),
          orders.getTunnelsList(),
          new VolumeAccess(
              orders.getVolumeToken(), orders.getVolumeSnapshot(), orders.getVolumePrunable()),
          orders.getVolumeLost(),
          orders.getWarning(),
          Optional.of(new ServiceRoute(orders.getServiceTicket(), orders.getServicePort()))
              .filter(route -> !route.ticket().isEmpty()),
          Optional.of(orders.getClusterRelay())
              .filter(_ -> orders.hasClusterRelay())
              .map(given ->
                  new RelayRoute(
                      given.getEndpoint(), given.getGeneration(), given.getRevokedList())));
    } catch (IllegalArgumentException | ProtocolException e) {
      throw new PortException("coordinator: " + e.getMessage(), e);
    }
  }

  @Override
  public void tunnel(String id, Sandbox.Connection server)
      throws PortException, InterruptedException {
    BlockingClientCall<TunnelData, TunnelData> call =
        AgentRentalsGrpc.newBlockingV2Stub(channel).withOnReadyThreshold(2 * CHUNK_BYTES).tunnel();
    try (OutputStream toServer = server.toServer()) {
      boolean _ = call.write(TunnelData.newBuilder().setId(id).build());
      // Reading a process's pipe would block the carrier of a virtual thread.
      Thread.ofPlatform().daemon().name("agent-ssh-out").start(() -> send(server, call));
      for (TunnelData data = call.read(); data != null; data = call.read()) {
        data.getData().writeTo(toServer);
        toServer.flush();
      }
    } catch (StatusException e) {
      throw Wire.failed("coordinator", e);
    } catch (IOException e) {
      throw new PortException("the SSH server has closed: " + e.getMessage(), e);
    } finally {
      call.cancel("the connection has ended", null);
    }
  }

  private static void send(
      Sandbox.Connection server, BlockingClientCall<TunnelData, TunnelData> call) {
    byte[] buffer = new byte[CHUNK_BYTES];
    try (InputStream in = server.fromServer()) {
      for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
        ByteString data = ByteString.copyFrom(buffer, 0, read);
        if (!call.write(TunnelData.newBuilder().setData(data).build())) {
          return;
        }
      }
      call.halfClose();
    } catch (IOException | StatusException | InterruptedException | IllegalStateException e) {
      call.cancel("the connection has ended", e);
    }
  }

  @Override
  public void serve(ServiceRoute route, ServedPort port)
      throws PortException, InterruptedException {
    relay.serve(route, port);
  }

  @Override
  public void close() {
    relay.close();
    channel.shutdownNow();
  }
}
