package network.assay.agent.app.inference;

import java.math.BigInteger;
import java.util.List;
import java.util.Optional;
import network.assay.contracts.protocol.inference.InferenceRequest;
import network.assay.contracts.protocol.inference.InferenceTier;
import network.assay.contracts.protocol.inference.internal.PrecisionWarning;
import network.assay.oracle.inference.manifest.RatioLimits;

/**
 * Keeps an honest provider from paying a penalty for less precise answers. It follows the oracles'
 * warnings, and limits what is sold at {@code full} before one could be known. Thread-safe.
 */
final class PrecisionGuard {
  private final Context context;
  private final HostedModels models;
  private final Warnings warnings;
  private final SalesAtRisk atRisk;

  PrecisionGuard(Context context, HostedModels models) {
    this.context = context;
    this.models = models;
    this.warnings = new Warnings(context);
    this.atRisk = new SalesAtRisk(context);
  }

  /** Whether the engine offers {@code full} for a model whose answers can be less precise. */
  private boolean applies(HostedModel model) {
    return context.params().clears()
        && model.ratioLimits().isPresent()
        && model.engineTier() != InferenceTier.REDUCED;
  }

  private List<HostedModel> guarded() {
    return models.wanted().stream()
        .flatMap(wanted -> models.find(wanted.listing().id()).stream())
        .filter(this::applies)
        .toList();
  }

  void refresh(Claims claims) {
    List<Runnable> counts =
        guarded().stream()
            .map(model ->
                atRisk.count(model.id(), claims, request -> canUseAllowance(model, request)))
            .toList();
    if (!counts.isEmpty() && warnings.askOracles()) {
      counts.forEach(Runnable::run);
    }
  }

  /** Whether sales are waiting for a refresh. */
  boolean isUrgent() {
    return guarded().stream()
        .anyMatch(model -> !isInformed(model) || atRisk.problem(model.id()).isPresent());
  }

  private boolean isInformed(HostedModel model) {
    return warnings.areKnown() && atRisk.isCounted(model.id());
  }

  private Optional<PrecisionWarning> warning(HostedModel model) {
    return warnings.find(model.id()).filter(_ -> applies(model));
  }

  /** The engine's tier, or {@code reduced} after a warning. */
  InferenceTier tier(HostedModel model) {
    return warning(model).isPresent() ? InferenceTier.REDUCED : model.engineTier();
  }

  /** Why the model must not be sold. */
  Optional<String> obstacle(HostedModel model) {
    if (warning(model).isPresent()) {
      return Optional.of("The listing has no tier \"reduced\".")
          .filter(_ -> model.ratioLimits().filter(RatioLimits::hasReducedTier).isEmpty());
    }
    return Optional.of("Too few oracles have said whether this provider is warned.")
        .filter(_ -> applies(model) && !isInformed(model));
  }

  /** What the operator should know about a model, whether it is on sale or not. */
  Optional<String> problem(HostedModel model) {
    return warning(model)
        .map(warning ->
            Warnings.cause(warning)
                + " The agent sells at \"reduced\" until then, if it can. "
                + Warnings.remedy())
        .or(() -> atRisk.problem(model.id()));
  }

  /**
   * Makes room for an answer. A request for {@code full} that was admitted just before a warning
   * needs it too.
   *
   * @throws RequestRefused if there is none
   */
  SalesAtRisk.Hold hold(HostedModel model, InferenceRequest request, BigInteger costMax) {
    return applies(model) && canUseAllowance(model, request)
        ? atRisk.hold(model.id(), costMax)
        : () -> {};
  }

  /** Only an answer at {@code full} that oracles may draw at random can become a strike. */
  private static boolean canUseAllowance(HostedModel model, InferenceRequest request) {
    boolean reduced =
        request.rules().tier() == InferenceTier.REDUCED
            && model.ratioLimits().filter(RatioLimits::hasReducedTier).isPresent();
    return !reduced && !request.sealed();
  }

  /** Whether windows should close early, because a commit takes most answers out of the risk. */
  boolean takeFlush() {
    return atRisk.takeFlush();
  }
}
