package network.assay.testchain.bench.year;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import network.assay.contracts.client.send.TxIntent;

/** The coordinator's calls with many devices, many idle sessions and an event in every block. */
final class FleetCalls {
  private static final Rows.Row CALLS =
      new Rows.Row("calls of a coordinator with a fleet in a minute", 600, "calls");
  private static final int DEVICES = 1_000;
  private static final int SESSIONS = 5_000;
  private static final String TABLE = "inference_sessions";

  private final YearNetwork network;
  private final Rows rows;
  private final Buyer buyer;
  private final Fleet fleet;
  private final Deque<Buyer.Order> open = new ArrayDeque<>();
  private int blocks;

  FleetCalls(YearNetwork network, Rows rows) {
    this.network = network;
    this.rows = rows;
    buyer = new Buyer(network);
    fleet = new Fleet(network);
  }

  void measure() {
    network.anvil().giveGas(buyer.address());
    try (fleet) {
      for (Size size : Size.values()) {
        int devices = rows.scaled(DEVICES, size);
        int sessions = rows.scaled(SESSIONS, size);
        rows.progress()
            .say("Connecting %,d devices, and opening %,d sessions.".formatted(devices, sessions));
        fleet.growTo(devices);
        growSessionsTo(sessions);
        rows.add(CALLS, size, callsPerMinute());
      }
    }
  }

  /**
   * The sessions open on chain without the coordinator. Their rows are copies of one that it has
   * opened.
   */
  private void growSessionsTo(int count) {
    List<Buyer.Order> orders =
        IntStream.range(open.size(), count)
            .parallel()
            .mapToObj(number -> buyer.order(fleet.device(number)))
            .toList();
    network.miner().pause();
    network.anvil().execute(buyer.address(), orders.stream().map(buyer::opening).toList());
    network.pauseAtHead();
    network.miner().every(Miner.SLOW);
    Buyer.Order real = buyer.order(fleet.device(0));
    buyer.open(List.of(real));
    try (CoordinatorDatabase database = network.database()) {
      database.keepOriginal(TABLE, real.id().toArray());
      database.copyOriginal(
          TABLE,
          Map.of(
              "id", orders.stream().map(order -> order.id().toArray()).toList(),
              "words", orders.stream().map(order -> order.terms().words()).toList(),
              "signature", orders.stream().map(order -> order.signature().toArray()).toList()));
      database.execute("ANALYZE " + TABLE);
    }
    open.addAll(orders);
  }

  private long callsPerMinute() {
    network.miner().every(Miner.SLOW, this::mineEvent);
    Usage usage = network.observe();
    network.miner().every(Miner.SLOW);
    fleet.awaitOffers();
    return usage.per(
        Duration.ofMinutes(1), usage.calls().getOrDefault(network.coordinator().name(), 0L));
  }

  /** In turn, a stored session ends, and another opens with a connected device. */
  private void mineEvent() {
    blocks++;
    TxIntent event =
        blocks % 2 == 0 && !open.isEmpty()
            ? buyer.ending(open.removeFirst())
            : buyer.opening(buyer.order(fleet.device(blocks)));
    network.anvil().execute(buyer.address(), List.of(event));
  }
}
