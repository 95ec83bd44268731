package network.assay.coordinator.app.orders;

import static network.assay.coordinator.app.problem.RefusedException.conflict;

import java.math.BigInteger;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import network.assay.contracts.client.governance.Units;
import network.assay.contracts.client.governance.internal.Pauses;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ContainerFeature;
import network.assay.contracts.protocol.ContainerJob;
import network.assay.contracts.protocol.Grade;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.JobSpec;
import network.assay.contracts.protocol.JobState;
import network.assay.contracts.protocol.Offer;
import network.assay.contracts.protocol.Order;
import network.assay.contracts.protocol.ReplicaGroup;
import network.assay.contracts.protocol.Replicas;
import network.assay.contracts.protocol.admission.AdmissionRules;
import network.assay.contracts.protocol.admission.Resources;
import network.assay.contracts.protocol.payment.PaymentMethods;
import network.assay.contracts.service.Amounts;
import network.assay.contracts.service.GroupCommit;
import network.assay.coordinator.app.chain.Chain;
import network.assay.coordinator.app.chain.GasAllowance.Relay;
import network.assay.coordinator.app.offers.OfferService;
import network.assay.coordinator.app.problem.RefusedException;
import network.assay.coordinator.app.store.Backups;
import network.assay.coordinator.app.store.Billing;
import network.assay.coordinator.app.store.Call;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.store.FundedOrders;
import network.assay.coordinator.app.store.Jobs;
import network.assay.coordinator.app.store.Jobs.Job;
import network.assay.coordinator.app.store.Notes;
import network.assay.coordinator.app.store.Notes.Note;
import network.assay.coordinator.app.store.Offers.Standing;
import network.assay.coordinator.app.store.OrderBatchWriter;
import network.assay.coordinator.app.store.OrderBatchWriter.NewOrder;
import network.assay.coordinator.app.store.Outbox;
import network.assay.coordinator.app.store.Outbox.Entry;
import network.assay.coordinator.app.store.Outbox.Kind;
import network.assay.coordinator.app.store.Recovery;
import network.assay.coordinator.match.Placement;
import network.assay.coordinator.match.Request;

/**
 * Validates and accepts orders. All checks run before any chain transaction. The order and the
 * transaction that creates its job are stored durably before the consumer gets a response.
 */
public final class OrderIntake {
  /** The most retries with another offer. Each costs a simulated call on the chain. */
  private static final int OFFERS_TRIED_MAX = 3;

  /**
   * How long an order waits for its device's signed Accept. If the Accept arrives in time, one
   * transaction both creates and starts the job.
   */
  public static final Duration ACCEPT_WAIT = Duration.ofMillis(2_500);

  /** How long a metered job waits for its device's signed Accept, which it needs to start. */
  public static final Duration METERED_ACCEPT_WAIT = Duration.ofSeconds(10);

  /** The most orders in one database transaction, which holds all their inputs in memory. */
  private static final int TOGETHER_MAX = 50;

  private final Database database;
  private final GroupCommit<NewOrder, Boolean> writer;
  private final Chain chain;
  private final OfferService offerService;
  private final LongSupplier clockMs;
  private final Runnable wake;
  private final Agents agents;
  private final Storage storage;

  /** Reserves the disk space that a rental's order asks for. */
  public interface Storage {
    Storage NONE = new Storage() {};

    /** Reserves the job's space, or throws {@link RefusedException} if there is too little. */
    default void reserve(long jobId, Address consumer, ContainerJob job) {}

    /** Releases the reserved space, unless the order has been accepted. */
    default void cancel(long jobId) {}
  }

  public OrderIntake(
      Database database,
      Chain chain,
      OfferService offerService,
      LongSupplier clockMs,
      Runnable wake) {
    this(database, chain, offerService, clockMs, wake, Agents.NONE, Storage.NONE);
  }

  public OrderIntake(
      Database database,
      Chain chain,
      OfferService offerService,
      LongSupplier clockMs,
      Runnable wake,
      Agents agents,
      Storage storage) {
    this.storage = storage;
    this.agents = agents;
    this.database = database;
    this.writer =
        new GroupCommit<>(
            TOGETHER_MAX, all -> database.transaction(tx -> OrderBatchWriter.put(tx, all)));
    this.chain = chain;
    this.offerService = offerService;
    this.clockMs = clockMs;
    this.wake = wake;
  }

