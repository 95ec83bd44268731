package network.assay.coordinator.client.service.internal;

import java.io.IOException;
import java.math.BigInteger;
import java.time.Duration;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.internal.RentalTerms;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.JobRequest;
import network.assay.coordinator.client.OrderFollower;
import network.assay.coordinator.client.OwnerWish;
import network.assay.coordinator.client.rental.internal.BackgroundSteps;
import network.assay.coordinator.client.rental.internal.PriceRefusal;
import network.assay.coordinator.client.rental.internal.RentalClient;
import network.assay.coordinator.client.rental.internal.RentalFile;
import network.assay.coordinator.client.rental.internal.RentalStart;
import network.assay.coordinator.client.rental.internal.RentalState;
import network.assay.coordinator.client.rental.internal.RentalStore;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/** A service's machines, as rentals at the coordinator. */
final class RentedReplicas implements Machines {
  private static final Duration OPEN_TIMEOUT = Duration.ofSeconds(45);

  private static final Duration STEP_WAIT = Duration.ofSeconds(3);
  private static final String UNKNOWN_JOB = "UNKNOWN_JOB";

  private final RentalClient client;
  private final ServiceApi api;
  private final Consumer<String> say;
  private final Map<String, RentalStart> starts = new HashMap<>();
  private final BackgroundSteps<RentalClient.Status> steps = new BackgroundSteps<>();
  private ServiceApi.View view = new ServiceApi.View(MissingNode.getInstance());

  RentedReplicas(RentalClient client, ServiceApi api, Consumer<String> say) {
    this.client = client;
    this.api = api;
    this.say = say;
  }

  @Override
  public void refresh() {
    // The change of earlier machines pays for the next one.
    var _ = client.orders().returningChange(say);
    view = api.view();
    view.requireNotBlocked();
  }

  @Override
  public Optional<Observation> observe(String name) throws IOException {
    try {
      // Read first, because a login in the background may finish after the status was taken.
      RentalFile rental = client.store().find(name);
      return Optional.of(observation(rental, step(name)));
    } catch (ConsumerException e) {
      if (e.reason().equals(UNKNOWN_JOB)) {
        return Optional.empty();
      }
      throw e;
    }
  }

  private RentalClient.Status step(String name) throws IOException {
    RentalFile rental = client.store().find(name);
    try {
      return starts.containsKey(name) || rental.unseen() != null
          ? start(rental)
          : client.status(rental);
    } catch (ConsumerException e) {
      if (!RentalStart.isRejection(e)) {
        throw e;
      }
      say.accept(e.getMessage());
      client.stop(rental, false);
      return client.status(rental);
    }
  }

  private RentalClient.Status start(RentalFile rental) throws IOException {
    RentalStart start =
        starts.computeIfAbsent(rental.name(), _ -> RentalStart.ofService(client, rental));
    Optional<RentalClient.Status> done = steps.poll(rental.name(), start::step, STEP_WAIT);
    if (done.isEmpty()) {
      return client.status(rental);
    }
    RentalClient.Status status = done.get();
    if (status.isStopped() || client.store().find(rental.name()).unseen() == null) {
      starts.remove(rental.name());
      if (start.isUnchecked() && !status.isStopped()) {
        say.accept(
            "Warning: no login to %s worked, so its size is not checked. A login needs /bin/sh in the image."
                .formatted(rental.name()));
      }
    }
    return status;
  }

