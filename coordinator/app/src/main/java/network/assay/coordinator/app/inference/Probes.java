package network.assay.coordinator.app.inference;

import java.math.BigInteger;
import java.security.SecureRandom;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import network.assay.contracts.client.HealthReading;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.inference.AuditResult;
import network.assay.contracts.protocol.inference.InferenceReceipt;
import network.assay.contracts.protocol.inference.InferenceRequest;
import network.assay.contracts.protocol.inference.InferenceSession;
import network.assay.contracts.protocol.inference.Surcharge;
import network.assay.contracts.protocol.inference.TokenPrices;
import network.assay.oracle.inference.routing.Router;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Pauses an offer whose engine gives wrong answers. A consumer's prompt can make an honest re-run
 * fail, so a failure only starts a probe: an audited request of this coordinator's own, paid from
 * its vault credit, or else from its wallet. Thread-safe.
 */
final class Probes {
  private static final Logger LOG = LoggerFactory.getLogger(Probes.class);

  /**
   * One cent, of which the provider gets a third at most: less than the gas of provoking a probe.
   */
  private static final BigInteger COST_MAX = BigInteger.valueOf(10_000);

  private static final long FUNDS_AGE_MAX_MS = 60_000;

  private static final int UNANSWERED_MAX = 2;

  private final InferenceModule module;
  private final InferenceChain chain;
  private final OwnRequests own;
  private final LongSupplier clockMs;
  private final SecureRandom random = new SecureRandom();

  private enum Verdict {
    PASSED,
    FAILED,
    /**
     * A few of an honest engine's answers fail so. A busy one is probed every hour, and would be
     * paused every few days if one such probe were enough. So a second one follows at once.
     */
    FAILED_BY_RATIO
  }

  /** The probes of one offer since it last passed. */
  private static final class Suspicion {
    final AtomicInteger bought = new AtomicInteger();
    final AtomicInteger unanswered = new AtomicInteger();
    final AtomicInteger failed = new AtomicInteger();

    /** The request ids of answered probes without a verdict, by their number. */
    final NavigableMap<Integer, Bytes32> undecided = new ConcurrentSkipListMap<>();
  }

  private final Map<Router.Target, Suspicion> suspected = new ConcurrentHashMap<>();

  private final Map<Router.Target, Long> notBeforeS = new ConcurrentHashMap<>();

  private volatile boolean funded = true;
  private long fundsDueMs;

  Probes(InferenceModule module, OwnRequests own, LongSupplier clockMs) {
    this.module = module;
    this.chain = module.chain();
    this.own = own;
    this.clockMs = clockMs;
  }

  /** Reads what {@link #health} reports, once a minute. */
  void readFunds() {
    if (chain.terms().params().clears() && clockMs.getAsLong() >= fundsDueMs) {
      funded = own.canPay(COST_MAX);
      fundsDueMs = clockMs.getAsLong() + FUNDS_AGE_MAX_MS;
    }
  }

  /** A lack of funds degrades the coordinator only while an offer needs a probe. */
  HealthReading health() {
    if (!chain.terms().params().clears()) {
      return HealthReading.up("off, because the market of release 0.2.0 suspends providers itself");
    }
    if (funded) {
      return HealthReading.up("on");
    }
    String off = "off, because " + own.payer() + " has less than $0.01 of vault credit or tokens";
    Set<Address> selling = module.offers().sellingDevices();
    return suspected.keySet().stream().noneMatch(offer -> selling.contains(offer.device()))
        ? HealthReading.up(off)
        : HealthReading.degraded(off + "; offers that failed an audit stay listed");
  }

  void onFailure(InferenceSession session) {
    if (!session.consumer().equals(own.payer())) {
      suspect(new Router.Target(session.device(), session.model()));
    }
  }

  void suspect(Router.Target offer) {
    if (chain.terms().params().clears()) {
      suspected.putIfAbsent(offer, new Suspicion());
    }
  }

