package network.assay.agent.app.inference;

import java.math.BigInteger;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import network.assay.agent.app.inference.journal.ServedResponse;
import network.assay.agent.app.inference.precision.FailureShare;
import network.assay.agent.app.inference.precision.PrecisionStore;
import network.assay.agent.app.inference.precision.Standing;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.cache.BoundedMap;
import network.assay.contracts.protocol.inference.InferenceRequest;
import network.assay.contracts.protocol.inference.InferenceTier;
import network.assay.oracle.inference.catalog.ListedModel;
import network.assay.oracle.inference.manifest.RatioLimits;
import network.assay.oracle.inference.workload.Call;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Decides whether a checkpoint, and each of its prompts, is sold at {@code full}. Thread-safe. */
final class PrecisionGuard {
  private static final Logger LOG = LoggerFactory.getLogger(PrecisionGuard.class);
  private static final int COUNTED_MAX = 65_536;
  private static final String UNTRIED =
      "The engine is new or has changed, and sells at \"full\" only after a passed trial.";
  private static final String LOWERED =
      "Audits show that at least a quarter of the recent sales at \"full\" fail."
          + " That tier returns after a passed trial. Run the engine with the published weights and a 16-bit cache.";
  private static final String COSTLY =
      "Audits show that at least 5 % of the recent sales at \"full\" fail, which costs more than that share of the pay."
          + " Check the engine's weights and cache, or set \"tier\" to \"reduced\".";

  private final Context context;
  private final HostedModels models;
  private final Warnings warnings;
  private final PrecisionStore store;
  private final boolean trialBeforeFull;
  private final Map<Bytes32, Bytes32> engines = new ConcurrentHashMap<>();
  private final Map<Bytes32, FailureShare> shares = new HashMap<>();

  /** The windows and requests that the shares include. */
  private final Set<Bytes32> counted = Collections.newSetFromMap(BoundedMap.lru(COUNTED_MAX));

  PrecisionGuard(
      Context context,
      HostedModels models,
      Warnings warnings,
      PrecisionStore store,
      boolean trialBeforeFull) {
    this.context = context;
    this.models = models;
    this.warnings = warnings;
    this.store = store;
    this.trialBeforeFull = trialBeforeFull;
  }

  /** The wanted models whose answers can be less precise. */
  List<HostedModels.Wanted> guarded() {
    return models.wanted().stream()
        .filter(wanted ->
            context.params().clears() && RatioLimits.of(wanted.listing().manifest()).isPresent())
        .toList();
  }

  private Optional<ListedModel> listing(Bytes32 model) {
    return guarded().stream()
        .map(HostedModels.Wanted::listing)
        .filter(listing -> listing.id().equals(model))
        .findAny();
  }

  private boolean applies(HostedModel model) {
    return listing(model.id()).isPresent() && model.engineTier() != InferenceTier.REDUCED;
  }

  private static boolean hasReducedTier(ListedModel model) {
    return RatioLimits.of(model.manifest()).filter(RatioLimits::hasReducedTier).isPresent();
  }

  private static boolean isAuditedAtFull(ListedModel model, InferenceRequest request) {
    boolean reduced = request.rules().tier() == InferenceTier.REDUCED && hasReducedTier(model);
    return !reduced && !request.sealed();
  }

  InferenceTier tier(HostedModel model) {
    return problem(model).isPresent() ? InferenceTier.REDUCED : model.engineTier();
  }

  /** Why the model is not sold at {@code full}, although its engine offers that. */
  Optional<String> problem(HostedModel model) {
    return causeOfTrial(model).or(() -> warnings.find(model.id()).filter(_ -> applies(model)));
  }

  /** Reports failures that cost pay, but are too few to lower the tier. */
  synchronized Optional<String> losses(Bytes32 model) {
    return Optional.ofNullable(shares.get(model)).filter(FailureShare::isCostly).map(_ -> COSTLY);
  }

  /** Why the model must not be sold at all. */
  Optional<String> obstacle(HostedModel model) {
    if (trialBeforeFull && applies(model) && !engines.containsKey(model.id())) {
      return Optional.of("The engine has not been identified yet.");
    }
    return problem(model)
        .filter(_ -> !hasReducedTier(model.listing()))
        .map(_ -> "The listing has no tier \"reduced\".");
  }

