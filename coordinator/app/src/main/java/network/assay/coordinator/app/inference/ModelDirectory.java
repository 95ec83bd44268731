package network.assay.coordinator.app.inference;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import network.assay.contracts.client.internal.LastKnown;
import network.assay.contracts.protocol.Bytes32;
import network.assay.oracle.inference.catalog.ListedModel;
import network.assay.oracle.inference.catalog.ModelCatalog;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.workload.RequestCodec;
import network.assay.oracle.inference.workload.Workload;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The listed models, and the codecs of those that a device has offered. */
public final class ModelDirectory implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ModelDirectory.class);
  private static final long LIST_AGE_MAX_MS = 10_000;
  private static final long LOAD_RETRY_MS = 60_000;

  private final InferenceChain chain;
  private final List<Workload> workloads;
  private final Function<Manifest, LocalModel> tokenizers;
  private final Executor executor;
  private final LongSupplier clockMs;
  private final Map<Bytes32, Loaded> loaded = new ConcurrentHashMap<>();

  /** When each model may be loaded next; the maximum while it is loading or loaded. */
  private final Map<Bytes32, Long> loadAfterMs = new HashMap<>();

  private final LastKnown<List<ListedModel>> latest = new LastKnown<>(this::read);
  private volatile @Nullable Listing listing;

  /** A model whose requests and responses can be checked. */
  public record Loaded(ListedModel listed, Workload workload, RequestCodec codec) {}

  private record Listing(List<ListedModel> models, long readAtMs) {}

  ModelDirectory(
      InferenceChain chain,
      List<Workload> workloads,
      Function<Manifest, LocalModel> tokenizers,
      Executor executor,
      LongSupplier clockMs) {
    this.chain = chain;
    this.workloads = List.copyOf(workloads);
    this.tokenizers = tokenizers;
    this.executor = executor;
    this.clockMs = clockMs;
  }

  /** The listed models as of a few seconds ago, or of before an outage of the chain. */
  public List<ListedModel> listed() {
    Listing known = listing;
    return known != null && clockMs.getAsLong() - known.readAtMs() < LIST_AGE_MAX_MS
        ? known.models()
        : latest.get();
  }

  List<ListedModel> reread() {
    chain.readNewestBlock();
    return latest.readNow();
  }

  private List<ListedModel> read() {
    List<ListedModel> models = chain.models();
    listing = new Listing(models, clockMs.getAsLong());
    return models;
  }

  /** The model that a buyer means. */
  public Optional<ListedModel> find(String nameOrId) {
    return ModelCatalog.resolveForBuyer(listed(), nameOrId);
  }

  /** Empty if this version cannot run models of that kind. */
  public Optional<Workload> workload(ListedModel model) {
    return workloads.stream()
        .filter(each -> each.kind().equals(model.manifest().kind()))
        .findFirst();
  }

  /** The OpenAI routes of all workloads. */
  public Set<String> routes() {
    return workloads.stream().map(Workload::route).collect(Collectors.toUnmodifiableSet());
  }

  public Optional<Loaded> loaded(Bytes32 model) {
    return Optional.ofNullable(loaded.get(model));
  }

  /** Loads a listed model's tokenizer in the background, unless that is done or failed just now. */
  void prepare(Bytes32 id) {
    if (!loaded.containsKey(id)) {
      find(id.hex()).filter(_ -> claim(id)).ifPresent(model -> executor.execute(() -> load(model)));
    }
  }

  private synchronized boolean claim(Bytes32 id) {
    if (loadAfterMs.getOrDefault(id, 0L) > clockMs.getAsLong()) {
      return false;
    }
    loadAfterMs.put(id, Long.MAX_VALUE);
    return true;
  }

  private void load(ListedModel model) {
    Manifest manifest = model.manifest();
    try {
      Workload workload =
          workload(model)
              .orElseThrow(() ->
                  new ModelException(
                      "This version cannot run models of kind " + manifest.kind() + "."));
      loaded.put(
          model.id(), new Loaded(model, workload, workload.openCodec(tokenizers.apply(manifest))));
      LOG.info("Loaded the tokenizer of {} ({}).", manifest.name(), model.id());
    } catch (RuntimeException | LinkageError e) {
      LOG.warn(
          "{} is not offered because its tokenizer did not load. {}",
          manifest.name(),
          e.getMessage());
      synchronized (this) {
        loadAfterMs.put(model.id(), clockMs.getAsLong() + LOAD_RETRY_MS);
      }
    }
  }

  @Override
  public void close() {
    loaded.values().forEach(model -> model.codec().close());
  }
}
