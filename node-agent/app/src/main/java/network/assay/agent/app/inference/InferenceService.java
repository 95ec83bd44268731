package network.assay.agent.app.inference;

import io.grpc.ManagedChannel;
import java.math.BigInteger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import network.assay.agent.app.cards.SharedGpus;
import network.assay.agent.app.inference.journal.InferenceJournal;
import network.assay.agent.app.inference.precision.PrecisionStore;
import network.assay.agent.app.link.GrpcOracles;
import network.assay.agent.app.schedule.TaskGroup;
import network.assay.agent.app.trial.Trials;
import network.assay.agent.execute.Clock;
import network.assay.agent.execute.DeviceSigner;
import network.assay.agent.execute.PortException;
import network.assay.agent.execute.Tee;
import network.assay.contracts.client.HealthReading;
import network.assay.contracts.client.assay.InferenceState;
import network.assay.contracts.client.store.Store;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.inference.CacheTerms;
import network.assay.contracts.protocol.inference.TokenPrices;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sells inference: starts the parts, reports on them, and stops them in order. */
public final class InferenceService implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(InferenceService.class);
  private static final Duration TICK = Duration.ofMillis(250);
  private static final Duration WAITING_POLL = Duration.ofSeconds(1);
  private static final Duration RETRY_MAX = Duration.ofSeconds(10);
  private static final Duration PRUNE_INTERVAL = Duration.ofMinutes(1);
  private static final long STEADY_POLL_MS = 10_000;
  private static final long SHUTDOWN_TIMEOUT_MS = 15_000;

  /**
   * What the service needs from the rest of the agent.
   *
   * @param coordinator opens a new connection each time
   * @param shortage why the machine could not store or claim further work
   * @param gpus present if models are loaded on demand
   */
  public record Host(
      Secp256k1.PrivateKey deviceKey,
      DeviceSigner signer,
      Supplier<ManagedChannel> coordinator,
      Store store,
      Tee tee,
      Clock clock,
      BooleanSupplier draining,
      Supplier<Optional<String>> shortage,
      Optional<SharedGpus> gpus) {}

  /** Runs the background work. Loading has its own group, so that it delays nothing else. */
  record Tasks(TaskGroup main, TaskGroup loader) {
    /** Converting and hashing a model would occupy a virtual thread's carrier for minutes. */
    static Tasks system() {
      ThreadFactory loader = Thread.ofPlatform().daemon().name("inference-loader").factory();
      return new Tasks(
          new TaskGroup("inference"), new TaskGroup(Executors.newSingleThreadExecutor(loader)));
    }
  }

  private final Context context;
  private final BooleanSupplier draining;
  private final Supplier<Optional<String>> shortage;
  private final Membership membership;
  private final OnDemand onDemand;
  private final HostedModels models;
  private final OracleCoverage coverage;
  private final PrecisionGuard guard;
  private final EngineTrials trials;
  private final Offers offers;
  private final SessionBudgets budgets;
  private final AuditFailures failures;
  private final Claims claims;
  private final TokenSales sales;
  private final RequestServer server;
  private final CoordinatorTerms payments;
  private final CoordinatorLink link;
  private final TaskGroup tasks;
  private final TaskGroup loader;
  private volatile boolean awaitsAnswers;
  private volatile boolean stopping;

  InferenceService(
      InferenceConfig config,
      Host host,
      Market market,
      AuditOracles.Directory oracles,
      HostedModels.Source source,
      Trials committee,
      Tasks groups) {
    this.tasks = groups.main();
    this.loader = groups.loader();
    int slots = config.engine().slots();
    this.context =
        new Context(
            host.deviceKey(),
            market,
            new MarketView(market, host.clock()),
            new AuditOracles(oracles),
            new InferenceJournal(host.store()),
            host.clock());
    this.draining = host.draining();
    this.shortage = host.shortage();
    this.membership = new Membership(context, config.reserve());
    this.onDemand = new OnDemand(context, host.gpus());
    this.models = new HostedModels(context, config, source, host.tee(), onDemand);
    this.coverage = new OracleCoverage(context, tasks, config);
    Warnings warnings = new Warnings(context, coverage);
    PrecisionStore precision = new PrecisionStore(host.store());
    this.guard = new PrecisionGuard(context, models, warnings, precision, config.trialBeforeFull());
    this.trials =
        new EngineTrials(
            context, models, onDemand, guard, precision, committee, this::canBeAudited);
    this.offers =
        new Offers(
            context, slots, models, onDemand, coverage, guard, this::obstacle, this::claimObstacle);
    this.budgets = new SessionBudgets(context);
    WindowBuilder builder =
        new WindowBuilder(context, budgets, coverage, config.windowS(market.params()));
    this.failures =
        new AuditFailures(
            context,
            guard,
            warnings,
            id -> models.find(id).ifPresent(model -> model.engine().requalify()));
    this.claims = new Claims(context, builder, tasks, failures, guard, offers::pauseEnclaves);
    this.sales = new TokenSales(models, onDemand);
    this.server = new RequestServer(context, offers, budgets, builder, guard, onDemand, sales);
    this.payments = new CoordinatorTerms(context, budgets);
    this.link =
        new CoordinatorLink(
            host.coordinator(),
            host.signer(),
            host.clock(),
            offers,
            server,
            payments,
            new WakeCalls(context, offers, budgets, onDemand),
            new RecentSales(context.journal()),
            slots);
  }

  /** Starts selling. Joining and loading continue in the background. */
  public static InferenceService start(
      InferenceConfig config,
      Host host,
      ContractMarket market,
      GrpcOracles oracles,
      CatalogSource models,
      Trials trials) {
    return new InferenceService(
            config, host, market, oracles::channel, models, trials, Tasks.system())
        .start();
  }

  InferenceService start() {
    var _ = startWithoutCoordinator();
    tasks.repeat("reach the coordinator", RETRY_MAX, () -> link.maintain(!claims.areSettled()));
    tasks.repeat(
        "name the coordinator", PRUNE_INTERVAL, every(WAITING_POLL, payments::nameCoordinator));
    return this;
  }

  /** Returns the server that takes the requests. */
  RequestServer startWithoutCoordinator() {
    claims.resume();
    tasks.repeat(
        "update the market membership",
        RETRY_MAX,
        polled(() -> membership.isDue(isSettled()), this::followMarket));
    tasks.repeat(
        "read the model catalog",
        RETRY_MAX,
        polled(() -> models.wanted().isEmpty(), models::followCatalog));
    loader.repeat("load models", RETRY_MAX, every(TICK, this::loadModels));
    tasks.repeat("swap models", RETRY_MAX, every(TICK, onDemand::advance));
    tasks.repeat("follow the load", RETRY_MAX, every(TICK, models::observeLoad));
    tasks.repeat("attest the enclave", RETRY_MAX, every(WAITING_POLL, models::attest));
    tasks.repeat(
        "ask the oracles for their models", RETRY_MAX, every(WAITING_POLL, this::askOracles));
    TaskGroup.Step askForFailures = polled(() -> false, this::askForFailures);
    tasks.repeat(
        "ask the oracles for failed audits",
        RETRY_MAX,
        () -> hasReadCatalog() ? askForFailures.run() : TICK);
    tasks.repeat("watch the engines", RETRY_MAX, every(TICK, () -> trials.watchModels(tasks)));
    tasks.repeat(
        "log the sales", RETRY_MAX, every(TICK, new SalesLog(models, offers, guard)::update));
    tasks.repeat("close windows", WAITING_POLL, every(TICK, this::closeWindows));
    tasks.repeat(
        "prune the journal",
        PRUNE_INTERVAL,
        every(
            PRUNE_INTERVAL,
            () -> context.journal().prune(context.clock().wallMs(), context.view().timeS())));
    return server;
  }

  private static TaskGroup.Step every(Duration interval, TaskGroup.Action action) {
    return () -> {
      action.run();
      return interval;
    };
  }

  /** Reads the chain every second while {@code urgent} holds, otherwise every ten seconds. */
  private TaskGroup.Step polled(BooleanSupplier urgent, TaskGroup.Action action) {
    AtomicLong dueMs = new AtomicLong(Long.MIN_VALUE);
    return every(
        WAITING_POLL,
        () -> {
          if (urgent.getAsBoolean() || context.monotonicMs() >= dueMs.get()) {
            action.run();
            dueMs.set(context.monotonicMs() + STEADY_POLL_MS);
          }
        });
  }

  private void followMarket() throws PortException, InterruptedException {
    context.view().refresh();
    membership.advance(isSettled());
  }

  private boolean isSettled() {
    return server.isIdle() && claims.areSettled();
  }

  private boolean hasReadCatalog() {
    return !models.wanted().isEmpty() || !models.unlisted().isEmpty();
  }

  private void loadModels() {
    boolean hasReadCatalog = hasReadCatalog();
    if (membership.state() != Membership.State.LEFT) {
      models.loadMissing();
    }
    if (hasReadCatalog) {
      onDemand.endPreparation();
    }
  }

  private void askOracles() {
    coverage.refresh(models.wanted().stream().map(wanted -> wanted.listing().id()).toList());
  }

  private void askForFailures() {
    if (!claims.areSettled() || !guard.guarded().isEmpty()) {
      failures.askOracles();
    }
  }

  private boolean canBeAudited(Bytes32 model) {
    return obstacle().isEmpty() && coverage.obstacle(model).isEmpty();
  }

  private Optional<String> claimObstacle(Bytes32 model) {
    return claims.obstacle(model);
  }

  private void closeWindows() {
    // A window for each of the last answers would waste gas.
    claims.closeWindows(stopping || (obstacle().isPresent() && !awaitsAnswers));
    budgets.maintain();
  }

  /** Why no model is on sale. */
  private Optional<String> obstacle() {
    return stopping || draining.getAsBoolean()
        ? Optional.of("The agent is draining.")
        : membership.obstacle().or(shortage);
  }

  /** Joins the market again, or leaves it once all pay is released. Survives a restart. */
  public void setMember(boolean member) {
    membership.request(member);
  }

  /** Whether the operator has asked to leave the market, and not to join it again. */
  public boolean isLeaving() {
    return membership.isGivenUp();
  }

  /** What was sold since the last call. */
  public List<TokenSale> takeSales() {
    return sales.take();
  }

  /** The gas that it will take to claim what is served, given that of a typical call. */
  public long gasOwed(long callGas) {
    return claims.gasOwed(callGas);
  }

  public int overdueWindows() {
    return claims.late().size();
  }

  /**
   * How many wanted models are not on sale. One that is loading for the first time is not counted.
   */
  public long stoppedModels() {
    if (draining.getAsBoolean() || membership.isGivenUp()) {
      return 0;
    }
    return models.wanted().stream()
        .map(wanted -> wanted.listing().id())
        .filter(id ->
            models.find(id).isPresent()
                ? offers.anyObstacle(id).or(link::failure).isPresent()
                : models.hasFailedToLoad(id))
        .count();
  }

  public InferenceStatus status() {
    InferenceState.Account account = context.view().account();
    return new InferenceStatus(
        membership.state().name().toLowerCase(Locale.ROOT),
        account.bonded(),
        problems(),
        account.reserve(),
        account.reserveTarget(),
        account.debt(),
        claims.heldPay(),
        claims.count(),
        membership.isSuspended(account) ? account.suspendedUntil() : 0,
        models.wanted().stream().map(this::status).toList(),
        failures.count(),
        failures.forfeited(),
        claims.unclaimedPay(),
        context.journal().expired().days());
  }

  private InferenceStatus.Model status(HostedModels.Wanted wanted) {
    Bytes32 id = wanted.listing().id();
    Optional<HostedModel> model = models.find(id);
    TokenPrices prices = model.map(HostedModel::prices).orElse(wanted.entry().prices());
    return new InferenceStatus.Model(
        id,
        wanted.listing().manifest().name(),
        model.map(hosted -> hosted.engine().hardware()).orElse(""),
        isOffered(id) && link.failure().isEmpty(),
        model.flatMap(offers::enclave).isPresent(),
        BigInteger.valueOf(prices.input()),
        BigInteger.valueOf(prices.output()),
        BigInteger.valueOf(
            model.flatMap(offers::cache).map(CacheTerms::price).orElse(prices.input())),
        model.map(HostedModel::served).orElse(0L),
        state(id),
        onDemand.cardsOf(id));
  }

  private String state(Bytes32 id) {
    if (models.find(id).isPresent()) {
      return onDemand.state(id).name().toLowerCase(Locale.ROOT);
    }
    return awaitsFirstTurn(id) ? "queued" : "loading";
  }

  /** That is no problem, although it lasts as long as a rental of its GPUs. */
  private boolean awaitsFirstTurn(Bytes32 id) {
    return models.find(id).isEmpty()
        && onDemand.has(id)
        && onDemand.cardsOf(id).isEmpty()
        && onDemand.failure(id).isEmpty();
  }

  private boolean isOffered(Bytes32 id) {
    return offers.terms().stream().anyMatch(terms -> terms.model().equals(id));
  }

  private List<String> problems() {
    List<String> problems = new ArrayList<>(tasks.failures());
    failures.problem().ifPresent(problems::add);
    claims.late().stream().findFirst().map(HeldWindow::describe).ifPresent(problems::add);
    if (membership.isGivenUp()) {
      return problems;
    }
    membership.obstacle().or(shortage).ifPresent(problems::add);
    link.failure()
        .ifPresent(cause ->
            problems.add(
                "The stream to the coordinator is down: "
                    + cause
                    + ". Ask its operator, unless only this machine cannot reach it."));
    models
        .unlisted()
        .forEach(name ->
            problems.add("No listed model matches \"" + name + "\"; see \"assay models ls\"."));
    if (!hasReadCatalog()) {
      problems.add("The model catalog has not been read yet.");
    }
    for (HostedModels.Wanted wanted : models.wanted()) {
      Bytes32 id = wanted.listing().id();
      Optional<String> obstacle = offers.obstacle(id).filter(_ -> !awaitsFirstTurn(id));
      Optional<HostedModel> model = models.find(id);
      Stream.of(
              model.flatMap(guard::problem),
              model.flatMap(trials::progress),
              guard.losses(id),
              obstacle)
          .flatMap(Optional::stream)
          .forEach(why -> problems.add(wanted.listing().manifest().name() + ": " + why));
    }
    if (offers.areEnclavesPaused()) {
      problems.add("Oracles refused an attested window, so nothing is sold attested for an hour.");
    }
    return problems;
  }

  public HealthReading health() {
    List<String> problems = problems();
    return problems.isEmpty()
        ? HealthReading.up(
            obstacle().orElseGet(() -> "Models on offer: " + offers.terms().size() + "."))
        : HealthReading.degraded(String.join(" ", problems));
  }

  /** Waits until no answer is running. The caller has stopped the sales. */
  public void awaitAnswers(Duration timeout) throws InterruptedException {
    awaitsAnswers = true;
    if (!server.isIdle()) {
      LOG.info(
          "Stopping after the running answers, in {} minutes at most. A second signal stops at once.",
          timeout.toMinutes());
    }
    long deadlineNs = System.nanoTime() + timeout.toNanos();
    while (!server.isIdle() && System.nanoTime() - deadlineNs < 0) {
      Thread.sleep(TICK);
    }
  }

  /** Ends running responses and tries to commit them, because their sessions may close soon. */
  @Override
  public void close() {
    stopping = true;
    link.cancelAll();
    try {
      for (long waitedMs = 0;
          waitedMs < SHUTDOWN_TIMEOUT_MS && !(server.isIdle() && claims.areOpened());
          waitedMs += TICK.toMillis()) {
        Thread.sleep(TICK);
      }
      link.flush();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    if (!claims.areSettled()) {
      LOG.warn(
          "Some inference pay is not released yet. Restart the agent within {} s, or an audit may go unanswered and be forfeited.",
          context.params().answerS());
    }
    abort();
  }

  /** Stops at once; the journal has everything that the next start needs. */
  void abort() {
    tasks.close();
    link.close();
    models.close();
    onDemand.close();
    loader.close();
  }
}
