package network.assay.agent.app.inference;

import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Function;
import java.util.function.Supplier;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.inference.CacheTerms;
import network.assay.contracts.protocol.inference.ConversationTurn;
import network.assay.contracts.protocol.inference.InferenceOffer;
import network.assay.contracts.protocol.inference.InferenceRequest;
import network.assay.contracts.protocol.inference.InferenceRules;
import network.assay.contracts.protocol.inference.InferenceTier;
import network.assay.contracts.protocol.inference.PayloadSealing;
import network.assay.contracts.protocol.inference.Surcharge;
import network.assay.contracts.protocol.inference.TokenPrices;
import network.assay.contracts.service.AssayVersion;
import network.assay.contracts.wire.EnclaveEvidence;
import network.assay.contracts.wire.InferenceOfferMessage;
import network.assay.oracle.inference.workload.Engine;
import network.assay.oracle.inference.workload.EngineProfile;

/** Decides which models are on sale. Offers, requests and the status all follow this decision. */
final class Offers {
  private static final long TTL_S = 600;
  private static final long ENCLAVE_PAUSE_MS = 3_600_000;

  /**
   * What an offer says, apart from its expiry.
   *
   * @param wakeS 0 for a model that is awake
   */
  record Terms(
      Bytes32 model,
      TokenPrices prices,
      Optional<CacheTerms> cache,
      String hardware,
      InferenceRules rules,
      InferenceRules sealedRules,
      Optional<EngineProfile> profile,
      Bytes32 attestation,
      EnclaveEvidence evidence,
      int wakeS) {}

  private final Context context;
  private final int slots;
  private final HostedModels models;
  private final OnDemand onDemand;
  private final OracleCoverage coverage;
  private final PrecisionGuard guard;
  private final Supplier<Optional<String>> providerObstacle;
  private final Function<Bytes32, Optional<String>> claimObstacle;
  private volatile long enclavesPausedUntilMs = Long.MIN_VALUE;

  Offers(
      Context context,
      int slots,
      HostedModels models,
      OnDemand onDemand,
      OracleCoverage coverage,
      PrecisionGuard guard,
      Supplier<Optional<String>> providerObstacle,
      Function<Bytes32, Optional<String>> claimObstacle) {
    this.claimObstacle = claimObstacle;
    this.context = context;
    this.slots = slots;
    this.models = models;
    this.onDemand = onDemand;
    this.coverage = coverage;
    this.guard = guard;
    this.providerObstacle = providerObstacle;
  }

  /**
   * Why this model is not on sale, apart from what keeps the provider from selling at all. Sleep is
   * no obstacle.
   */
  Optional<String> obstacle(Bytes32 id) {
    // A wake is the next try of a model that has run before.
    Optional<String> failure = onDemand.failure(id).filter(_ -> onDemand.wakeS(id).isEmpty());
    if (failure.isPresent()) {
      return failure;
    }
    Optional<HostedModel> model = models.find(id);
    if (model.isEmpty()) {
      return Optional.of(models.progress(id));
    }
    Engine engine = model.get().engine();
    if (!engine.isReady() && onDemand.isAwake(id)) {
      return Optional.of(engine.obstacle());
    }
    return coverage
        .obstacle(id)
        .or(() -> attestationProblem(model.get()).filter(_ -> model.get().isSealedOnly()))
        .or(() -> claimObstacle.apply(id))
        .or(() -> guard.obstacle(model.get()))
        .or(() -> rulesObstacle(model.get()));
  }

  private Optional<String> attestationProblem(HostedModel model) {
    if (enclave(model).isPresent()) {
      return Optional.empty();
    }
    String cause =
        model.enclave().flatMap(ModelEnclave::refusal).orElse("It has no accepted evidence now.");
    return Optional.of("The model is sold only while it is attested. " + cause);
  }

  private Optional<String> rulesObstacle(HostedModel model) {
    int version = coverage.rules(model.id());
    if (model.needsVersionedRules() && version == 0) {
      return Optional.of(
          "The oracles run release 0.2.0, which can audit only llama.cpp build 9222.");
    }
    return needsRatios(model) && version < InferenceRules.RATIOS
        ? Optional.of(
            "Too few oracles have a reference server for this checkpoint, which the tier \"reduced\" needs. Ask their operators, or run the engine in BF16.")
        : Optional.empty();
  }

  /** An oracle without a reference server would fail an honest answer at {@code reduced}. */
  private boolean needsRatios(HostedModel model) {
    return model.ratioLimits().isPresent() && guard.tier(model) == InferenceTier.REDUCED;
  }

  /** Whether the rules that a request names may be served. */
  boolean serves(HostedModel model, InferenceRequest request) {
    InferenceRules asked = request.rules();
    return (request.sealed() ? sealedRules(model) : rules(model)).serves(asked)
        && (asked.version() >= InferenceRules.RATIOS || !needsRatios(model))
        && (asked.version() >= Surcharge.RULES_VERSION || model.surcharge().isNone())
        && (coverage.rules(model.id()) >= InferenceRules.RATIOS || !impliesRatios(model, request));
  }