  public void wake() {
    wake.run();
  }

  /** An accepted order. {@code fresh} is false if it had already been accepted earlier. */
  public record Taken(Bytes32 orderHash, long jobId, boolean fresh) {}

  /**
   * Accepts a submission, or returns the existing order if it was accepted earlier.
   *
   * @throws RefusedException if the order is rejected
   */
  public Taken submit(Submission s) {
    Bytes32 orderHash = s.order().digest(chain.deployment().markets().ofUnit(s.unit()));
    Optional<Job> known = database.transaction(tx -> Jobs.find(tx, orderHash));
    if (known.isPresent()) {
      if (Recovery.wantsSpec(known.get())) {
        restore(s, orderHash);
      }
      return new Taken(orderHash, known.get().jobId(), false);
    }
    if (s.isFunded()) {
      return takeFunded(s, orderHash);
    }
    long nowS = chain.nowS();
    JobSpec spec = OrderRules.check(s, orderHash, chain.bounds(), chain.self(), nowS, chain.pace());
    requireNotEnded(s.order().consumer(), spec);
    chain.requireGas();
    BigInteger payable = askChain(s, orderHash);
    OrderRules.admit(AdmissionRules.check(spec, s.input()));
    OrderRules.runWindow(spec, s.order().runWindowS(), "the order's run window");
    if (s.order().lane() == PaymentMethods.EIP3009) {
      chain.signatures().deploy(s.order().consumer(), s.payment().signed());
    }
    Taken taken =
        withGas(
            s,
            orderHash,
            () ->
                spec.replicas().isPresent()
                    ? fund(s, orderHash, spec.replicas().get(), nowS)
                    : placeWithStorage(s, orderHash, spec, nowS, payable));
    // Check again: the consumer may have stopped the order's service or cluster meanwhile. If so,
    // the order is rejected, no usage is charged, and the escrow is refunded.
    requireNotEnded(s.order().consumer(), spec);
    return taken;
  }

  /** Reserves the order's gas unless an x402 payment already did, and then runs {@code take}. */
  private Taken withGas(Submission s, Bytes32 orderHash, Supplier<Taken> take) {
    new OrderGas(chain, s.order(), orderHash, s.payment().validBefore()).reserve(orderHash.hex());
    try {
      return take.get();
    } catch (RefusedException e) {
      if (database.transaction(tx -> Jobs.find(tx, orderHash)).isEmpty()) {
        chain.allowance().release(orderHash.hex());
      }
      throw e;
    }
  }

  private void requireNotEnded(Address consumer, JobSpec spec) {
    Optional<Bytes32> group = Billing.group(consumer, spec);
    if (group.isPresent() && database.transaction(tx -> Billing.isGroupEnded(tx, group.get()))) {
      throw conflict(
          "ENDED_BY_WALLET",
          "The wallet has stopped this service or cluster. Start it again with a release after 0.5.0.");
    }
  }

  /**
   * Accepts an order that its consumer has already funded on chain. The order then waits in the
   * queue until a node is free.
   */
  private Taken takeFunded(Submission s, Bytes32 orderHash) {
    JobSpec _ = OrderRules.content(s);
    OrderRules.funded(s.order(), chain.self());
    long nowMs = clockMs.getAsLong();
    Job job = new Job(orderHash, s.order(), s.spec(), s.payment(), 1, nowMs);
    JobState state = chain.state(job.jobId());
    if (state == JobState.NONE) {
      throw conflict(
          "NOT_FUNDED",
          "Include a payment, or first fund order %s on chain from %s."
              .formatted(orderHash, s.order().consumer()));
    }
    if (state != JobState.FUNDED) {
      throw conflict("ORDER_CONSUMED", "The order " + orderHash + " is " + state + " on chain.");
    }
    chain.allowance().reserve(s.order().consumer(), Relay.FUNDED, orderHash.hex());
    boolean fresh =
        database.transaction(tx -> {
          boolean taken = FundedOrders.take(tx, job, s.input(), s.hardware());
          if (taken) {
            s.backup().ifPresent(backup -> Backups.put(tx, job, backup));
            String text = "funded on chain by its consumer; searching for a node";
            Notes.add(tx, job.jobId(), new Note(nowMs, "coordinator", "TAKEN", text));
          }
          return taken;
        });
    return new Taken(orderHash, job.jobId(), fresh);
  }

