package network.assay.coordinator.client.service.internal;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.service.internal.ServiceTerms;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.OwnerWish;
import network.assay.coordinator.client.rental.internal.RentalState;

/** Providers whose rentals start, bill and end by a simulated clock, as the real ones do. */
final class SimulatedMarket implements Machines {
  final List<String> endedStarts = new ArrayList<>();

  static final long PRICE = 100;
  static final long START_S = 40;

  private static final long CLOSE_S = 1_800;

  final List<Provider> providers = new ArrayList<>();
  final List<Rental> rentals = new ArrayList<>();
  long nowS = 1_000_000;
  boolean down;
  boolean blocked;
  boolean takesVolumeLate;
  boolean losesExtensionReply;

  static final class Provider {
    final Address address;
    long timeMaxS = 86_400;
    boolean dead;
    boolean draining;
    boolean neverServes;
    boolean neverSaves;

    Provider(int number) {
      this.address = Address.fromHex("0x" + ("0" + number).repeat(20));
    }
  }

  final class Rental {
    final String name = "assay-" + rentals.size();
    final long startedS = nowS;
    final Provider provider;
    final Revision revision;
    long signedS;
    long storedS;
    long billedS;
    long stoppedS;
    boolean sick;
    boolean discarded;

    Rental(Provider provider, Revision revision, long seconds) {
      this.provider = provider;
      this.revision = revision;
      this.signedS = seconds;
      this.storedS = seconds;
    }

    boolean runs() {
      return stoppedS == 0 && !provider.dead && nowS - startedS >= START_S;
    }

    boolean isHealthy() {
      return runs()
          && !sick
          && !provider.neverServes
          && !revision.terms().health().equals("/broken");
    }

    boolean hasExited() {
      return revision.terms().health().equals("/exits") && nowS - startedS >= START_S;
    }

    boolean holdsVolume() {
      return provider.neverSaves && !discarded && !revision.volume().isEmpty();
    }

    long cost() {
      return PRICE * 60 * Math.ceilDiv(billedS, 60);
    }

    void stop() {
      stoppedS = stoppedS == 0 ? nowS : stoppedS;
    }

    RentalState state() {
      if (stoppedS > 0) {
        return nowS - stoppedS > CLOSE_S ? RentalState.ENDED : RentalState.CLOSING;
      }
      if (nowS - startedS < START_S) {
        return RentalState.STARTING;
      }
      return runs() ? RentalState.RUNNING : RentalState.UNREACHABLE;
    }
  }

  SimulatedMarket(int providerCount) {
    IntStream.rangeClosed(1, providerCount).mapToObj(Provider::new).forEach(providers::add);
  }

  void advance(long seconds) {
    nowS += seconds;
    for (Rental rental : rentals) {
      if (nowS - rental.startedS >= rental.signedS || rental.hasExited()) {
        rental.stop();
      }
      rental.billedS += rental.runs() && !down ? seconds : 0;
    }
  }

  long spent() {
    return rentals.stream().mapToLong(Rental::cost).sum();
  }

  List<Rental> healthy() {
    return rentals.stream().filter(Rental::isHealthy).toList();
  }

  private Rental find(String name) {
    return rentals.stream().filter(each -> each.name.equals(name)).findFirst().orElseThrow();
  }

  @Override
  public void refresh() {
    if (down || blocked) {
      throw new ConsumerException(
          down ? "COORDINATOR_UNREACHABLE" : ServiceApi.BLOCKED, "Refused.");
    }
  }

  @Override
  public Optional<Observation> observe(String name) {
    Rental rental = find(name);
    long leftS = rental.startedS + rental.storedS - nowS;
    return Optional.of(
        new Observation(
            rental.state(),
            rental.provider.address,
            BigInteger.valueOf(PRICE),
            BigInteger.valueOf(rental.cost()),
            rental.billedS,
            rental.storedS,
            leftS,
            leftS,
            rental.runs() ? rental.provider.timeMaxS - rental.storedS : 0,
            !rental.provider.dead,
            rental.isHealthy(),
            rental.provider.draining,
            rental.holdsVolume(),
            rental.hasExited() ? "Its command exited with 1." : "",
            List.of()));
  }

  private Provider offer(OwnerWish owners) {
    return providers.stream()
        .filter(each -> !each.dead && !each.draining && !owners.not().contains(each.address))
        .filter(each -> owners.only().isZero() || owners.only().equals(each.address))
        .findFirst()
        .orElseThrow(() -> new ConsumerException("NO_OFFER", "No offer fits."));
  }

  @Override
  public BigInteger price(Revision revision, BigInteger priceMax, OwnerWish owners) {
    Provider _ = offer(owners);
    return BigInteger.valueOf(PRICE);
  }

  @Override
  public Ordered order(Order order) {
    if (endedStarts.contains(
        order.revision().forms().getFirst().job().env().get(ServiceTerms.START_VARIABLE))) {
      throw new ConsumerException("ENDED_BY_WALLET", "The wallet has stopped it.");
    }
    Rental rental = new Rental(offer(order.owners()), order.revision(), order.seconds());
    if (!order.revision().volume().isEmpty() && !takesVolumeLate) {
      rentals.forEach(Rental::stop);
    }
    rentals.add(rental);
    return new Ordered(rental.name, rental.provider.address, order.priceMax());
  }

  @Override
  public void begin(String name) {}

  @Override
  public void extend(String name, long moreS) {
    Rental rental = find(name);
    rental.signedS = rental.storedS + moreS;
    refresh();
    if (losesExtensionReply) {
      throw new ConsumerException("COORDINATOR_UNREACHABLE", "No response.");
    }
    rental.storedS = rental.signedS;
  }

  @Override
  public void stop(String name, boolean discardSnapshot) {
    find(name).stop();
    find(name).discarded |= discardSnapshot;
  }
}
