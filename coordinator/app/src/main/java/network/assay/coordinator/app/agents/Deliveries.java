package network.assay.coordinator.app.agents;

import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.coordinator.app.figures.DueWork;
import network.assay.coordinator.app.offers.OfferService;
import network.assay.coordinator.app.store.ChangeNotifier;

/**
 * Applies change notifications from any coordinator to the offer book, and forwards new assignments
 * to the agents that are connected to this coordinator.
 */
public final class Deliveries {
  /** How often all agents' assignments are rechecked, in case a notification was lost. */
  private static final long SWEEP_EVERY_NANOS = 2_000_000_000L;

  private final OfferService offerService;
  private final AssignmentHub hub;
  private final Set<Address> changed = ConcurrentHashMap.newKeySet();
  private final Set<Address> offers = ConcurrentHashMap.newKeySet();
  private final Set<Bytes32> quotes = ConcurrentHashMap.newKeySet();
  private final Queue<Long> asked = new ConcurrentLinkedQueue<>();
  private volatile boolean all = true;
  private volatile boolean missed;
  private long sweptAtNanos;

  public Deliveries(OfferService offerService, AssignmentHub hub) {
    this.offerService = offerService;
    this.hub = hub;
  }

  /** Processes the changes collected since the last step, and periodically rechecks all agents. */
  public void step() {
    try {
      process();
    } catch (RuntimeException e) {
      // The collected changes are lost, so the next step reloads everything.
      missed = true;
      all = true;
      throw e;
    }
  }

  private void process() {
    for (Long jobId = asked.poll(); jobId != null; jobId = asked.poll()) {
      hub.ask(jobId);
    }
    if (missed) {
      missed = false;
      offerService.load();
    }
    Set<Address> fresh = Set.copyOf(offers);
    offers.removeAll(fresh);
    fresh.forEach(offerService::reload);
    Set<Bytes32> held = Set.copyOf(quotes);
    quotes.removeAll(held);
    held.forEach(offerService::hear);
    Set<Address> now = Set.copyOf(changed);
    changed.removeAll(now);
    hub.changed(now); // Assignments go first, because agents are waiting for them.
    now.forEach(offerService::refresh);
    if (all || System.nanoTime() - sweptAtNanos > SWEEP_EVERY_NANOS) {
      all = false;
      sweptAtNanos = System.nanoTime();
      hub.sweep();
    }
  }

  /** Returns a listener that collects changes, and calls {@code wake} to trigger a step. */
  public ChangeNotifier.Listener listener(Runnable wake) {
    return new ChangeNotifier.Listener() {
      @Override
      public void onChange(String topic, String id) {
        switch (topic) {
          case "device", DueWork.STANDING_TOPIC -> {
            if (id.isEmpty()) {
              onGap();
            } else {
              changed.add(Address.fromHex(id));
            }
          }
          case ReplicaAgents.TOPIC -> asked.add(Long.valueOf(id));
          case "offer" -> offers.add(Address.fromHex("0x" + id));
          case "quote" -> {
            if (id.isEmpty()) {
              onGap();
            } else {
              quotes.add(Bytes32.fromHex(id));
            }
          }
          default -> {
            return;
          }
        }
        wake.run();
      }

      @Override
      public void onGap() {
        missed = true;
        all = true;
        wake.run();
      }
    };
  }
}
