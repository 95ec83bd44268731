package network.assay.oracle.node.inference.warnings;

import java.math.BigInteger;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.inference.AuditResult;
import network.assay.contracts.protocol.inference.InferenceRequest;
import network.assay.contracts.protocol.inference.InferenceTier;
import network.assay.contracts.protocol.inference.internal.PrecisionWarning;
import network.assay.contracts.protocol.inference.internal.WarningRules;
import network.assay.contracts.wire.SignedWarning;
import network.assay.oracle.node.inference.market.AuditContext;
import network.assay.oracle.node.inference.market.Claim;
import network.assay.oracle.node.inference.market.Messages;
import network.assay.oracle.node.inference.market.Opening;
import network.assay.oracle.node.inference.market.Openings;
import network.assay.oracle.node.store.OpeningStore.Verdict;
import network.assay.oracle.node.store.WarningStore;
import network.assay.oracle.node.store.WarningStore.Seller;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** This oracle's durable strikes and warnings. Thread-safe. */
public final class Warnings {
  private static final Logger LOG = LoggerFactory.getLogger(Warnings.class);

  private final AuditContext context;
  private final Openings openings;
  private final InstantSource clock;
  private final Map<Seller, Strikes> strikes = new HashMap<>();
  private final Map<Seller, SignedWarning> held = new ConcurrentHashMap<>();
  private final Map<Seller, RefundRation> refunds = new HashMap<>();
  private final AtomicBoolean changed = new AtomicBoolean();

  public Warnings(AuditContext context, Openings openings, InstantSource clock) {
    this.openings = openings;
    this.context = context;
    this.clock = clock;
    Address market = context.domain().verifyingContract();
    context.store().inTransaction(tx -> WarningStore.sellers(tx, market)).forEach(this::load);
  }

  private void load(Seller seller) {
    Strikes stored =
        new Strikes(
            context.market().params(),
            context.store().inTransaction(tx -> WarningStore.strikes(tx, seller)));
    strikes.put(seller, stored);
    context
        .store()
        .inTransaction(tx -> WarningStore.warning(tx, seller))
        .ifPresent(warning -> {
          stored.warn(warning.heldSinceS());
          held.put(seller, Messages.stored(SignedWarning.parser(), warning.message()));
        });
  }

  static PrecisionWarning terms(SignedWarning signed) {
    return PrecisionWarning.fromWords(signed.getWarning().toByteArray());
  }

  Seller seller(Address provider, Bytes32 model) {
    return new Seller(context.domain().verifyingContract(), provider, model);
  }

  private Seller sellerOf(Claim claim) {
    return seller(context.view().provider(claim.session().device()), claim.session().model());
  }

  /** Whether the response's provider has a signed warning for its model. */
  public boolean isWarned(Claim claim) {
    return held.containsKey(sellerOf(claim));
  }

  /**
   * Whether a verdict matters for a warning. A wrong answer does too, because other oracles may
   * find it only less precise. The market of release 0.2.0 cannot refund without a penalty.
   */
  public boolean concerns(Claim claim, Verdict verdict) {
    return context.market().params().clears()
        && (verdict.lessPrecise()
            || (verdict.outcome() == AuditResult.FAILED
                && verdict.ratio().isMeasured()
                && claim.request().rules().tier() != InferenceTier.REDUCED));
  }

  /**
   * Records a failed re-run. Only a less precise answer can cost less than the penalty.
   *
   * @param sampled whether a certifier's seed drew the response at random
   */
  public Strikes.Consequence judge(Claim claim, Verdict verdict, boolean sampled) {
    if (!concerns(claim, verdict)) {
      return Strikes.Consequence.PENALTY;
    }
    InferenceRequest request = claim.request();
    long promptId =
        openings
            .load(claim.response().leaf())
            .flatMap(Opening::promptId)
            .orElse(verdict.promptTag());
    Strikes.Consequence found =
        judge(
            sellerOf(claim),
            new Strikes.Failed(
                claim.id(), promptId, claim.response().amount(), request.issuedAt(), sampled));
    return verdict.lessPrecise() ? found : Strikes.Consequence.PENALTY;
  }

