package network.assay.coordinator.app.web.explorer;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.inference.InferenceTier;
import network.assay.coordinator.app.chain.Chain;
import network.assay.coordinator.app.inference.InferenceModule;
import network.assay.coordinator.app.web.PageFormats;
import network.assay.oracle.inference.catalog.ListedModel;
import network.assay.oracle.inference.catalog.ModelCatalog;
import network.assay.oracle.inference.manifest.AuditMethod;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.RatioLimits;
import network.assay.oracle.inference.manifest.ReducedSetups;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

/** The listed models, for pages. A deployment without an inference market has none. */
public record ListedModels(List<ListedModel> listed) {
  private static final int SHOWN = 50;
  private static final int LIMITS_SHOWN = 200;

  /** Names are only labels, so a page is still shown while the chain is unavailable. */
  public static ListedModels of(Optional<InferenceModule> inference) {
    try {
      return new ListedModels(inference.map(module -> module.models().listed()).orElse(List.of()));
    } catch (Chain.ChainUnavailable _) {
      return new ListedModels(List.of());
    }
  }

  public Optional<ListedModel> find(Bytes32 id) {
    return listed.stream().filter(model -> model.id().equals(id)).findFirst();
  }

  /** Anyone can list a model under a taken name, so such a model also shows its id. */
  public String name(Bytes32 id) {
    return find(id)
        .map(model -> model.manifest().name())
        .map(name -> ownsName(id, name) ? name : name + " (" + PageFormats.brief(id) + ")")
        .orElse(PageFormats.brief(id));
  }

  private boolean ownsName(Bytes32 id, String name) {
    return ModelCatalog.resolve(listed, name).filter(owner -> owner.id().equals(id)).isPresent();
  }

  /** Empty unless the model is listed and judged by a ratio. */
  public Optional<RatioLimits> ratioLimits(Bytes32 id) {
    return find(id).flatMap(model -> RatioLimits.of(model.manifest()));
  }

  /** Whether the model's listing says that one audit does not check its precision. */
  public boolean isPrecisionUnchecked(Bytes32 id) {
    return find(id)
        .filter(model -> !AuditMethod.of(model.manifest()).checksPrecision())
        .isPresent();
  }

  /** Null if the model has no such limit. */
  public @Nullable Double ratioLimit(Bytes32 id, InferenceTier tier) {
    return ratioLimits(id).map(limits -> limits.of(tier)).orElse(null);
  }

  /** RatioLimits of verify-ratio.ts. */
  record ShownLimits(
      double full,
      double reduced,
      boolean hasReducedTier,
      String reducedSetups,
      String controls,
      boolean hasFp8Yardstick,
      boolean isPrecisionUnchecked) {
    static ShownLimits of(RatioLimits limits, Manifest manifest) {
      return new ShownLimits(
          limits.full(),
          limits.reduced(),
          limits.hasReducedTier(),
          ReducedSetups.of(manifest).text(),
          limits.method().ruledOut().text(),
          limits.method().hasFp8Yardstick(),
          !limits.method().checksPrecision());
    }
  }

  /** The ratio limits by model id, for the Verify page, which sends no request of its own. */
  public String ratioLimitsJson() {
    Map<String, ShownLimits> byId = new LinkedHashMap<>();
    listed.stream()
        .flatMap(model ->
            RatioLimits.of(model.manifest())
                .map(
                    limits -> Map.entry(model.id().hex(), ShownLimits.of(limits, model.manifest())))
                .stream())
        .limit(LIMITS_SHOWN)
        .forEach(each -> byId.put(each.getKey(), each.getValue()));
    return JsonMapper.shared().writeValueAsString(byId);
  }

  /** The names by model id, for the Verify page. */
  public String namesJson() {
    Map<String, String> byId = new LinkedHashMap<>();
    listed.stream()
        .limit(LIMITS_SHOWN)
        .forEach(model -> byId.put(model.id().hex(), name(model.id())));
    return JsonMapper.shared().writeValueAsString(byId);
  }

  /** As many models as one page shows. */
  public List<ListedModel> first() {
    return listed.stream().limit(SHOWN).toList();
  }

  List<ListedModel> matching(String part) {
    String wanted = part.toLowerCase(Locale.ROOT);
    return listed.stream()
        .filter(model -> model.manifest().name().toLowerCase(Locale.ROOT).contains(wanted))
        .limit(SHOWN)
        .toList();
  }
}
