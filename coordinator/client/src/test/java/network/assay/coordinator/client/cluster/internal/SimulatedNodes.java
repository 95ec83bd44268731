package network.assay.coordinator.client.cluster.internal;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Order;
import network.assay.contracts.protocol.consensus.Observation;
import network.assay.contracts.protocol.internal.RentalTerms;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.rental.internal.RentalClient;
import network.assay.coordinator.client.rental.internal.RentalState;

/**
 * Providers with room for any number of nodes. Each node needs 20 s to start, and is then billed.
 */
final class SimulatedNodes implements Nodes {
  static final long PRICE = 100;

  long nowS = 1_000_000;
  long timeMaxS = 86_400;
  long balance = Long.MAX_VALUE;
  int refusedOrders;
  int ordersThatNeverOpen;
  String refusal = "NO_OFFER";
  private boolean hasUpload;
  boolean isDown;
  boolean refusesExtensions;
  final List<Address> providers = new ArrayList<>();
  final Set<Address> neverStart = new HashSet<>();
  final Set<Address> neverJoin = new HashSet<>();
  final List<Order> orders = new ArrayList<>();
  final Map<String, Machine> machines = new LinkedHashMap<>();

  final class Machine {
    final Address provider;
    final long startedAtS = nowS;
    long signedS;
    long billedS;
    boolean silent;
    boolean opens = true;
    String end = "";

    Machine(Address provider, long signedS) {
      this.provider = provider;
      this.signedS = signedS;
    }

    RentalState state() {
      if (!end.isEmpty()) {
        return RentalState.ENDED;
      }
      if (nowS < startedAtS + 20 || neverStart.contains(provider)) {
        return RentalState.STARTING;
      }
      return silent ? RentalState.UNREACHABLE : RentalState.RUNNING;
    }

    long spent() {
      return Math.ceilDiv(billedS, 60) * 60 * PRICE;
    }
  }

  SimulatedNodes(int count) {
    for (int number = 1; number <= count; number++) {
      providers.add(Address.fromHex("0x%040x".formatted(number)));
    }
  }

  void pass(long seconds) {
    for (Machine machine : running()) {
      machine.billedS += machine.state() == RentalState.RUNNING ? seconds : 0;
      if (nowS + seconds >= machine.startedAtS + machine.signedS) {
        machine.end = RentalTerms.TIME_OVER;
      }
    }
    nowS += seconds;
  }

  List<Machine> running() {
    return machines.values().stream().filter(each -> each.end.isEmpty()).toList();
  }

  long spent() {
    return machines.values().stream().mapToLong(Machine::spent).sum();
  }

  Machine machine(String rental) {
    if (isDown) {
      throw new ConsumerException("COORDINATOR_UNREACHABLE", "No answer.");
    }
    return Objects.requireNonNull(machines.get(rental));
  }

  @Override
  public Optional<Observation> observe(String rental) {
    Machine machine = machine(rental);
    var status =
        new RentalClient.Status(
            rental,
            "0x01",
            "1",
            machine.state(),
            "",
            "",
            Long.toString(3_600 * PRICE),
            Long.toString(machine.spent()),
            machine.billedS,
            machine.opens ? machine.startedAtS + machine.signedS : 0,
            "FAILED " + machine.end,
            List.of(),
            false,
            "");
    return Optional.of(
        new Observation(
            status, machine.startedAtS, machine.signedS, timeMaxS, machine.billedS > 0));
  }

  @Override
  public Optional<String> advance(String rental) {
    return Optional.empty();
  }

  @Override
  public Set<String> reached(Member first, List<Member> waiting) {
    return waiting.stream()
        .filter(each -> each.rank() == 0 || (isConnected(first) && isConnected(each)))
        .map(Member::rental)
        .collect(Collectors.toSet());
  }

  private boolean isConnected(Member member) {
    return !neverJoin.contains(member.provider());
  }

  @Override
  public long chainTimeS() {
    return nowS;
  }

  @Override
  public BigInteger balance() {
    return BigInteger.valueOf(balance);
  }

  @Override
  public void sendFiles(int rank) {
    hasUpload = true;
  }

  @Override
  public Reserved reserve(Order order, long signedS) {
    Address provider =
        providers.stream()
            .filter(each -> !order.excluded().contains(each))
            .findFirst()
            .orElseThrow(() -> new ConsumerException("NO_OFFER", "No device fits."));
    orders.add(order);
    String rental = "assay-" + orders.size();
    return new Reserved() {
      @Override
      public Member member() {
        return new Member(
            order.rank(),
            rental,
            provider,
            "key of " + rental,
            nowS * 1_000,
            Member.Phase.STARTING,
            BigInteger.valueOf(PRICE),
            BigInteger.ZERO,
            false);
      }

      @Override
      public void send() {
        if (refusedOrders-- > 0) {
          throw new ConsumerException(refusal, "The order is refused.");
        }
        if (!hasUpload) {
          throw new ConsumerException("OBJECT_MISSING", "Another order has taken the upload.");
        }
        hasUpload = false;
        Machine machine = new Machine(provider, signedS);
        if (ordersThatNeverOpen-- > 0) {
          machine.opens = false;
          machine.end = "The device was taken.";
        }
        machines.put(rental, machine);
      }
    };
  }

  @Override
  public void extend(String rental, long moreS) {
    if (refusesExtensions) {
      throw new ConsumerException("TOO_BUSY", "Retry.");
    }
    machine(rental).signedS += moreS;
  }

  @Override
  public void stop(String rental, boolean discardSnapshot) {
    if (machine(rental).end.isEmpty()) {
      machine(rental).end = "Its consumer stopped it.";
    }
  }
}