  private synchronized Strikes.Consequence judge(Seller seller, Strikes.Failed answer) {
    return strikesOf(seller)
        .judge(
            answer,
            context.view().nowS(),
            strike -> {
              context.store().inTransaction(tx -> WarningStore.putStrike(tx, seller, strike));
              changed.set(true);
            });
  }

  /** Whether this oracle may sign the refund of a less precise answer that was not sampled. */
  public boolean takeRefund(Claim claim) {
    BigInteger penaltyMin = context.market().params().feesOrDefaults().penaltyMin();
    // Larger refunds are all sent, so a cheat keeps nothing of such answers.
    return claim.response().total().compareTo(penaltyMin) >= 0
        || takeRefund(sellerOf(claim), claim);
  }

  private synchronized boolean takeRefund(Seller seller, Claim claim) {
    long nowS = context.view().nowS();
    refunds.values().removeIf(ration -> ration.isUnused(nowS));
    return refunds
        .computeIfAbsent(
            seller, _ -> new RefundRation(new WarningRules(context.market().params().bond())))
        .take(claim.id(), claim.response().amount(), nowS);
  }

  private Strikes strikesOf(Seller seller) {
    return strikes.computeIfAbsent(seller, _ -> new Strikes(context.market().params(), List.of()));
  }

  synchronized boolean isDue(Seller seller) {
    return strikes.containsKey(seller) && strikesOf(seller).isWarningDue();
  }

  Optional<SignedWarning> find(Seller seller) {
    return Optional.ofNullable(held.get(seller));
  }

  public List<SignedWarning> of(Address device) {
    Optional<Address> provider =
        held.isEmpty() ? Optional.empty() : context.view().findProvider(device);
    return held.entrySet().stream()
        .filter(each -> provider.filter(each.getKey().provider()::equals).isPresent())
        .map(Map.Entry::getValue)
        .toList();
  }

  /**
   * Keeps a warning whose 2f+1 signatures the caller has checked. It applies from now on, so a
   * faulty member gains nothing by holding it back.
   */
  synchronized void hold(Seller seller, SignedWarning warning) {
    if (held.containsKey(seller)) {
      return;
    }
    // Requests carry the time of a clock, which a stalled chain falls behind.
    long nowS = Math.max(context.view().nowS(), clock.instant().getEpochSecond());
    context
        .store()
        .inTransaction(tx ->
            WarningStore.putWarning(
                tx, seller, new WarningStore.Warning(nowS, warning.toByteArray())));
    strikesOf(seller).warn(nowS);
    held.put(seller, warning);
    LOG.info(
        "Provider {} is warned until {} for less precise answers of model {}.",
        seller.provider(),
        Instant.ofEpochSecond(terms(warning).untilS()),
        seller.model());
  }

  /** Whether a strike was added since the last call. */
  boolean takeChange() {
    return changed.getAndSet(false);
  }

  /** Forgets what has expired, and returns the sellers whose warning is due or held. */
  synchronized Set<Seller> review(long nowS, long epoch) {
    for (Seller seller : List.copyOf(strikes.keySet())) {
      if (find(seller).filter(warning -> !terms(warning).isCurrent(nowS, epoch)).isPresent()) {
        context.store().inTransaction(tx -> WarningStore.forget(tx, seller));
        held.remove(seller);
        strikes.remove(seller);
      } else {
        expire(seller, nowS);
      }
    }
    return strikes.keySet().stream()
        .filter(seller -> held.containsKey(seller) || isDue(seller))
        .collect(Collectors.toSet());
  }

  private void expire(Seller seller, long nowS) {
    List<WarningStore.Strike> old = strikesOf(seller).expire(nowS);
    if (!old.isEmpty()) {
      context
          .store()
          .inTransaction(
              tx -> old.stream().mapToInt(strike -> WarningStore.deleteStrike(tx, strike)).sum());
    }
    if (strikesOf(seller).isEmpty()) {
      strikes.remove(seller);
    }
  }

  synchronized boolean isEmpty() {
    return strikes.isEmpty();
  }
}