  /**
   * Probes each suspected offer until it passes. The pause doubles from holdS, because a device can
   * charge for probes that it never answers. Does not wait.
   */
  void startDue(Executor executor) {
    if (suspected.isEmpty()) {
      return;
    }
    long nowS = chain.nowS();
    notBeforeS.values().removeIf(atS -> atS <= nowS);
    suspected.forEach((offer, suspicion) -> {
      executor.execute(() -> readVerdicts(offer, suspicion));
      long pauseS = chain.terms().params().holdS() << suspicion.bought.get();
      if (notBeforeS.putIfAbsent(offer, nowS + pauseS) == null) {
        executor.execute(() -> probe(offer, suspicion));
      }
    });
  }

  private void probe(Router.Target offer, Suspicion suspicion) {
    try {
      buy(offer, suspicion);
    } catch (RuntimeException e) {
      LOG.warn(
          "Device {} failed an audit, and cannot be probed now: {}",
          offer.device(),
          e.getMessage());
    }
  }

  private void buy(Router.Target offer, Suspicion suspicion) {
    DeviceOffer terms = module.offers().link(offer.device()).offers().get(offer.model());
    ModelDirectory.Loaded model = module.models().loaded(offer.model()).orElseThrow();
    Optional<byte[]> body =
        model.workload().probe(model.listed().manifest().name(), random.nextInt(Integer.MAX_VALUE));
    if (terms == null || body.isEmpty()) {
      return;
    }
    TokenPrices prices = terms.terms().prices();
    Surcharge surcharge = model.listed().manifest().surcharge();
    BigInteger budget =
        chain
            .terms()
            .cost(prices, surcharge, model.codec().usageMax(body.get()), true)
            .min(COST_MAX);
    try (OwnRequests.Session session = own.open(terms.terms(), budget)) {
      int number = suspicion.bought.incrementAndGet();
      // Counted first, because a device can keep a request open.
      countUnanswered(offer, suspicion);
      InferenceReceipt receipt =
          session
              .request(body.get(), InferenceRequest.AUDIT | terms.rules().flags(), () -> false)
              .receipt();
      suspicion.unanswered.decrementAndGet();
      suspicion.undecided.put(number, receipt.id());
    }
  }

  /** An offer that has just passed is not probed again, so nothing would end its pause. */
  private synchronized void countUnanswered(Router.Target offer, Suspicion suspicion) {
    if (suspicion.unanswered.incrementAndGet() > UNANSWERED_MAX
        && suspicion.equals(suspected.get(offer))) {
      module.offers().setPaused(offer, true);
    }
  }

  /** A reference server can take hours, so a verdict has no deadline. The newest probe counts. */
  private void readVerdicts(Router.Target offer, Suspicion suspicion) {
    try {
      suspicion
          .undecided
          .descendingMap()
          .forEach((number, request) ->
              module
                  .receipts()
                  .find(request)
                  .flatMap(this::verdict)
                  .ifPresent(verdict -> apply(offer, suspicion, number, verdict)));
    } catch (RuntimeException e) {
      LOG.debug("The probes of device {} cannot be read now: {}", offer.device(), e.getMessage());
    }
  }

  private synchronized void apply(
      Router.Target offer, Suspicion suspicion, int number, Verdict verdict) {
    if (!suspicion.undecided.containsKey(number) || !suspicion.equals(suspected.get(offer))) {
      return;
    }
    suspicion.undecided.headMap(number, true).clear();
    boolean passed = verdict == Verdict.PASSED;
    LOG.info(
        "Device {} {} a probe of model {}.",
        offer.device(),
        passed ? "passed" : "failed",
        offer.model());
    if (verdict == Verdict.FAILED_BY_RATIO && suspicion.failed.incrementAndGet() == 1) {
      notBeforeS.remove(offer);
      return;
    }
    module.offers().setPaused(offer, !passed);
    if (passed) {
      suspected.remove(offer);
    }
  }

  /** Empty until f+1 oracles agree that the response failed or passed. */
  private Optional<Verdict> verdict(InferenceReceipt receipt) {
    int f =
        chain.committee(module.sessions().get(receipt.request().message().session()).epoch()).f();
    InferenceReceipt.Audit audit = receipt.audit();
    if (RequestedAudits.count(audit.results(), AuditResult.FAILED) > f) {
      return Optional.of(
          audit.highestRatio().isPresent() ? Verdict.FAILED_BY_RATIO : Verdict.FAILED);
    }
    return Optional.of(Verdict.PASSED)
        .filter(_ -> RequestedAudits.count(audit.results(), AuditResult.PASSED) > f);
  }
}
