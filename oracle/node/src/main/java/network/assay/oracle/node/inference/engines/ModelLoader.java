package network.assay.oracle.node.inference.engines;

import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import network.assay.contracts.client.HealthReading;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.store.Store;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.inference.Surcharge;
import network.assay.oracle.audit.AuditorFactory;
import network.assay.oracle.inference.catalog.ListedModel;
import network.assay.oracle.inference.catalog.ModelCatalog;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.workload.Auditor;
import network.assay.oracle.models.store.ModelStore;
import network.assay.oracle.node.config.OracleConfig;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.scheduling.annotation.Scheduled;

/**
 * Loads the configured models in the background as the catalog lists them. A revoked model stays
 * available while windows may need it. Thread-safe.
 */
public final class ModelLoader implements Auditors, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ModelLoader.class);

  /** A model that failed to load is retried after this many polls. */
  private static final long RETRY_POLLS = 60;

  private static final String DECLINES =
      "declines questions, because it runs from disk or on a reference server";

  /** Opens the auditor of a model. */
  public interface Opener {
    Auditor open(LocalModel model, AuditorFactory.Engines engines);
  }

  /** How far a model is loaded. */
  public enum State {
    NOT_LISTED,
    LOADING,
    READY,
    FAILED
  }

  /**
   * A configured model.
   *
   * @param id zero while it is not listed
   * @param detail the progress, why loading or the engine failed, or why questions are declined
   * @param audits present once it is loaded
   */
  public record Model(
      String name, Bytes32 id, State state, String detail, Optional<AuditSetup> audits) {
    public Model(String name, Bytes32 id, State state, String detail) {
      this(name, id, state, detail, Optional.empty());
    }
  }

  private final List<String> wanted;
  private final Supplier<List<ListedModel>> catalog;
  private final RevokedModels revoked;
  private final InstantSource clock;
  private final BiFunction<Manifest, Consumer<String>, Auditor> opener;
  private final Map<Bytes32, SupervisedAuditor> auditors = new ConcurrentHashMap<>();
  private final Map<Bytes32, Model> models = new ConcurrentHashMap<>();
  private final Map<Bytes32, Long> retryAtPoll = new HashMap<>();
  private final Map<Bytes32, Manifest> manifests = new ConcurrentHashMap<>();
  private volatile boolean closed;
  private volatile boolean catalogRead;
  private long polls;
  private int workers = 1;

  /**
   * Creates a loader that does nothing until it is polled.
   *
   * @param wanted hub ids, model ids, {@code *} or {@link ModelCatalog#OF_NETWORK}
   * @param catalog the listed models among them
   * @param opener downloads and opens a model, and reports its progress
   */
  public ModelLoader(
      List<String> wanted,
      Supplier<List<ListedModel>> catalog,
      RevokedModels revoked,
      BiFunction<Manifest, Consumer<String>, Auditor> opener,
      InstantSource clock) {
    this.revoked = revoked;
    this.clock = clock;
    this.wanted = List.copyOf(wanted);
    this.catalog = catalog;
    this.opener = opener;
  }

  /** Loads from a deployment's catalog into the standard model store. */
  public static ModelLoader of(
      AssayContracts contracts, OracleConfig.Inference config, Store store, Opener auditors) {
    ModelCatalog catalog = ModelCatalog.watched(contracts);
    RerunWorkers pool = RerunWorkers.of(config);
    List<String> wanted =
        Stream.concat(config.models().stream(), config.vllm().stream().map(OracleConfig.Vllm::name))
            .distinct()
            .toList();
    ModelLoader loader =
        new ModelLoader(
            wanted,
            () -> catalog.select(wanted).stream().filter(model -> isChosen(model, wanted)).toList(),
            new RevokedModels(
                store,
                () -> couldSelect(catalog.published(), wanted),
                () -> contracts.inference().params().lifeS()),
            (manifest, progress) -> {
              LocalModel model = ModelStore.defaults().load(manifest, progress);
              return auditors.open(model, new ConfiguredEngines(pool, config, progress));
            },
            InstantSource.system());
    loader.workers = pool.count();
    return loader;
  }

  /** Also the revoked ones, unless the operator has taken them out of its configuration. */
  static List<ListedModel> couldSelect(List<ListedModel> published, List<String> wanted) {
    boolean wantsAny = wanted.contains("*") || wanted.contains(ModelCatalog.OF_NETWORK);
    return published.stream()
        .filter(model ->
            (wantsAny && !model.manifest().modelKind().needsOwnEngine())
                || wanted.stream()
                    .anyMatch(name -> isNamed(describe(model, State.NOT_LISTED, ""), name)))
        .toList();
  }

  /** An operator opts in to each checkpoint, so {@code *} and {@code @network} select none. */
  private static boolean isChosen(ListedModel model, List<String> wanted) {
    return !model.manifest().modelKind().needsOwnEngine()
        || wanted.stream().anyMatch(name -> ModelCatalog.resolve(List.of(model), name).isPresent());
  }

  @Override
  public int workers() {
    return workers;
  }

  /** Loads what the catalog lists and is not loaded yet. One thread at a time. */
  @Scheduled(fixedDelay = 5_000)
  public void poll() {
    polls++;
    List<ListedModel> listed;
    try {
      listed = modelsToLoad();
    } catch (RuntimeException e) {
      LOG.debug("The model catalog cannot be read: {}", e.getMessage());
      return;
    }
    Set<Bytes32> ids = listed.stream().map(ListedModel::id).collect(Collectors.toSet());
    models.keySet().removeIf(id -> !ids.contains(id) && !auditors.containsKey(id));
    listed.forEach(
        model -> models.putIfAbsent(model.id(), describe(model, State.LOADING, "queued")));
    catalogRead = true;
    for (ListedModel model : listed) {
      if (!auditors.containsKey(model.id()) && polls >= retryAtPoll.getOrDefault(model.id(), 0L)) {
        load(model);
      }
    }
  }

  private List<ListedModel> modelsToLoad() {
    List<ListedModel> listed = catalog.get();
    long nowS = clock.instant().getEpochSecond();
    revoked.noteOnSale(
        listed.stream()
            .map(ListedModel::id)
            .filter(auditors::containsKey)
            .collect(Collectors.toSet()),
        nowS);
    return Stream.concat(listed.stream(), revoked.neededBeside(listed, nowS).stream()).toList();
  }

  private void load(ListedModel model) {
    String name = model.manifest().name();
    try {
      Auditor auditor = open(model);
      manifests.put(model.id(), model.manifest());
      auditors.put(model.id(), new SupervisedAuditor(auditor, clock));
      String detail = auditor.answersQuestions() || isSealedOnly(model.id()) ? "" : DECLINES;
      AuditSetup setup = AuditSetup.of(model.manifest(), auditor);
      models.put(model.id(), new Model(name, model.id(), State.READY, detail, Optional.of(setup)));
      LOG.info("Loaded model {} ({}) for audits {}", name, model.id(), setup.describe());
    } catch (RuntimeException | LinkageError e) {
      retryAtPoll.put(model.id(), polls + RETRY_POLLS);
      models.put(model.id(), describe(model, State.FAILED, String.valueOf(e.getMessage())));
      LOG.warn("Model {} cannot be loaded and will be retried: {}", name, e.getMessage());
    }
    if (closed) {
      closeAuditors();
    }
  }

  private Auditor open(ListedModel model) {
    if (!model.manifest().modelKind().isSealedOnly()) {
      return opener.apply(
          model.manifest(),
          progress -> models.put(model.id(), describe(model, State.LOADING, progress)));
    }
    requireOptIn(model.id(), wanted);
    return new SealedOnlyAuditor();
  }

  /**
   * The governor can give a name to another listing, so only an id is the operator's own choice.
   */
  public static void requireOptIn(Bytes32 sealedModel, List<String> wanted) {
    if (wanted.stream().noneMatch(sealedModel.hex()::equalsIgnoreCase)) {
      throw new ModelException(
          "It is sold sealed only. To certify it on a TEE's evidence alone, name it by its id, "
              + sealedModel.hex()
              + ".");
    }
  }

  @Override
  public boolean isRetired(Bytes32 model) {
    return revoked.isRetired(model, clock.instant().getEpochSecond());
  }

  @Override
  public boolean isSealedOnly(Bytes32 model) {
    Manifest manifest = manifests.get(model);
    return manifest != null && manifest.modelKind().isSealedOnly();
  }

  @Override
  public Surcharge surcharge(Bytes32 model) {
    Manifest manifest = manifests.get(model);
    return manifest == null ? Surcharge.NONE : manifest.surcharge();
  }

  private static Model describe(ListedModel model, State state, String detail) {
    return new Model(model.manifest().name(), model.id(), state, detail);
  }

  @Override
  public Optional<SupervisedAuditor> find(Bytes32 model) {
    return Optional.ofNullable(auditors.get(model));
  }

  @Override
  public boolean isExpected(Bytes32 id) {
    Model model = models.get(id);
    return model == null ? !catalogRead : model.state() != State.FAILED || isRequired(model);
  }

  @Override
  public Set<Bytes32> loaded() {
    return Set.copyOf(auditors.keySet());
  }

  @Override
  public Set<Bytes32> down() {
    if (!catalogRead) {
      return Set.of(ALL);
    }
    return models.keySet().stream()
        .filter(id -> isExpected(id) && findWorking(id).isEmpty())
        .collect(Collectors.toSet());
  }

  @Override
  public String name(Bytes32 id) {
    return Optional.ofNullable(models.get(id)).map(Model::name).orElseGet(id::hex);
  }

  /** Every configured model, by name. */
  public List<Model> status() {
    List<Model> all = new ArrayList<>(models.values());
    all.replaceAll(this::withDevice);
    all.replaceAll(this::withOutage);
    for (String name : wanted) {
      if (!name.equals("*")
          && !name.equals(ModelCatalog.OF_NETWORK)
          && all.stream().noneMatch(model -> isNamed(model, name))) {
        all.add(new Model(name, Bytes32.ZERO, State.NOT_LISTED, ""));
      }
    }
    all.sort(Comparator.comparing(Model::name));
    return all;
  }

  /** A server that has restarted may have lost its GPU. */
  private Model withDevice(Model model) {
    Optional<AuditSetup> now =
        model.audits().flatMap(setup -> find(model.id()).map(Auditor::device).map(setup::on));
    return new Model(model.name(), model.id(), model.state(), model.detail(), now);
  }

  private Model withOutage(Model model) {
    return find(model.id())
        .flatMap(SupervisedAuditor::outage)
        .map(outage ->
            "its engine fails its test, so it is not listed and its audits wait: " + outage.cause())
        .map(detail -> new Model(model.name(), model.id(), State.FAILED, detail))
        .orElse(model);
  }

  /**
   * Degraded while an engine is down, or a named model is loading or has failed. Anybody can list a
   * model, so one that only {@code *} selects counts only while this oracle is loading and has no
   * other.
   */
  public HealthReading health() {
    for (Model model : status()) {
      boolean named = isRequired(model);
      if (model.state() == State.FAILED && auditors.containsKey(model.id())) {
        return HealthReading.degraded("model " + model.name() + ": " + model.detail());
      }
      if (model.state() == State.LOADING && (named || auditors.isEmpty())) {
        return HealthReading.degraded("loading model " + model.name() + ": " + model.detail());
      }
      if (model.state() == State.FAILED && named) {
        return HealthReading.degraded(
            "model " + model.name() + " cannot be loaded: " + model.detail());
      }
    }
    return status().stream()
        .filter(model -> model.audits().filter(setup -> !setup.problem().isEmpty()).isPresent())
        .findFirst()
        .map(model ->
            HealthReading.degraded(
                "model " + model.name() + " is audited " + model.audits().orElseThrow().describe()))
        .orElse(HealthReading.up(auditors.size() + " models loaded"));
  }

  /** False for a model that only {@code *} selects, because anybody can list one. */
  private boolean isRequired(Model model) {
    return !wanted.contains("*") || wanted.stream().anyMatch(name -> isNamed(model, name));
  }

  private static boolean isNamed(Model model, String nameOrId) {
    return model.name().equals(nameOrId) || model.id().hex().equalsIgnoreCase(nameOrId);
  }

  @Override
  public void close() {
    closed = true;
    closeAuditors();
  }

  private void closeAuditors() {
    for (Bytes32 id : loaded()) {
      Optional.ofNullable(auditors.remove(id)).ifPresent(Auditor::close);
    }
  }
}