  /**
   * Accepts the order for one replica of a job that several providers run, and queues its payment.
   * The devices are chosen at random once all replicas are paid for.
   */
  private Taken fund(Submission s, Bytes32 orderHash, Replicas replicas, long nowS) {
    ReplicaGroup group = ReplicaGroup.of(s.order(), replicas, chain.deployment().marketDomain());
    if (group.draw(Bytes32.ZERO).size() < replicas.count()) {
      throw conflict(
          "NO_OFFER", "There are too few providers other than " + s.order().consumer() + ".");
    }
    if (!replicas.isListedBy(chain.self()) || nowS > replicas.listedUntilS()) {
      throw conflict(
          "OLD_LIST",
          "The provider list must come from %s and be valid at %d; its expiry is %d. Request /v1/replicas again."
              .formatted(chain.self(), nowS, replicas.listedUntilS()));
    }
    Call call = chain.fund(s.order(), s.payment());
    Optional<String> why = chain.wouldRevert(call);
    if (why.isPresent()) {
      throw conflict("OPEN_WOULD_REVERT", "The market would reject this order: " + why.get());
    }
    long nowMs = clockMs.getAsLong();
    Job job = new Job(orderHash, s.order(), s.spec(), s.payment(), 1, nowMs);
    String id = JobIds.text(job.jobId());
    boolean fresh =
        database.transaction(tx -> {
          boolean taken = FundedOrders.take(tx, job, s.input(), s.hardware());
          if (taken) {
            s.backup().ifPresent(backup -> Backups.put(tx, job, backup));
            String text = "paid for first; its device is drawn when all replicas are";
            Notes.add(tx, job.jobId(), new Note(nowMs, "coordinator", "TAKEN", text));
            boolean _ =
                Outbox.add(tx, new Entry("open/" + id + "/1", Kind.OPEN, job.jobId(), call), nowMs);
          }
          return taken;
        });
    wake.run();
    return new Taken(orderHash, job.jobId(), fresh);
  }

  /** Restores the specification and input that the database lost, from a resubmitted order. */
  private void restore(Submission s, Bytes32 orderHash) {
    JobSpec _ = OrderRules.content(s);
    database.run(tx -> Recovery.restore(tx, orderHash, s.spec(), s.input()));
  }

  /** Checks the order and its payment on chain, and returns the most that the order can pay. */
  private BigInteger askChain(Submission s, Bytes32 orderHash) {
    Order order = s.order();
    int unit = s.unit();
    chain.requireUnpaused(unit == Offer.FIXED ? Pauses.Market.JOBS : Pauses.Market.RENTALS);
    if (chain.state(JobIds.of(unit, orderHash, 1)) != JobState.NONE) {
      throw conflict("ORDER_CONSUMED", "The order " + orderHash + " was already opened.");
    }
    PaymentRules.checkUnspent(order, orderHash, s.payment(), chain);
    if (order.lane() == PaymentMethods.PRIOR_BALANCE) {
      requireCredit(order);
      return order.amount();
    }
    Address payer =
        s.isDeposit()
            ? Deposits.of(chain.deployment(), order, orderHash, s.payment().validBefore())
            : order.consumer();
    BigInteger balance = chain.tokenBalance(payer);
    boolean pricedNow = unit == Offer.FIXED && order.grade() != Grade.REPLICATED.code();
    BigInteger least = s.isDeposit() && pricedNow ? BigInteger.ONE : order.amount();
    if (balance.compareTo(least) < 0) {
      throw conflict(
          "BALANCE_TOO_SMALL",
          "%s has a token balance of %s, but the order requires %s."
              .formatted(payer, Units.dollars(balance), Units.dollars(order.amount())));
    }
    return balance.min(order.amount());
  }

  private void requireCredit(Order order) {
    BigInteger credit = chain.credit(order.consumer());
    if (credit.compareTo(order.amount()) < 0) {
      throw conflict(
          "BALANCE_TOO_SMALL",
          "%s has %s of credit, but the order is for %s. Add credit with assay job prepay."
              .formatted(
                  order.consumer(), Amounts.dollars(credit), Amounts.dollars(order.amount())));
    }
  }

  /** Signals that the simulated open call with this offer reverted. Nothing is stored yet. */
  private static final class WouldRevert extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private final transient Standing offer;

