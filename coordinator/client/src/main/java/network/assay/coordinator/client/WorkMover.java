package network.assay.coordinator.client;

import java.math.BigInteger;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ContainerJob;
import network.assay.contracts.protocol.Grade;
import network.assay.contracts.service.Amounts;
import org.jspecify.annotations.Nullable;

/**
 * Orders work again from another device after its device has died. The total cost is computed from
 * the orders that were signed locally, never from the coordinator's reports.
 */
final class WorkMover {
  /**
   * How long a device may be disconnected or stalled before its work is ordered again. It is long
   * enough for an agent to restart and resume its job, yet the work runs elsewhere within 15 s.
   */
  static final Duration FAILOVER_TIMEOUT = Duration.ofSeconds(8);

  private static final Duration ASKED_EVERY = Duration.ofSeconds(2);

  /** The most orders for the same work, because the work itself may be crashing the devices. */
  private static final int ORDERS_MAX = 4;

  /** The most requests kept, each with up to 256 KiB of input. An evicted one has no failover. */
  private static final int REMEMBERED_MAX = 64;

  private final QuoteService prices;
  private final Purchases purchases;
  private final OrderChanges changes;
  private final OrderStore store;
  private final Duration failoverTimeout;
  private final Map<String, JobRequest> remembered = new LinkedHashMap<>();

  WorkMover(
      QuoteService prices,
      Purchases purchases,
      OrderChanges changes,
      OrderStore store,
      Duration failoverTimeout) {
    this.prices = prices;
    this.purchases = purchases;
    this.changes = changes;
    this.store = store;
    this.failoverTimeout = failoverTimeout;
  }

  /** Remembers an order's request, so that it can be ordered again from another device. */
  synchronized void remember(Bytes32 orderHash, JobRequest asked) {
    if (asked.totalMax().filter(total -> total.signum() == 0).isPresent()) {
      return;
    }
    remembered.put(orderHash.hex(), asked);
    if (remembered.size() > REMEMBERED_MAX) {
      remembered.remove(remembered.keySet().iterator().next());
    }
  }

  private synchronized Optional<JobRequest> asked(String orderHash) {
    return Optional.ofNullable(remembered.get(orderHash));
  }

  synchronized void forget(String orderHash) {
    remembered.remove(orderHash);
  }

  /**
   * Returns the most that another order may cost, in token base units.
   *
   * @param signed the amounts of the orders signed so far
   */
  static BigInteger left(JobRequest asked, List<BigInteger> signed) {
    if (asked.grade() == Grade.ACCEPTED
        && asked.container().filter(ContainerJob::paysForUsage).isEmpty()) {
      return asked.amountMax(); // only one of the orders can be accepted and paid
    }
    BigInteger spent = signed.stream().reduce(BigInteger.ZERO, BigInteger::add);
    return asked
        .totalMax()
        .orElse(asked.amountMax())
        .subtract(spent)
        .max(BigInteger.ZERO)
        .min(asked.amountMax());
  }

  /**
   * Starts watching an order for device failures.
   *
   * @param first the hash of the original order
   * @param said receives each new progress message
   */
  Watch watch(String first, Consumer<String> said) {
    return new Watch(first, said);
  }

  /** The failover state of an order and its replacements, while a caller waits for the result. */
  final class Watch {
    private final String first;
    private final Consumer<String> said;
    private long lostSince = System.nanoTime();
    private long askedLast = lostSince - ASKED_EVERY.toNanos();
    private ConsumerClient.@Nullable Purchase signed;
    private final Set<String> unstopped = new LinkedHashSet<>();
    private String last = "";

    private Watch(String first, Consumer<String> said) {
      this.first = first;
      this.said = said;
    }

