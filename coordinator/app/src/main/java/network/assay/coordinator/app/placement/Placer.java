package network.assay.coordinator.app.placement;

import java.math.BigInteger;
import java.time.Duration;
import java.util.HashSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Grade;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.JobSpec;
import network.assay.contracts.protocol.Offer;
import network.assay.contracts.protocol.admission.Resources;
import network.assay.coordinator.app.chain.Chain;
import network.assay.coordinator.app.offers.OfferService;
import network.assay.coordinator.app.orders.Agents;
import network.assay.coordinator.app.orders.Deposits;
import network.assay.coordinator.app.orders.OrderIntake;
import network.assay.coordinator.app.store.Call;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.store.Jobs;
import network.assay.coordinator.app.store.Jobs.Attempt;
import network.assay.coordinator.app.store.Jobs.Job;
import network.assay.coordinator.app.store.Notes;
import network.assay.coordinator.app.store.Notes.Note;
import network.assay.coordinator.app.store.Offers;
import network.assay.coordinator.app.store.Offers.Standing;
import network.assay.coordinator.app.store.Outbox;
import network.assay.coordinator.app.store.Outbox.Entry;
import network.assay.coordinator.app.store.Outbox.Kind;
import network.assay.coordinator.app.store.Recovery;
import network.assay.coordinator.app.store.Transaction;
import network.assay.coordinator.match.OfferView;
import network.assay.coordinator.match.Placement;
import network.assay.coordinator.match.Request;

/** Finds another offer for an order whose offer failed, and builds match requests for retries. */
public final class Placer {
  public static final String STOPPED = "stopped by its consumer";

  /** An order is abandoned after this many rejected transactions, as each costs a chain request. */
  private static final int FAILURES_MAX = 8;

  /** The most offers with disconnected agents that are skipped when an order is reassigned. */
  private static final int PASSED_OVER_MAX = 16;

  private final Database database;
  private final Chain chain;
  private final OfferService offerService;
  private final LongSupplier clockMs;
  private final Agents agents;

  /**
   * @param agents used to request the Accept that is needed to open a metered job
   */
  public Placer(
      Database database,
      Chain chain,
      OfferService offerService,
      LongSupplier clockMs,
      Agents agents) {
    this.agents = agents;
    this.database = database;
    this.chain = chain;
    this.offerService = offerService;
    this.clockMs = clockMs;
  }

  /**
   * Chooses another offer for an unpaid order, and adds its OPEN to the outbox.
   *
   * @return false if the order has ended, for example because no offer fits or it was stopped
   */
  public boolean place(long jobId) {
    Attempt attempt = database.transaction(tx -> Jobs.attempt(tx, jobId)).orElseThrow();
    Job job = database.transaction(tx -> Jobs.find(tx, attempt.orderHash())).orElseThrow();
    int failures = database.transaction(tx -> Outbox.failures(tx, jobId, Kind.OPEN));
    if (attempt.settled()) {
      return false;
    }
    if (database.transaction(tx -> Jobs.isStopped(tx, job.orderHash()))) {
      return giveUp(attempt, STOPPED);
    }
    if (job.order().grade() == Grade.REPLICATED.code()) {
      // Another offer cannot help, because a replicated job's devices are drawn after payment.
      return giveUp(attempt, "the market refused its payment");
    }
    if (failures >= FAILURES_MAX) {
      return giveUp(attempt, "given up after " + failures + " refused transactions");
    }
    Placement placement =
        offerService.matchAndTake(
            job.order().consumer(),
            request(job, attempt, Deposits.payable(chain, job), failures),
            Bytes32.ZERO,
            chain.nowS(),
            offer -> enqueue(job, attempt, Kind.OPEN, offer, open(job, offer)));
    if (placement instanceof Placement.NoMatch none) {
      return giveUp(attempt, none.sentence());
    }
    if (job.isMetered()) {
      agents.ask(jobId);
    }
    return true;
  }

