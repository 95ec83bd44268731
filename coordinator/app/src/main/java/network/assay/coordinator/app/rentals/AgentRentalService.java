package network.assay.coordinator.app.rentals;

import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.internal.RentalTerms;
import network.assay.contracts.wire.AgentRentalsGrpc;
import network.assay.contracts.wire.RentalOrders;
import network.assay.contracts.wire.RentalState;
import network.assay.contracts.wire.TunnelData;
import network.assay.coordinator.app.agents.AgentAuthenticator;
import network.assay.coordinator.app.agents.AgentService;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.store.Rentals;
import org.jspecify.annotations.Nullable;

/** The agents' side of rentals; see {@code AgentRentals} in coordinator.proto. */
public final class AgentRentalService extends AgentRentalsGrpc.AgentRentalsImplBase {
  private static final Duration WAIT = Duration.ofSeconds(5);

  private final Database database;
  private final AgentAuthenticator agents;
  private final RentalBilling billing;
  private final Tunnels tunnels;
  private final Volumes volumes;
  private final LongSupplier clockMs;

  public AgentRentalService(
      Database database,
      RentalBilling billing,
      Tunnels tunnels,
      Volumes volumes,
      Eip712Domain marketDomain,
      LongSupplier clockMs) {
    this.database = database;
    this.agents = new AgentAuthenticator(database, marketDomain, clockMs);
    this.billing = billing;
    this.tunnels = tunnels;
    this.volumes = volumes;
    this.clockMs = clockMs;
  }

  @Override
  public void watchRental(RentalState state, StreamObserver<RentalOrders> reply) {
    try {
      reply.onNext(orders(state));
      reply.onCompleted();
    } catch (RuntimeException e) {
      reply.onError(AgentService.refusal(e));
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      reply.onError(Status.UNAVAILABLE.asRuntimeException());
    }
  }

  private RentalOrders orders(RentalState state) throws InterruptedException {
    Address device =
        agents.greet(
            state.getHello().getWords().toByteArray(),
            state.getHello().getSignature().toByteArray());
    long jobId = agents.own(state.getJobId(), device).jobId();
    Rental rental = volumes.attach(database.transaction(tx -> Rental.load(tx, jobId)));
    database.run(tx -> Rentals.contact(tx, jobId, clockMs.getAsLong()));
    Optional<String> end = billing.reasonToEnd(rental);
    RentalOrders.Builder orders = RentalOrders.newBuilder().setEnd(end.orElse(""));
    if (state.getHostKey().isEmpty()) {
      orders.setVolumeToken(rental.row().volumeToken());
      rental.row().volume().flatMap(volumes::newestSnapshot).ifPresent(orders::setVolumeSnapshot);
    } else if (end.isEmpty()) {
      billing.seen(rental, hostKey(state));
      orders.addAllTunnels(tunnels.await(jobId, WAIT));
    }
    return orders.build();
  }

  /** The consumer checks the signature. */
  private static Rentals.HostKey hostKey(RentalState state) {
    if (!RentalTerms.isHostKey(state.getHostKey())) {
      throw new ProtocolException("MALFORMED_PROGRESS", "an Ed25519 host key", "other text");
    }
    return new Rentals.HostKey(
        state.getHostKey(), Signature.of(state.getHostKeySignature().toByteArray()));
  }

  @Override
  public StreamObserver<TunnelData> tunnel(StreamObserver<TunnelData> reply) {
    return new DeviceSide((ServerCallStreamObserver<TunnelData>) reply);
  }

  private final class DeviceSide implements StreamObserver<TunnelData> {
    private final ServerCallStreamObserver<TunnelData> stream;
    private @Nullable Tunnel tunnel;

    DeviceSide(ServerCallStreamObserver<TunnelData> stream) {
      this.stream = stream;
      stream.disableAutoRequest();
      // At the default of 32 KiB, every message would suspend the consumer's socket.
      stream.setOnReadyThreshold(2 * Tunnel.CHUNK_BYTES);
      stream.setOnReadyHandler(() -> joined().ifPresent(Tunnel::throttle));
      stream.setOnCancelHandler(this::onCompleted);
      stream.request(1);
    }

    private Optional<Tunnel> joined() {
      return Optional.ofNullable(tunnel);
    }

    @Override
    public void onNext(TunnelData message) {
      if (tunnel != null) {
        tunnel.fromDevice(message.getData());
        return;
      }
      tunnel = tunnels.find(message.getId()).filter(found -> found.join(stream)).orElse(null);
      if (tunnel == null) {
        stream.onError(Status.NOT_FOUND.withDescription("no such connection").asRuntimeException());
      }
    }

    @Override
    public void onError(Throwable error) {
      onCompleted();
    }

    @Override
    public void onCompleted() {
      joined().ifPresent(Tunnel::end);
    }
  }
}