    WouldRevert(Standing offer, String why) {
      super(why);
      this.offer = offer;
    }

    String error() {
      String why = String.valueOf(getMessage());
      int end = why.indexOf('(');
      return end < 0 ? why : why.substring(0, end);
    }
  }

  private Taken placeWithStorage(
      Submission s, Bytes32 orderHash, JobSpec spec, long nowS, BigInteger payable) {
    if (!spec.has(ContainerFeature.RENTAL)) {
      return place(s, orderHash, spec, nowS, payable);
    }
    long jobId = JobIds.of(s.unit(), orderHash, 1);
    storage.reserve(jobId, s.order().consumer(), spec.container().orElseThrow());
    try {
      return place(s, orderHash, spec, nowS, payable);
    } catch (RuntimeException e) {
      storage.cancel(jobId);
      throw e;
    }
  }

  private Taken place(
      Submission s, Bytes32 orderHash, JobSpec spec, long nowS, BigInteger payable) {
    Set<Address> excluded = new HashSet<>();
    while (true) {
      try {
        return place(s, orderHash, spec, nowS, payable, excluded);
      } catch (WouldRevert e) {
        Standing offer = e.offer;
        boolean anotherMayDo =
            offerService.blame(e.error(), offer.offerHash(), offer.offer().device());
        if (!anotherMayDo || excluded.size() >= OFFERS_TRIED_MAX) {
          throw conflict(
              "OPEN_WOULD_REVERT", "The market would reject this order: " + e.getMessage());
        }
        excluded.add(offer.offer().device());
      }
    }
  }

  private Taken place(
      Submission s,
      Bytes32 orderHash,
      JobSpec spec,
      long nowS,
      BigInteger payable,
      Set<Address> excluded) {
    Request request =
        Request.of(s.unit(), s.order(), payable, spec.readiness(), excluded)
            .with(s.hardware(), 0)
            .needing(Resources.of(spec, s.input()))
            .only(offerService.readerOf(spec));
    Job job =
        new Job(orderHash, s.order(), s.spec(), s.payment(), 1, clockMs.getAsLong(), s.unit());
    boolean[] fresh = {false};
    Placement placement =
        offerService.matchAndTake(
            s.order().consumer(),
            request,
            s.quote(),
            nowS,
            offer -> fresh[0] = store(job, s, offer, openCall(s, offer)));
    if (placement instanceof Placement.NoMatch none) {
      throw RefusedException.noOffer(none.sentence(), none.refusals());
    }
    wake.run();
    if (fresh[0]) {
      agents.ask(job.jobId());
    }
    return new Taken(orderHash, job.jobId(), fresh[0]);
  }

  /** Builds the call that creates the job, and simulates it to detect a revert at no gas cost. */
  private Call openCall(Submission s, Standing offer) {
    Call call = chain.open(s.order(), s.payment(), offer.offer(), offer.signature());
    Optional<String> why = chain.wouldRevert(call);
    // The device has not signed a metered job's Accept yet, so WrongSigner is expected. It shows
    // that the contract's earlier checks passed.
    boolean onlyUnaccepted =
        s.unit() != Offer.FIXED && why.filter(w -> w.startsWith("WrongSigner")).isPresent();
    if (why.isPresent() && !onlyUnaccepted) {
      throw new WouldRevert(offer, why.get());
    }
    return call;
  }

  /** Returns how long to wait for the device's Accept; zero if its agent is unreachable. */
  public static Duration acceptWait(Agents agents, Offer offer) {
    if (offer.unit() == Offer.FIXED) {
      return agents.isConnected(offer.device()) ? ACCEPT_WAIT : Duration.ZERO;
    }
    return agents.reachesMetered(offer.device()) ? METERED_ACCEPT_WAIT : Duration.ZERO;
  }

  private boolean store(Job job, Submission s, Standing offer, Call call) {
    String text = "matched with %s at %s".formatted(offer.offer().device(), offer.offer().price());
    Note note = new Note(job.createdAtMs(), "coordinator", "MATCHED", text);
    Entry open = new Entry("open/" + JobIds.text(job.jobId()) + "/1", Kind.OPEN, job.jobId(), call);
    Duration wait = acceptWait(agents, offer.offer());
    return writer.run(
        new NewOrder(job, s.input(), offer, note, open, wait, s.hardware(), s.backup()));
  }
}
