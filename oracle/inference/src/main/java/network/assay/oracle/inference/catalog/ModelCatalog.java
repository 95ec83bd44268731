package network.assay.oracle.inference.catalog;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.CatalogCalls;
import network.assay.contracts.client.assay.ModelCalls;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ManifestJson;
import network.assay.oracle.inference.manifest.ManifestRules;
import network.assay.oracle.inference.manifest.ModelException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The models that are listed on chain. Thread-safe.
 *
 * <p>Names are not unique. A name means the governor's entry if there is one, and otherwise the
 * oldest listed entry, so a later registrar cannot take over a name. An entry that degrades a hub
 * model comes last. A checkpoint's name means only the governor's entry. Names match exactly,
 * except in {@link #resolveForBuyer}.
 */
public final class ModelCatalog {
  /** Selects the models that the governor lists. No model can have this name. */
  public static final String OF_NETWORK = "@network";

  private static final Logger LOG = LoggerFactory.getLogger(ModelCatalog.class);

  private static final double BAND_MAX = 10;

  private final AssayContracts contracts;

  /** By catalog index; empty where the manifest is not valid. */
  private final List<Optional<ListedModel>> entries = new ArrayList<>();

  private final Supplier<List<ListedModel>> listing;

  private @Nullable Address governor;

  public ModelCatalog(AssayContracts contracts) {
    this(contracts, UnaryOperator.identity());
  }

  private ModelCatalog(AssayContracts contracts, UnaryOperator<Supplier<List<ListedModel>>> cache) {
    this.contracts = contracts;
    this.listing = cache.apply(this::readListed);
  }

  /** A catalog for a loop: it reads the chain again only after a model's entry has changed. */
  public static ModelCatalog watched(AssayContracts contracts) {
    return new ModelCatalog(
        contracts, reading -> contracts.rpc().watch(sources(contracts), reading));
  }

  /** The contracts whose events change the catalog. */
  static List<Address> sources(AssayContracts contracts) {
    return Stream.of("ModelRegistry", CatalogCalls.CONTRACT)
        .flatMap(name -> contracts.deployment().find(name).stream())
        .toList();
  }

  /** Each listed model once: the governor's first, then the oldest. */
  public List<ListedModel> listed() {
    return listing.get();
  }

  private synchronized List<ListedModel> readListed() {
    List<ListedModel> listed = new ArrayList<>();
    for (ListedModel model : published()) {
      Optional<ModelCalls.Entry> entry = contracts.models().find(model.registrar(), model.id());
      if (entry.isEmpty()) {
        entries.clear(); // A reorganisation removed it, so the next call reads the catalog again.
      } else if (!entry.get().revoked()) {
        listed.add(
            model.mayOwnName() || !model.registrar().equals(governor())
                ? model
                : new ListedModel(model.id(), model.registrar(), model.manifest(), true));
      }
    }
    if (listed.size() > 1) {

      listed.sort(
          Comparator.comparingInt(model ->
              model.registrar().equals(governor())
                  ? 0
                  : degradesHubName(model.manifest()) ? 2 : 1));
    }
    Set<Bytes32> seen = new HashSet<>();
    return listed.stream().filter(model -> seen.add(model.id())).toList();
  }

  private synchronized Address governor() {
    if (governor == null) {
      governor = contracts.models().governor();
    }
    return governor;
  }

  /** Whether a hub name carries a band that any answer meets, or weights cut below 8 bits. */
  static boolean degradesHubName(Manifest manifest) {
    boolean quantizedHere =
        manifest.precision().matches("Q[2-6]_.*")
            && manifest.source().files().stream()
                .anyMatch(file -> file.path().endsWith(".safetensors"));
    return ManifestRules.isHubId(manifest.name())
        && (quantizedHere || manifest.bands().values().stream().anyMatch(band -> band > BAND_MAX));
  }

  /** Every valid manifest, revoked or not, oldest first. None where the chain has no catalog. */
  public synchronized List<ListedModel> published() {
    if (contracts.deployment().find(CatalogCalls.CONTRACT).isEmpty()) {
      return List.of();
    }
    CatalogCalls catalog = contracts.catalog();
    long count = catalog.count();
    if (count < entries.size()) {
      entries.clear();
    }
    while (entries.size() < count) {
      entries.add(validated(catalog.entry(entries.size())));
    }
    return entries.stream().flatMap(Optional::stream).toList();
  }

  static Optional<ListedModel> validated(CatalogCalls.Entry entry) {
    try {
      Manifest manifest = ManifestJson.parse(entry.manifest());
      if (!ManifestJson.id(manifest).equals(entry.id())) {
        throw new ModelException("Its tokenizer or precision differs from the registry's entry.");
      }
      return Optional.of(new ListedModel(entry.id(), entry.registrar(), manifest));
    } catch (ModelException e) {
      if (ProgramCatalog.read(entry).isEmpty()) {
        LOG.warn("Ignoring the manifest of model {}. {}", entry.id(), e.getMessage());
      }
      return Optional.empty();
    }
  }

  public Optional<ListedModel> find(String nameOrId) {
    return resolve(listed(), nameOrId);
  }

  /** {@code "*"} selects every listed model. Names that are not listed yet are left out. */
  public List<ListedModel> select(List<String> namesOrIds) {
    List<ListedModel> listed = namesOrIds.isEmpty() ? List.of() : listed();
    if (namesOrIds.contains("*")) {
      return listed;
    }
    return namesOrIds.stream()
        .flatMap(name ->
            name.equals(OF_NETWORK)
                ? listed.stream().filter(model -> model.registrar().equals(governor()))
                : resolve(listed, name).stream())
        .distinct()
        .toList();
  }

  /** Looks up a name or id in a result of {@link #listed}. */
  public static Optional<ListedModel> resolve(List<ListedModel> listed, String nameOrId) {
    return listed.stream()
        .filter(model ->
            model.id().hex().equalsIgnoreCase(nameOrId)
                || (model.mayOwnName() && model.manifest().name().equals(nameOrId)))
        .findFirst();
  }

  /**
   * Looks up what a buyer's request names. OpenRouter's clients send names in lower case, so such a
   * name means the first-ranked model that has it in any letter case. So does a spelling that no
   * model has. Any other name is exact.
   */
  public static Optional<ListedModel> resolveForBuyer(List<ListedModel> listed, String nameOrId) {
    Optional<ListedModel> exact = resolve(listed, nameOrId);
    if (exact.isPresent() && !nameOrId.equals(nameOrId.toLowerCase(Locale.ROOT))) {
      return exact;
    }
    return listed.stream()
        .filter(model ->
            model.id().hex().equalsIgnoreCase(nameOrId)
                || (model.mayOwnName() && model.manifest().name().equalsIgnoreCase(nameOrId)))
        .findFirst();
  }

  /** Why {@link #resolve} finds no model, and what to use instead. */
  public static String whyUnknown(List<ListedModel> listed, String name) {
    return listed.stream()
        .filter(model -> model.manifest().name().equals(name))
        .findFirst()
        .map(model ->
            "The checkpoint %s has no name until the governor lists it. Use its id, %s."
                .formatted(name, model.id().hex()))
        .orElse("The network lists no model %s. Choose one from assay models ls.".formatted(name));
  }
}