  /**
   * Whether oracles without a reference server would refuse the request's whole window. A device at
   * {@code full} also serves requests that name {@code reduced}, so any consumer could send one.
   */
  private static boolean impliesRatios(HostedModel model, InferenceRequest request) {
    InferenceRules asked = request.rules();
    return asked.version() == InferenceRules.RATIOS
        || (asked.version() > InferenceRules.RATIOS
            && !request.sealed()
            && asked.tier() == InferenceTier.REDUCED
            && model.ratioLimits().isPresent());
  }

  /** The newest rules and the best tier that this model is sold under. */
  InferenceRules rules(HostedModel model) {
    return model
        .surcharge()
        .rulesFor(InferenceRules.agreed(coverage.rules(model.id()), guard.tier(model)));
  }

  /** The same for sealed requests, which have a secret scope once the oracles know it. */
  private InferenceRules sealedRules(HostedModel model) {
    int scoped = PayloadSealing.SCOPED_RULES_VERSION;
    return model.enclave().isPresent() && coverage.knows(model.id(), scoped)
        ? new InferenceRules(scoped, guard.tier(model))
        : rules(model);
  }

  /** The longest prompt and answer that the oracles can audit. */
  int contextTokens(HostedModel model) {
    return coverage.contextTokens(model.id());
  }

  /** Why this model is not on sale, for any reason. */
  Optional<String> anyObstacle(Bytes32 id) {
    return providerObstacle.get().or(() -> obstacle(id));
  }

  /** A model that takes requests now. */
  Optional<HostedModel> onSale(Bytes32 id) {
    return sellable(id).filter(_ -> onDemand.isAwake(id));
  }

  /** A model that takes requests while it is awake. */
  Optional<HostedModel> sellable(Bytes32 id) {
    return models.find(id).filter(_ -> anyObstacle(id).isEmpty());
  }

  /** The enclave that countersigns this model's responses now. */
  Optional<ModelEnclave> enclave(HostedModel model) {
    return model.enclave().filter(enclave -> enclave.isAttested() && !areEnclavesPaused());
  }

  /** Sells without attestation for an hour, because oracles refused an attested window. */
  void pauseEnclaves() {
    enclavesPausedUntilMs = context.monotonicMs() + ENCLAVE_PAUSE_MS;
  }

  boolean areEnclavesPaused() {
    return context.monotonicMs() < enclavesPausedUntilMs;
  }

  /** A sleeping model has an offer only while it could wake. */
  List<Terms> terms() {
    return models.wanted().stream()
        .flatMap(wanted -> sellable(wanted.listing().id()).stream())
        .flatMap(model -> wakeS(model.id()).stream().mapToObj(wakeS -> terms(model, wakeS)))
        .toList();
  }

  /** Asks in this order, so that the offer has no gap when its load ends between the two. */
  private OptionalInt wakeS(Bytes32 id) {
    OptionalInt asleep = onDemand.wakeS(id);
    return onDemand.isAwake(id) ? OptionalInt.of(0) : asleep;
  }

  /** The discount, once a quorum of oracles can check it. */
  Optional<CacheTerms> cache(HostedModel model) {
    return model
        .turns()
        .map(ServedTurns::terms)
        .filter(_ ->
            !model.isSealedOnly()
                || sealedRules(model).version() >= PayloadSealing.SCOPED_RULES_VERSION)
        .filter(_ -> rules(model).version() >= ConversationTurn.RULES_VERSION);
  }

  private Terms terms(HostedModel model, int wakeS) {
    Optional<ModelEnclave> enclave = enclave(model);
    return new Terms(
        model.id(),
        model.prices(),
        cache(model),
        model.engine().hardware(),
        rules(model),
        sealedRules(model),
        model.engine().profile().map(profile -> profile.within(contextTokens(model))),
        enclave.map(ModelEnclave::id).orElse(Bytes32.ZERO),
        enclave.map(ModelEnclave::evidence).orElseGet(EnclaveEvidence::getDefaultInstance),
        wakeS);
  }

  /** Offers signed now must be renewed when this number changes. */
  long period() {
    return context.view().timeS() / (TTL_S / 2);
  }

  InferenceOfferMessage sign(Terms terms) {
    InferenceOffer offer =
        new InferenceOffer(
            context.device(),
            terms.model(),
            terms.prices().input(),
            terms.prices().output(),
            terms.profile().map(EngineProfile::slots).orElse(slots),
            terms.attestation(),
            context.view().timeS() + TTL_S);
    InferenceOfferMessage.Builder message =
        InferenceOfferMessage.newBuilder()
            .setOffer(context.sign(offer))
            .setVersion(AssayVersion.NUMBER)
            .setHardware(terms.hardware())
            .setWakeS(terms.wakeS())
            .setRules(terms.rules().version())
            .setTier(terms.rules().tier().label());
    terms
        .profile()
        .ifPresent(profile ->
            message
                .setContextTokens(profile.contextTokens())
                .setSampler(profile.sampler().label()));
    terms
        .cache()
        .ifPresent(cache -> message.setCachedPrice(cache.price()).setCacheS(cache.lifetimeS()));
    if (!terms.attestation().isZero()) {
      message.setEnclave(terms.evidence()).setSealedRules(terms.sealedRules().version());
    }
    return message.build();
  }
}