  /** The order cannot be reassigned, because its OPEN was sent or its consumer stopped it. */
  private static final class UnderWay extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }

  /**
   * Reassigns an order whose OPEN still waits for its device's Accept. Nothing has been paid yet,
   * so the previous device loses the order without any record on chain.
   *
   * @param asked the devices that were already asked
   * @param connected tests whether a device's agent can be asked now
   * @param wait the timeout for the next device's Accept
   * @return the new device, or empty if the order is unchanged
   */
  Optional<Address> passOn(
      long jobId, Set<Address> asked, Predicate<Address> connected, Duration wait) {
    Attempt attempt = database.transaction(tx -> Jobs.attempt(tx, jobId)).orElseThrow();
    Job job = database.transaction(tx -> Jobs.find(tx, attempt.orderHash())).orElseThrow();
    if (job.unit() != Offer.FIXED) {
      return Optional.empty(); // A metered job needs an Accept to open, so keep waiting for it.
    }
    Set<Address> excluded = new HashSet<>(asked);
    BigInteger payable = Deposits.payable(chain, job);
    for (int i = 0; i < PASSED_OVER_MAX; i++) {
      Request request = requestFor(job, payable, excluded);
      if (!(offerService.match(request, chain.nowS())
          instanceof Placement.Match(OfferView next, _))) {
        return Optional.empty();
      }
      if (connected.test(next.offer().device())) {
        return take(job, attempt, request, wait);
      }
      excluded.add(next.offer().device());
    }
    return Optional.empty();
  }

  /**
   * Reassigns a declined order to a device that has not declined it.
   *
   * @return false if there is no such device, or the order's OPEN transaction was already sent
   */
  boolean reassign(Attempt attempt, Set<Address> declined) {
    Job job = database.transaction(tx -> Jobs.find(tx, attempt.orderHash())).orElseThrow();
    Request request = requestFor(job, Deposits.payable(chain, job), declined);
    Duration wait = job.isMetered() ? OrderIntake.METERED_ACCEPT_WAIT : OrderIntake.ACCEPT_WAIT;
    return take(job, attempt, request, wait).isPresent();
  }

  /**
   * Ends an order without payment after its device declined it. Does nothing if the OPEN
   * transaction was already sent, or the order has moved to another device.
   */
  void refuse(long jobId, Address device, String reason) {
    String why = "no device accepted the order; %s declined it with %s".formatted(device, reason);
    database.run(tx -> {
      Jobs.lock(tx, jobId);
      Attempt attempt = Jobs.attempt(tx, jobId).orElseThrow();
      if (Objects.equals(device, attempt.device())
          && Outbox.withdrawWaiting(tx, jobId, Kind.OPEN, why, clockMs.getAsLong())) {
        giveUp(tx, attempt, why);
      }
    });
    offerService.refresh(device);
  }

  private Optional<Address> take(Job job, Attempt attempt, Request request, Duration wait) {
    Address[] taker = new Address[1];
    try {
      Placement _ =
          offerService.matchAndTake(
              job.order().consumer(),
              request,
              Bytes32.ZERO,
              chain.nowS(),
              offer -> {
                redirect(job, attempt, offer, wait);
                taker[0] = offer.offer().device();
              });
    } catch (UnderWay e) {
      return Optional.empty();
    }
    if (taker[0] != null && attempt.device() != null) {
      offerService.refresh(attempt.device());
    }
    return Optional.ofNullable(taker[0]);
  }

  private void redirect(Job job, Attempt attempt, Standing offer, Duration wait) {
    database.run(tx -> {
      Jobs.lock(tx, attempt.jobId());
      if (!Outbox.replace(tx, attempt.jobId(), Kind.OPEN, open(job, offer), wait)) {
        throw new UnderWay();
      }
      Jobs.choose(tx, attempt.jobId(), offer.offerHash(), offer.offer().device());
      Offers.keepJoined(tx, offer.offerHash(), offer.offer(), offer.signature());
      note(
          tx,
          attempt,
          "PASSED_ON",
          "%s did not accept; trying %s at %s"
              .formatted(attempt.device(), offer.offer().device(), offer.offer().price()));
    });
  }

  /**
   * Returns the criteria for matching a funded attempt with an offer, or empty if the attempt must
   * not be assigned to a device.
   */
  Optional<Request> wish(Job job, Attempt attempt) {
    int failures = database.transaction(tx -> Outbox.failures(tx, attempt.jobId(), Kind.JOIN));
    boolean over =
        failures >= FAILURES_MAX
            || Recovery.wantsSpec(job)
            || database.transaction(tx -> Jobs.isStopped(tx, job.orderHash()));
    return over ? Optional.empty() : Optional.of(request(job, attempt, attempt.amount(), failures));
  }

  /** Adds to the outbox the JOIN transaction that assigns this offer to a funded attempt. */
  void join(Job job, Attempt attempt, Standing offer) {
    Call call =
        chain.join(
            job.order(), attempt.attempt(), attempt.amount(), offer.offer(), offer.signature());
    enqueue(job, attempt, Kind.JOIN, offer, call);
  }

  /**
   * Builds the match request for a retry. It excludes the devices that failed the order. It also
   * excludes those devices' providers, unless no offer would match then.
   */
  private Request request(Job job, Attempt attempt, BigInteger amount, int failures) {
    Set<Address> failed = excluded(attempt, failures);
    Set<Address> owners =
        failed.stream()
            .map(offerService::operator)
            .filter(owner -> !owner.isZero())
            .collect(Collectors.toSet());
    Request request = requestFor(job, amount, failed);
    if (owners.isEmpty()) {
      return request;
    }
    Request strict = request.without(failed, owners);
    return offerService.match(strict, chain.nowS()) instanceof Placement.NoMatch ? request : strict;
  }

  private Request requestFor(Job job, BigInteger amount, Set<Address> without) {
    JobSpec spec = JobSpec.parse(job.spec());
    return Request.of(job.unit(), job.order(), amount, spec.readiness(), without)
        .with(database.transaction(tx -> Jobs.hardware(tx, job.orderHash())), 0)
        .needing(Resources.of(spec))
        .only(offerService.readerOf(spec));
  }

  private Set<Address> excluded(Attempt attempt, int failures) {
    Set<Address> out =
        new HashSet<>(
            database.transaction(
                tx -> Jobs.devicesTried(tx, attempt.orderHash(), attempt.attempt())));
    if (failures > 0 && attempt.device() != null) {
      out.add(attempt.device());
    }
    return out;
  }

  private Call open(Job job, Standing offer) {
    return chain.open(job.order(), job.payment(), offer.offer(), offer.signature());
  }

  private void enqueue(Job job, Attempt attempt, Kind kind, Standing offer, Call call) {
    database.transaction(tx -> {
      Jobs.lock(tx, attempt.jobId());
      if (Outbox.owes(tx, attempt.jobId(), kind)) {
        return false; // another thread or replica has already placed it
      }
      Jobs.choose(tx, attempt.jobId(), offer.offerHash(), offer.offer().device());
      Offers.keepJoined(tx, offer.offerHash(), offer.offer(), offer.signature());
      note(
          tx,
          attempt,
          "MATCHED",
          "attempt %d of %d matched with %s at %s"
              .formatted(
                  attempt.attempt(),
                  job.order().attemptsMax(),
                  offer.offer().device(),
                  offer.offer().price()));
      int next = Outbox.count(tx, attempt.jobId(), kind) + 1;
      String name = kind == Kind.OPEN ? "open/" : "join/";
      String key = name + JobIds.text(attempt.jobId()) + "/" + next;
      Duration wait =
          job.isMetered() ? OrderIntake.acceptWait(agents, offer.offer()) : Duration.ZERO;
      return Outbox.add(tx, new Entry(key, kind, attempt.jobId(), call), clockMs.getAsLong(), wait);
    });
  }

  private boolean giveUp(Attempt attempt, String why) {
    database.run(tx -> giveUp(tx, attempt, why));
    return false;
  }

  private void giveUp(Transaction tx, Attempt attempt, String why) {
    Jobs.giveUp(tx, attempt.jobId(), why);
    note(tx, attempt, "UNPLACED", why + "; nothing was paid");
  }

  private void note(Transaction tx, Attempt attempt, String phase, String text) {
    String clipped = text.length() <= 512 ? text : text.substring(0, 512);
    Notes.add(tx, attempt.jobId(), new Note(clockMs.getAsLong(), "coordinator", phase, clipped));
  }
}
