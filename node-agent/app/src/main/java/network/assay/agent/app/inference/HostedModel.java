package network.assay.agent.app.inference;

import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import network.assay.agent.execute.cards.LoadPrice;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.inference.InferenceTier;
import network.assay.contracts.protocol.inference.Surcharge;
import network.assay.contracts.protocol.inference.TokenPrices;
import network.assay.oracle.inference.catalog.ListedModel;
import network.assay.oracle.inference.manifest.RatioLimits;
import network.assay.oracle.inference.workload.Answer;
import network.assay.oracle.inference.workload.Call;
import network.assay.oracle.inference.workload.Engine;
import network.assay.oracle.inference.workload.EngineProfile;
import network.assay.oracle.inference.workload.Sampler;
import network.assay.oracle.inference.workload.Usage;

/** A loaded model with its engine, its prices and a bounded queue for its slots. */
final class HostedModel implements AutoCloseable {
  private static final int WAITING_PER_SLOT = 4;
  private static final long SLOT_WAIT_S = 5;

  /** vLLM's renderer has this many. More calls would wait there, in the order of their arrival. */
  private static final int RENDER_WORKERS = 4;

  private final ListedModel listing;
  private final TokenPrices floor;
  private final LoadPrice price;
  private final Engine engine;
  private final Optional<ModelEnclave> enclave;
  private final Optional<ServedTurns> turns;
  private final int slotCount;
  private final Semaphore slots;
  private final Semaphore admitted;
  private final RenderQueue renderer;
  private final AtomicLong served = new AtomicLong();

  HostedModel(
      ListedModel listing,
      TokenPrices floor,
      LoadPrice price,
      Engine engine,
      int slots,
      Optional<ModelEnclave> enclave,
      Optional<ServedTurns> turns) {
    this.turns = turns;
    this.listing = listing;
    this.floor = floor;
    this.price = price;
    this.slotCount = slots;
    this.engine = engine;
    this.enclave = enclave;
    this.slots = new Semaphore(slots, true);
    this.admitted = new Semaphore(slots * (1 + WAITING_PER_SLOT));
    this.renderer =
        new RenderQueue(
            listing.manifest().modelKind().needsOwnEngine()
                ? RENDER_WORKERS
                : Math.max(RENDER_WORKERS, Runtime.getRuntime().availableProcessors()));
  }

  ListedModel listing() {
    return listing;
  }

  Bytes32 id() {
    return listing.id();
  }

  TokenPrices prices() {
    return new TokenPrices(price.of(floor.input()), price.of(floor.output()));
  }

  /** The lowest prices at which an open session is served. */
  TokenPrices honouredPrices() {
    return new TokenPrices(price.honoured(floor.input()), price.honoured(floor.output()));
  }

  /** See {@link LoadPrice#observe}. */
  void observeLoad(boolean priceMayRise, long nowMs) {
    price.observe(1 - (double) slots.availablePermits() / slotCount, priceMayRise, nowMs);
  }

  boolean isIdle() {
    return admitted.availablePermits() == slotCount * (1 + WAITING_PER_SLOT);
  }

  Engine engine() {
    return engine;
  }

  boolean isSealedOnly() {
    return listing.manifest().modelKind().isSealedOnly();
  }

  Surcharge surcharge() {
    return listing.manifest().surcharge();
  }

  Optional<ModelEnclave> enclave() {
    return enclave;
  }

  /** Empty if cached input has no discount. */
  Optional<ServedTurns> turns() {
    return turns;
  }

  /** Present for a checkpoint that oracles with a reference server judge by its ratio. */
  Optional<RatioLimits> ratioLimits() {
    return RatioLimits.of(listing.manifest());
  }

  InferenceTier engineTier() {
    return engine.profile().map(EngineProfile::tier).orElse(InferenceTier.NONE);
  }

  /** Validates a call, and returns the most that it can use on this device. */
  Usage usageMax(Call call, Address wallet, BooleanSupplier cancelled) throws InterruptedException {
    Usage most;
    try (Place _ = renderer.enter(wallet)) {
      requireWanted(cancelled);
      most = engine.codec().usageMax(call);
    }
    return engine
        .profile()
        .map(profile -> profile.within(call.serving().contextTokens()).fit(most))
        .orElse(most);
  }

  /** Whether release 0.2.0 cannot read this engine's transcripts. */
  boolean needsVersionedRules() {
    return engine.profile().filter(profile -> profile.sampler() != Sampler.LLAMA_9222).isPresent();
  }

  /** Requests answered since the model was loaded. */
  long served() {
    return served.get();
  }

  void countServed() {
    served.incrementAndGet();
  }

  /**
   * Takes a place in the queue. Validating a request costs CPU time too, so that needs one as well.
   *
   * @throws RequestRefused if the queue is full
   */
  Place enter() {
    if (!admitted.tryAcquire()) {
      throw Refusals.busy();
    }
    return admitted::release;
  }

  /**
   * Waits briefly for a slot and runs the engine.
   *
   * @throws RequestRefused if no slot becomes free, or the request is cancelled before it starts
   */
  Answer answer(Call call, Consumer<String> deltas, BooleanSupplier cancelled)
      throws InterruptedException {
    if (!slots.tryAcquire(SLOT_WAIT_S, TimeUnit.SECONDS)) {
      throw Refusals.busy();
    }
    try {
      requireWanted(cancelled);
      return engine.answer(call, deltas, cancelled);
    } finally {
      slots.release();
    }
  }

  /** A shutdown cancels too. After {@code BUSY}, a client keeps its session and tries again. */
  static void requireWanted(BooleanSupplier cancelled) {
    if (cancelled.getAsBoolean()) {
      throw Refusals.busy("The request was cancelled before it started.");
    }
  }

  @Override
  public void close() {
    engine.close();
  }
}
