package network.assay.agent.app.inference;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import network.assay.agent.app.cards.Placement;
import network.assay.agent.app.inference.journal.ServedResponse;
import network.assay.agent.execute.PortException;
import network.assay.agent.execute.Tee;
import network.assay.agent.execute.cards.LoadPrice;
import network.assay.contracts.protocol.Bytes32;
import network.assay.oracle.inference.catalog.ListedModel;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.workload.Engine;
import network.assay.oracle.inference.workload.EngineOptions;
import network.assay.oracle.inference.workload.EngineProfile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Follows the catalog: loads the configured models one at a time, and unloads revoked ones. */
final class HostedModels implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(HostedModels.class);

  /** The most offers in one hello. */
  private static final int MODELS_MAX = 64;

  private static final long LOAD_RETRY_MS = 60_000;
  private static final int RESTORED_TURNS_MAX = 1_024;

  /** Where models come from. */
  interface Source {
    /** The listed models with this name or id; {@code *} matches all. */
    List<ListedModel> select(String name);

    /** Fetches and checks the files alone, so that no GPU waits for a download. */
    default void fetch(Manifest manifest, Consumer<String> progress) {}

    /** Fetches and checks the files, and starts the engine. May take minutes. */
    Engine start(Manifest manifest, EngineOptions options, Consumer<String> progress);
  }

  /** A listed model that the operator wants to sell. */
  record Wanted(ListedModel listing, InferenceConfig.Model entry) {
    /** Present for a model that is loaded on demand. Others need little memory. */
    Optional<Placement> placement() {
      return entry.placement().filter(_ -> listing.manifest().modelKind().isChat());
    }
  }

  private final Context context;
  private final InferenceConfig config;
  private final Source source;
  private final Tee tee;
  private final OnDemand onDemand;
  private final Map<Bytes32, HostedModel> hosted = new ConcurrentHashMap<>();
  private final Map<Bytes32, String> progress = new ConcurrentHashMap<>();
  private final Map<Bytes32, Long> retryAtMs = new ConcurrentHashMap<>();
  private volatile List<Wanted> wanted = List.of();
  private volatile List<String> unlisted = List.of();
  private boolean closed;

  HostedModels(Context context, InferenceConfig config, Source source, Tee tee, OnDemand onDemand) {
    this.onDemand = onDemand;
    this.context = context;
    this.config = config;
    this.source = source;
    this.tee = tee.inference();
  }

  List<Wanted> wanted() {
    return wanted;
  }

  /** Configured names that match no listed model. */
  List<String> unlisted() {
    return unlisted;
  }

  Optional<HostedModel> find(Bytes32 id) {
    return Optional.ofNullable(hosted.get(id));
  }

  /** What is happening to a wanted model that is not loaded. */
  String progress(Bytes32 id) {
    return progress.getOrDefault(id, "The model is waiting to be loaded.");
  }

  boolean hasFailedToLoad(Bytes32 id) {
    return retryAtMs.containsKey(id);
  }

  /** Reads the catalog. */
  void followCatalog() {
    ModelSelection selection = ModelSelection.of(config, source::select);
    Map<Bytes32, Wanted> found = new LinkedHashMap<>();
    for (ModelSelection.Selected model : selection.models()) {
      found.put(model.listing().id(), new Wanted(model.listing(), model.entry()));
    }
    wanted = found.values().stream().limit(MODELS_MAX).toList();
    unlisted = selection.unlisted();
    onDemand.retain(List.copyOf(found.keySet()));
    for (Bytes32 id : Set.copyOf(hosted.keySet())) {
      if (!found.containsKey(id)) {
        LOG.info("Unloading model {}, which is no longer listed.", id);
        Optional.ofNullable(hosted.remove(id)).ifPresent(HostedModel::close);
      }
    }
  }

  /** Loads every wanted model that is missing. One that fails does not hold up the others. */
  void loadMissing() {
    for (Wanted model : wanted) {
      Bytes32 id = model.listing().id();
      if (hosted.containsKey(id)
          || onDemand.has(id)
          || context.monotonicMs() < retryAtMs.getOrDefault(id, Long.MIN_VALUE)
          || Thread.currentThread().isInterrupted()) {
        continue;
      }
      try {
        load(model);
      } catch (RuntimeException | LinkageError e) {
        LOG.warn("Failed to load {}: {}", model.listing().manifest().name(), e.getMessage());
        progress.put(id, InferenceStatus.LOAD_FAILED + e.getMessage());
        retryAtMs.put(id, context.monotonicMs() + LOAD_RETRY_MS);
      }
    }
  }

  private void load(Wanted model) {
    Bytes32 id = model.listing().id();
    Manifest manifest = model.listing().manifest();
    if (manifest.modelKind().isSealedOnly() && !isMeasured(model)) {
      throw new ModelException(
          "It is sold sealed only, so it needs a TEE and takes no 'vllm' or 'server'. See docs/provide/confidential.md.");
    }
    progress.put(id, "The model is loading.");
    Consumer<String> report = line -> progress.put(id, "The model is loading: " + line);
    EngineOptions options = config.engine().with(model.entry().chat());
    if (model.placement().isEmpty()) {
      Engine engine = source.start(manifest, options, report);
      host(model, engine);
      LOG.info("Loaded {} on {}.", manifest.name(), engine.hardware());
      return;
    }
    source.fetch(manifest, report);
    progress.put(id, "The model is waiting for its first turn on a GPU.");
    onDemand.add(
        model,
        options,
        placed -> source.start(manifest, placed, report),
        engine -> host(model, engine),
        () -> find(id).map(HostedModel::isIdle).orElse(true));
  }

  /** This machine's measurement says nothing about a server that the provider attaches. */
  private boolean isMeasured(Wanted model) {
    return tee.attests() && model.entry().chat().vllm().isEmpty();
  }

  /** Does nothing for a model that has woken again. */
  private void host(Wanted model, Engine engine) {
    Bytes32 id = model.listing().id();
    if (hosted.containsKey(id)) {
      return;
    }
    Optional<ModelEnclave> enclave =
        isMeasured(model) ? Optional.of(new ModelEnclave(context, tee, id)) : Optional.empty();
    enclave.ifPresent(HostedModels::attestFirst);
    Optional<ServedTurns> turns = turns(model, engine);
    if (model.entry().chat().vllm().isPresent() && model.placement().isEmpty()) {
      turns.ifPresent(empty -> restore(model.listing(), empty));
    }
    synchronized (this) {
      if (closed) {
        engine.close();
        return;
      }
      hosted.put(
          id,
          new HostedModel(
              model.listing(),
              model.entry().prices(),
              new LoadPrice(model.entry().priceMaxPercent(), context.monotonicMs()),
              engine,
              engine.profile().map(EngineProfile::slots).orElse(config.engine().slots()),
              enclave,
              turns));
    }
    progress.remove(id);
  }

  /** Lets each model's price follow its load. */
  void observeLoad() {
    hosted.forEach(
        (id, model) -> model.observeLoad(onDemand.mayRaisePrice(id), context.monotonicMs()));
  }

  /** Only chat engines have a profile. All models together may use a quarter of the heap. */
  private Optional<ServedTurns> turns(Wanted model, Engine engine) {
    long bytes = Runtime.getRuntime().maxMemory() / 4 / Math.max(1, wanted.size());
    return engine
        .profile()
        .flatMap(profile ->
            model
                .entry()
                .cache()
                .map(cache ->
                    new ServedTurns(
                        cache.terms(),
                        cache.tokens().orElse((long) profile.slots() * profile.contextTokens()),
                        bytes)));
  }

  /** A server that outlives the agent keeps its cache, so conversations keep their discount. */
  private void restore(ListedModel model, ServedTurns turns) {
    long nowMs = context.clock().wallMs();
    long offsetMs = context.monotonicMs() - nowMs;
    long sinceMs = nowMs - 1_000L * turns.terms().lifetimeS();
    for (ServedResponse served : context.journal().uncontinued(sinceMs, RESTORED_TURNS_MAX)) {
      Bytes32 request = served.response().request();
      if (served.session().model().equals(model.id())
          && served.request().turn().isPresent()
          && !served.request().sealed()) {
        context
            .journal()
            .content(request)
            .map(content ->
                ServedTurns.Served.restore(model, request, content, served.servedMs() + offsetMs))
            .ifPresent(turn -> turns.add(served.session().consumer(), turn, Optional.empty()));
      }
    }
  }

  /** The first offer should carry the evidence. If this fails, {@link #attest} tries again. */
  private static void attestFirst(ModelEnclave enclave) {
    try {
      enclave.attest();
    } catch (PortException | RuntimeException e) {
      LOG.debug("Failed to attest a new enclave: {}", e.getMessage());
    }
  }

  /** Obtains or renews the evidence of each enclave. */
  void attest() throws PortException {
    for (ModelEnclave enclave :
        hosted.values().stream().flatMap(model -> model.enclave().stream()).toList()) {
      enclave.attest();
    }
  }

  @Override
  public synchronized void close() {
    closed = true;
    hosted.values().forEach(HostedModel::close);
    hosted.clear();
  }
}
