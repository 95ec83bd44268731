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
import network.assay.contracts.wire.RentalStage;
import network.assay.contracts.wire.RentalState;
import network.assay.contracts.wire.TunnelData;
import network.assay.coordinator.app.agents.AgentAuthenticator;
import network.assay.coordinator.app.agents.AgentService;
import network.assay.coordinator.app.chain.Chain;
import network.assay.coordinator.app.offers.OfferService;
import network.assay.coordinator.app.problem.RefusedException;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.store.Jobs;
import network.assay.coordinator.app.store.RentalEndings;
import network.assay.coordinator.app.store.Rentals;

/** The agents' side of rentals; see {@code AgentRentals} in coordinator.proto. */
public final class AgentRentalService extends AgentRentalsGrpc.AgentRentalsImplBase {
  private static final Duration WAIT = Duration.ofSeconds(5);

  private static final int NOTE_CHARS_MAX = 1_000;

  /** The machine is unpaid while a rental waits for its volume. */
  private static final long VOLUME_WAIT_S = 120;

  private final Database database;
  private final Chain chain;
  private final OfferService offers;
  private final RentalCover cover;
  private final AgentAuthenticator agents;
  private final RentalBilling billing;
  private final Tunnels tunnels;
  private final Volumes volumes;
  private final VolumeReservations reservations;
  private final RentalServices services;
  private final RentalClusters clusters;
  private final LongSupplier clockMs;

  public AgentRentalService(
      Database database,
      Chain chain,
      OfferService offers,
      RentalCover cover,
      RentalBilling billing,
      Tunnels tunnels,
      Volumes volumes,
      VolumeReservations reservations,
      RentalServices services,
      RentalClusters clusters,
      Eip712Domain marketDomain,
      LongSupplier clockMs) {
    this.database = database;
    this.chain = chain;
    this.offers = offers;
    this.cover = cover;
    this.agents = new AgentAuthenticator(database, marketDomain, clockMs);
    this.billing = billing;
    this.tunnels = tunnels;
    this.volumes = volumes;
    this.reservations = reservations;
    this.services = services;
    this.clusters = clusters;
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
    Rental rental = take(jobId, device, state);
    reservations.follow(rental, billing.meter(rental).releasedS() > 0);
    RentalOrders.Builder orders = RentalOrders.newBuilder().setEnd(reasonToEnd(rental));
    if (!orders.getEnd().isEmpty() || rental.row().isGone()) {
      services.retire(rental);
      clusters.retire(rental);
    }
    if (!orders.getEnd().isEmpty() && !rental.row().isGone()) {
      noteEnd(rental);
    }
    if (orders.getEnd().isEmpty() && !rental.row().isGone()) {
      rental = volumes.attach(rental, clockMs.getAsLong(), chain.nowS() - rental.startedAtS());
      if (rental.volume().isPresent() && rental.row().volume().isEmpty()) {
        return waitForVolume(rental);
      }
    }
    if (state.getEvicts() && orders.getEnd().isEmpty()) {
      // Its first minute is paid in advance, so that an unpaid order evicts nobody.
      orders.setUnpaid(!billing.hasPaid(rental));
    }
    if (state.getHostKey().isEmpty()) {
      orders
          .setVolumeToken(rental.row().volumeToken())
          .setVolumePrunable(rental.isOpen())
          .setVolumeLost(!rental.mayWrite());
      rental.row().volume().flatMap(volumes::newestSnapshot).ifPresent(orders::setVolumeSnapshot);
    } else if (orders.getEnd().isEmpty()) {
      attend(rental, state, orders);
    }
    return orders.build();
  }

  /** Empty while the rental goes on. */
  private String reasonToEnd(Rental rental) {
    Optional<String> refusal = services.refusal(rental).or(() -> clusters.refusal(rental));
    refusal.ifPresent(_ -> database.run(tx -> Rentals.stop(tx, rental.jobId())));
    return refusal.or(() -> billing.meter(rental).reasonToEnd()).orElse("");
  }

  /** Stores a report, and frees the GPUs of a machine that is gone. */
  private Rental take(long jobId, Address device, RentalState state) {
    String note =
        AgentService.printable(
            state.getNote().substring(0, Math.min(NOTE_CHARS_MAX, state.getNote().length())));
    RentalStage stage =
        state.getStage() == RentalStage.UNRECOGNIZED
            ? RentalStage.RENTAL_STAGE_ACTIVE
            : state.getStage();
    Rental rental =
        database.transaction(tx -> {
          Rentals.Row _ = Rentals.open(tx, jobId);
          Rentals.contact(tx, jobId, clockMs.getAsLong());
          Rentals.report(tx, jobId, stage, note);
          if (state.hasVolumeBytes()) {
            Rentals.setVolumeBytes(tx, jobId, Math.max(0, state.getVolumeBytes()));
          }
          return Rental.load(tx, jobId);
        });
    if (rental.row().isGone() && database.transaction(tx -> Jobs.vacate(tx, jobId))) {
      offers.refresh(device);
    }
    return rental;
  }

  /** The coordinator ends a rental only for its consumer, or for a provider's stop on chain. */
  private void noteEnd(Rental rental) {
    database.run(tx -> {
      if (!rental.isStoppedByProvider(tx)) {
        RentalEndings.consumerEnds(tx, rental.jobId(), clockMs.getAsLong());
      }
    });
  }

  /** Every agent repeats a refused report. */
  private RentalOrders waitForVolume(Rental rental) {
    String reason = "An earlier rental is still saving its volume.";
    if (chain.nowS() - rental.startedAtS() <= VOLUME_WAIT_S) {
      throw RefusedException.conflict("VOLUME_IN_USE", reason);
    }
    database.run(tx -> Rentals.stop(tx, rental.jobId()));
    return RentalOrders.newBuilder().setEnd(reason).build();
  }

  /** Each minute has a tunnel of its own, so that billing never rests on reports alone. */
  private void attend(Rental rental, RentalState state, RentalOrders.Builder orders)
      throws InterruptedException {
    long minute = billing.meter(rental).minute();
    billing.seen(rental, hostKey(state));
    RentalMeter meter = billing.meter(rental);
    if (meter.bills() && meter.releasedS() > 0 && !rental.row().isGone()) {
      services.billed(rental, state.getEnding(), orders);
      clusters.billed(rental, orders);
    }
    if (rental.row().unanswered() || rental.row().hostKey().isEmpty() || meter.minute() > minute) {
      tunnels.probe(rental.jobId());
    }
    String shortfall =
        cover.of(rental, RentalCover.FOR_DEVICES_MS).map(RentalCover.Cover::warning).orElse("");
    orders.setWarning((reservations.warning(rental).orElse("") + " " + shortfall).strip());
    orders.addAllTunnels(tunnels.await(rental.jobId(), WAIT));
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
    return new DeviceSide((ServerCallStreamObserver<TunnelData>) reply, tunnels::find);
  }
}