  private Observation observation(RentalFile rental, RentalClient.Status status) {
    boolean isOpen = status.endsAtS() > 0;
    JsonNode record = isOpen ? client.view(rental) : MissingNode.getInstance();
    JsonNode served = view.machine(rental.orderHash());
    boolean runs = status.state() == RentalState.RUNNING;
    boolean isStarted = runs && rental.unseen() == null;
    long signedLeftS =
        isOpen
            ? record.path("startedAtS").asLong(0) + rental.seconds() - view.chainTimeS()
            : rental.seconds();
    long timeMaxS = Math.min(RentalTerms.TIME_MAX_S, record.path("timeMaxS").asLong(0));
    return new Observation(
        status.state(),
        isOpen ? Address.fromHex(record.path("provider").asString("")) : Address.ZERO,
        rental.paidPerSecond(),
        new BigInteger(status.spent()),
        status.reachableS(),
        rental.seconds(),
        signedLeftS,
        isStarted ? status.endsAtS() - view.chainTimeS() : signedLeftS,
        isStarted ? Math.max(0, timeMaxS - rental.seconds()) : 0,
        runs
            ? served.path("connected").asBoolean(false)
            : isOpen && isAttended(rental, status, record),
        isStarted && served.path("healthy").asBoolean(false),
        served.path("ending").asBoolean(false),
        record.path("holdsVolume").asBoolean(false),
        runs && served.isObject()
            ? ServiceApi.printable(served.path("detail"))
            : ServiceStatus.note(status),
        ServiceStatus.warnings(status, served));
  }

  /** A device sends no report while it frees a GPU for a starting rental. */
  private boolean isAttended(RentalFile rental, RentalClient.Status status, JsonNode record) {
    return status.state() == RentalState.STARTING
        ? !client.orders().status(rental.orderHash()).newest().away()
        : record.path("attended").asBoolean(false);
  }

  @Override
  public BigInteger price(Revision revision, BigInteger priceMax, OwnerWish owners) {
    BigInteger offeredMax = RentalTerms.offeredMax(priceMax, revision.isInterruptible());
    Iterator<JobRequest> forms =
        revision.requests(offeredMax, revision.aheadS(), owners, "").iterator();
    while (true) {
      try {
        BigInteger offered = client.orders().price(forms.next()).min(offeredMax);
        return RentalTerms.paidPerSecond(offered, revision.isInterruptible());
      } catch (ConsumerException e) {
        if (!forms.hasNext() || !e.reason().equals("NO_OFFER")) {
          throw PriceRefusal.perHour(e, revision.isInterruptible());
        }
      }
    }
  }

  @Override
  public Ordered order(Order order) throws IOException {
    Revision revision = order.revision();
    view.requireRoom();
    revision.terms().domains().forEach(api::proof);
    String access = RentalStore.newToken();
    BigInteger offeredMax = RentalTerms.offeredMax(order.priceMax(), revision.isInterruptible());
    List<JobRequest> forms = revision.requests(offeredMax, order.seconds(), order.owners(), access);
    RentalFile rental =
        client.order(forms, access, revision.volume(), order.escrowS(), say, _ -> {});
    return new Ordered(rental.name(), ownerOf(rental.device()), rental.paidPerSecond());
  }

  /**
   * A rental names its provider only once it is open, and one that never opens must be avoided too.
   */
  private Address ownerOf(String device) {
    return client
        .api()
        .get("/v1/network")
        .path("offers")
        .valueStream()
        .filter(
            offer -> offer.path("device").asString("").equals(device) && offer.hasNonNull("owner"))
        .map(offer -> Address.fromHex(offer.path("owner").asString("")))
        .findFirst()
        .orElse(Address.ZERO);
  }

  @Override
  public void begin(String name) throws IOException {
    long endNs = System.nanoTime() + OPEN_TIMEOUT.toNanos();
    RentalClient.Status status = step(name);
    while (status.endsAtS() == 0 && !status.isStopped() && System.nanoTime() - endNs < 0) {
      OrderFollower.pause();
      status = step(name);
    }
  }

  @Override
  public void extend(String name, long moreS) throws IOException {
    RentalFile _ = client.extend(client.store().find(name), moreS);
  }

  @Override
  public void stop(String name, boolean discardSnapshot) throws IOException {
    try {
      client.stop(client.store().find(name), discardSnapshot);
    } catch (ConsumerException e) {
      if (!e.reason().equals(UNKNOWN_JOB)) {
        throw e;
      }
    }
  }
}