  /** Empty unless the model needs a trial. */
  Optional<String> causeOfTrial(HostedModel model) {
    if (!applies(model)) {
      return Optional.empty();
    }
    Standing standing = store.standing(model.id());
    if (standing.isLowered()) {
      return Optional.of(LOWERED);
    }
    boolean hasPassed = Objects.equals(standing.engine(), engines.get(model.id()));
    return trialBeforeFull && !hasPassed ? Optional.of(UNTRIED) : Optional.empty();
  }

  /** Records which engine runs a model now. */
  void identify(Bytes32 model, Bytes32 engine) {
    engines.put(model, engine);
  }

  /** Restores the tier. Failures of earlier sales no longer count, nor do another engine's. */
  synchronized void passed(Bytes32 model, Bytes32 engine) {
    shares.remove(model);
    if (!store.standing(model).engine().equals(engine)) {
      store.forgetFailures(model);
    }
    store.update(model, _ -> new Standing(engine, false, context.clock().wallMs()));
  }

  /**
   * Refuses a replay. The status is 400, because clients and coordinators hold a 503 against the
   * device.
   */
  void requireUnfailed(HostedModel model, InferenceRequest request, Call call) {
    if (applies(model)
        && isAuditedAtFull(model.listing(), request)
        && store.hasFailures()
        && store.hasFailed(PromptHash.of(model, call))) {
      throw Refusals.invalid(
          "PROMPT_REFUSED",
          "An answer to this prompt failed an audit, so this device no longer sells it at the tier \"full\". Change the prompt.");
    }
  }

  /**
   * Remembers the prompt of a response that f+1 oracles or the chain report as failed, unless a
   * trial has passed since its sale.
   */
  synchronized void failed(ServedResponse served) {
    Bytes32 id = served.session().model();
    Bytes32 request = served.response().request();
    Standing standing = store.standing(id);
    listing(id)
        .filter(_ -> standing.isLowered() || served.servedMs() >= standing.sinceMs())
        .filter(model -> isAuditedAtFull(model, served.request()))
        .flatMap(model ->
            context.journal().content(request).map(content -> PromptHash.of(model, content)))
        .ifPresent(prompt -> store.addFailure(id, prompt, served.response()));
  }

  /**
   * Adds what is new of a committed window to its model's share of failures. Every unpaid window
   * calls this regularly, which also rebuilds the share after a restart.
   */
  synchronized void count(Bytes32 model, Bytes32 window, long committedAtS, Openings openings) {
    Optional<ListedModel> listing = listing(model);
    Standing standing = store.standing(model);
    if (listing.isEmpty() || standing.isLowered()) {
      return;
    }
    Predicate<ServedResponse> counts =
        served ->
            served.servedMs() >= standing.sinceMs()
                && isAuditedAtFull(listing.get(), served.request());
    FailureShare share = shares.computeIfAbsent(model, _ -> new FailureShare());
    if (counted.add(window)) {
      share.sold(
          committedAtS,
          ServedResponse.pay(context.journal().responses(window).stream().filter(counts).toList()));
    }
    for (ServedResponse sample : openings.samples()) {
      Bytes32 request = sample.response().request();
      BigInteger price = sample.response().amount();
      if (counts.test(sample) && store.isFirstFailure(request) && counted.add(request)) {
        share.failed(committedAtS, sample.run(), price, openings.ratePpm(price));
      }
    }
    if (share.isTooHigh()) {
      lower(listing.get(), standing);
    }
  }

  private void lower(ListedModel model, Standing standing) {
    // With trialBeforeFull, only the engine that passed can have made the sales.
    Bytes32 engine =
        trialBeforeFull ? standing.engine() : engines.getOrDefault(model.id(), Bytes32.ZERO);
    store.update(model.id(), _ -> new Standing(engine, true, context.clock().wallMs()));
    shares.remove(model.id());
    LOG.warn("{}: {}", model.manifest().name(), LOWERED);
  }
}
