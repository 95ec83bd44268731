package network.assay.agent.app.inference;

import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import network.assay.agent.app.cards.ModelServer;
import network.assay.agent.app.cards.ModelSwaps;
import network.assay.agent.app.cards.Placement;
import network.assay.agent.app.cards.SharedGpus;
import network.assay.agent.app.cards.SwappedEngine;
import network.assay.agent.execute.cards.CardLedger;
import network.assay.agent.execute.cards.WakeLimits;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.oracle.inference.workload.Engine;
import network.assay.oracle.inference.workload.EngineOptions;
import network.assay.oracle.inference.workload.RequestRefused;

/** The models that sleep and wake. Every other model counts as awake. Thread-safe. */
final class OnDemand implements AutoCloseable {
  /** A client takes a rise just after its wake for a trick, and avoids the device. */
  private static final long PRICE_HOLD_MS = 60_000;

  private final Context context;
  private final Optional<ModelSwaps> swaps;
  private final WakeLimits limits = new WakeLimits();
  private final Map<Bytes32, Long> loadedAtMs = new ConcurrentHashMap<>();

  OnDemand(Context context, Optional<SharedGpus> gpus) {
    this.context = context;
    this.swaps = gpus.map(ModelSwaps::new);
  }

  /**
   * Adds a model whose files are ready.
   *
   * @param onLoad gets the same engine after each start
   */
  void add(
      HostedModels.Wanted model,
      EngineOptions options,
      Function<EngineOptions, Engine> opener,
      Consumer<Engine> onLoad,
      BooleanSupplier isIdle) {
    Bytes32 id = model.listing().id();
    Placement placement = model.placement().orElseThrow();
    ModelSwaps all = swaps.orElseThrow();
    Optional<ModelServer> server =
        placement
            .server()
            .map(each -> all.gpus().server(each, options.chat().vllm().orElseThrow().url()))
            .map(each -> each.serving(model.listing().manifest()));
    SwappedEngine engine = new SwappedEngine(options, opener, server);
    Runnable loaded =
        () -> {
          loadedAtMs.put(id, context.monotonicMs());
          onLoad.accept(engine);
        };
    all.add(
        new ModelSwaps.Model(id, model.listing().manifest().name(), engine, loaded, isIdle),
        placement);
  }

  boolean has(Bytes32 model) {
    return swaps.flatMap(all -> all.find(model)).isPresent();
  }

  void retain(List<Bytes32> wanted) {
    swaps.ifPresent(all -> all.retain(wanted));
  }

  void endPreparation() {
    swaps.ifPresent(all -> all.gpus().endPreparation());
  }

  void advance() {
    swaps.ifPresent(ModelSwaps::advance);
  }

  private <T> T ask(SharedGpus.Use<T> use) {
    return swaps.orElseThrow().gpus().ask(use);
  }

  CardLedger.State state(Bytes32 model) {
    return has(model) ? ask((ledger, _) -> ledger.state(model)) : CardLedger.State.AWAKE;
  }

  boolean isAwake(Bytes32 model) {
    return state(model) == CardLedger.State.AWAKE;
  }

  /** The UUIDs of the GPUs on which a model on demand runs now. */
  List<String> cardsOf(Bytes32 model) {
    return has(model) ? ask((ledger, _) -> ledger.cardsOf(model)) : List.of();
  }

  Optional<String> failure(Bytes32 model) {
    return swaps.flatMap(all -> all.failure(model));
  }

  /** How long the model's last start took, if a request can wake it now. */
  OptionalInt wakeS(Bytes32 model) {
    return swaps
        .flatMap(all -> all.find(model))
        .filter(_ -> ask((ledger, nowMs) -> ledger.canWake(model, nowMs)))
        .map(found -> OptionalInt.of(found.engine().wakeS()))
        .orElse(OptionalInt.empty());
  }

  boolean mayRaisePrice(Bytes32 model) {
    Long loadedMs = loadedAtMs.get(model);
    return loadedMs == null
        || (isAwake(model) && context.monotonicMs() - loadedMs >= PRICE_HOLD_MS);
  }

  /**
   * Starts a sleeping model for a wallet, and does not wait.
   *
   * @throws RequestRefused if it has no GPU, or a limit is reached
   */
  synchronized void wake(Bytes32 model, Address wallet) {
    CardLedger.State state = state(model);
    if (state != CardLedger.State.ASLEEP && state != CardLedger.State.LEAVING) {
      return;
    }
    limits
        .refusal(wallet, context.monotonicMs())
        .ifPresent(why -> {
          throw Refusals.cannotWake(why);
        });
    if (!ask((ledger, nowMs) -> ledger.wake(model, nowMs))) {
      throw Refusals.cannotWake("Its GPUs are unavailable, or have a model that has just sold.");
    }
    limits.woke(wallet, model, context.monotonicMs());
  }

  /** Starts a sleeping model if it can have a GPU now. The limits are only for consumers. */
  void wakeForTrial(Bytes32 model) {
    boolean _ = ask((ledger, nowMs) -> ledger.wake(model, nowMs));
  }

  /**
   * Keeps wakes from the model's GPUs until the answer has ended.
   *
   * @throws RequestRefused if the model is no longer awake
   */
  Place beginAnswer(Bytes32 model) {
    if (!has(model)) {
      return () -> {};
    }
    if (!ask((ledger, nowMs) -> ledger.beginAnswer(model, nowMs))) {
      throw Refusals.unavailable("The device does not serve this model now.");
    }
    return () -> swaps.orElseThrow().gpus().report((ledger, _) -> ledger.endAnswer(model));
  }

  void sold(Bytes32 model, Address wallet, BigInteger amount) {
    if (has(model)) {
      limits.bought(wallet, model);
      swaps
          .orElseThrow()
          .gpus()
          .report((ledger, nowMs) -> ledger.sold(model, amount.longValue(), nowMs));
    }
  }

  @Override
  public void close() {
    swaps.ifPresent(ModelSwaps::close);
  }
}