    /**
     * Orders the work again if all of its devices have been disconnected or stalled for too long.
     *
     * @param orders the work's orders that the coordinator knows
     */
    void step(List<JobStatus> orders) {
      stopLost();
      List<JobStatus> open = orders.stream().filter(JobStatus::isAtWork).toList();
      long now = System.nanoTime();
      if (open.isEmpty() || !open.stream().allMatch(order -> order.newest().isLost())) {
        lostSince = now;
        return;
      }
      Optional<JobRequest> asked = asked(first);
      boolean early =
          now - lostSince < failoverTimeout.toNanos() || now - askedLast < ASKED_EVERY.toNanos();
      if (asked.isEmpty() || early) {
        return;
      }
      askedLast = now;
      try {
        move(asked.get(), orders, open);
      } catch (ConsumerException e) {
        if (e.reason().equals("INTERRUPTED")) {
          throw e;
        }
        say("%s; %s".formatted(gone(open), e.getMessage()));
      }
    }

    private void move(JobRequest asked, List<JobStatus> all, List<JobStatus> lost) {
      // This class never stops the newest order. If that order is stopped, the user stopped it.
      if (changes.isStopped(all.getLast().orderHash())) {
        say(gone(lost) + "; the order was stopped, so the work is not ordered again");
        return;
      }
      ConsumerClient.Purchase purchase = signed;
      if (purchase == null) {
        purchase = sign(asked, all);
        signed = purchase;
      }
      try {
        var _ = purchases.sendSurely(purchase);
      } catch (ConsumerException e) {
        if (e.reason().endsWith("_EXPIRED")) {
          signed = null; // the signed order has expired, so sign a new order next time
        }
        throw e;
      }
      signed = null;
      say(
          "%s: the same work is ordered elsewhere, order %s; what the first order does not spend is refunded automatically"
              .formatted(gone(lost), purchase.orderHash()));
      lost.forEach(order -> unstopped.add(order.orderHash()));
      stopLost();
    }

    /** Stops the replaced orders, so that they start no further attempt. This is idempotent. */
    private void stopLost() {
      try {
        for (String order : List.copyOf(unstopped)) {
          var _ = changes.stop(Bytes32.fromHex(order));
          unstopped.remove(order);
        }
      } catch (ConsumerException e) {
        if (e.reason().equals("INTERRUPTED")) {
          throw e;
        } // other failures are retried in the next step
      }
    }

    private ConsumerClient.Purchase sign(JobRequest asked, List<JobStatus> all) {
      List<BigInteger> amounts =
          store.work(first).stream().map(order -> store.find(order).toOrder().amount()).toList();
      if (amounts.size() >= ORDERS_MAX) {
        throw new ConsumerException(
            "TOO_MANY_LOST",
            amounts.size() + " devices were lost while running this job, so it is not retried.");
      }
      BigInteger left = left(asked, amounts);
      if (left.signum() == 0) {
        throw tooLittle(left, "nothing is left for another order");
      }
      List<Address> avoided =
          all.stream()
              .map(order -> order.newest().device())
              .filter(device -> !device.isEmpty())
              .map(Address::fromHex)
              .toList();
      JobRequest again = asked.on(asked.hardware().avoiding(avoided));
      boolean fixed = asked.budget().isEmpty();
      purchases.sendFiles(again);
      try {
        return purchases.sign(
            prices.quote(fixed ? again.forAtMost(left) : again.bySecond(left)), first);
      } catch (ConsumerException e) {
        if (e.reason().equals("NO_OFFER") && left.compareTo(asked.amountMax()) < 0) {
          throw tooLittle(left, String.valueOf(e.getMessage()));
        }
        throw e;
      }
    }

    private ConsumerException tooLittle(BigInteger left, String why) {
      return new ConsumerException(
          "TOO_LITTLE_LEFT",
          ("The job was not reordered: the first order holds all but %s of your limit "
                  + "(%s). It is refunded automatically unless the device returns. Order again if "
                  + "you cannot wait. For automatic failover, set --max-total AMOUNT to at least "
                  + "twice the price.")
              .formatted(Amounts.dollars(left), why));
    }

    private static String gone(List<JobStatus> lost) {
      JobStatus.Attempt last = lost.getLast().newest();
      return "device %s %s"
          .formatted(last.device(), last.stalled() ? "does not answer the oracles" : "is gone");
    }

    private void say(String sentence) {
      if (!sentence.equals(last)) {
        said.accept(sentence);
        last = sentence;
      }
    }
  }
}
