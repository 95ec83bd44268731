package network.assay.coordinator.client.inference;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.assay.InferenceCalls;
import network.assay.contracts.client.rpc.RpcException;
import network.assay.contracts.client.sign.EcdsaSigner;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.inference.InferenceReceipt;
import network.assay.contracts.protocol.inference.InferenceTier;
import network.assay.contracts.service.Amounts;
import network.assay.coordinator.client.finetune.TunedModels;
import network.assay.coordinator.client.hosting.internal.HostedAccount;
import network.assay.coordinator.client.hosting.internal.Market;
import network.assay.coordinator.client.keys.internal.KeyLedger;
import network.assay.coordinator.client.keys.internal.NamedKey;
import network.assay.coordinator.client.keys.internal.SpendingLedger;
import network.assay.oracle.inference.conversation.internal.Conversations;
import network.assay.oracle.inference.manifest.LocalModel;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.routing.Router;
import network.assay.oracle.inference.workload.Workload;
import network.assay.oracle.models.Workloads;
import network.assay.oracle.models.store.ModelStore;
import network.assay.oracle.verify.attest.job.HardwareRules;
import tools.jackson.databind.node.ObjectNode;

/**
 * Buys OpenAI responses per token from a wallet, within a budget. It opens and closes sessions,
 * checks every response and keeps its receipt. Thread-safe.
 *
 * {@snippet :
 * try (var client = InferenceClient.builder(coordinator, book, wallet, folder).open()) {
 *   Completion done = client.complete(ApiRequest.of("/v1/chat/completions", json));
 * }
 * }
 */
public final class InferenceClient implements AutoCloseable {

  private static final int WARNINGS_MAX = 256;
  private static final int FIELD_CHARS_MAX = 80;
  private static final int SENTENCE_CHARS_MAX = 200;

  private final Set<String> warned = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean warnedOfCut = new AtomicBoolean();
  private final Purchase.Context parts;
  private final Optional<DataFolder> data;
  private final SessionCloser closer;
  private final AtomicBoolean closed = new AtomicBoolean();
  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofVirtual().name("inference-client").factory());

  /**
   * Starts the settings of a client.
   *
   * @param deployment the consumer's own address book; nothing is signed for other contracts
   * @param folder holds receipts and open sessions
   */
  public static Builder builder(
      URI coordinator, Deployment deployment, EcdsaSigner wallet, Path folder) {
    return new Builder(coordinator, deployment, wallet, folder);
  }

  /** Without a folder, it is the client of a hosted key. */
  private InferenceClient(
      Builder settings,
      Market api,
      SessionCloser closer,
      ReceiptKeeper receipts,
      Optional<DataFolder> data) {
    Eip712Domain domain = settings.domain();
    var router =
        new Router(
            new Router.Limits(
                settings.waitingMax,
                settings.waitingMax,
                settings.priceMax == Long.MAX_VALUE
                    ? Router.PRICE_SPREAD
                    : Double.POSITIVE_INFINITY),
            settings.clock::millis);
    var sleepers = new Sleepers(settings.clock);
    var wallet = new WalletFunds(settings);
    var budget = new Budget(settings.budget, wallet, settings.clock);
    this.data = data;
    this.closer = closer;
    this.parts =
        new Purchase.Context(
            settings,
            domain,
            api,
            new OfferSelector(api, settings, domain, router, sleepers, budget),
            sleepers,
            new Newcomers(settings.clock, budget::spent),
            router,
            budget,
            wallet,
            new SessionManager(api, settings, domain, closer),
            receipts,
            new Codecs(settings),
            new Conversations(settings.clock::millis));
    schedule(settings);
  }

  /** A client without files or connections, for settings with a host. */
  static InferenceClient hosted(Builder settings) {
    HostedAccount account = settings.host.orElseThrow();
    var closer = new SessionCloser(account.market(), settings, Optional.empty());
    return new InferenceClient(
        settings, account.market(), closer, new HostedReceipts(account), Optional.empty());
  }

  private void schedule(Builder settings) {
    data.ifPresent(_ -> timer.execute(this::warnOfSmallFunds));
    settings.textBytesMax.ifPresent(_ -> timer.execute(storedText()::scan));
    var _ =
        timer.scheduleWithFixedDelay(
            this::maintain, 0, settings.maintenancePeriod.toMillis(), TimeUnit.MILLISECONDS);
    settings.receiptAgeMax.ifPresent(age -> {
      var _ = timer.scheduleWithFixedDelay(() -> store().prune(age), 0, 1, TimeUnit.HOURS);
    });
  }

  /** The OpenAI routes that can be bought. */
  public List<String> routes() {
    return parts.settings().workloads.stream().map(Workload::route).toList();
  }

  /** The offers that this client accepts, cheapest first. A request wakes a sleeping one. */
  public List<ModelOffer> offers() {
    return parts.offers().allWithEvidence();
  }

  OfferSelector selector() {
    return parts.offers();
  }

  /** Buys a response and ignores its events. */
  public Completion complete(ApiRequest request) {
    return complete(request, _ -> {});
  }

  /**
   * Buys a response.
   *
   * @param listener receives OpenAI's events if the request has {@code "stream": true}. They are
   *     verified only once this method returns. An exception from it stops the generation.
   * @throws RequestRefused with an HTTP status, a code and a message for the user
   */
  public Completion complete(ApiRequest request, Consumer<ObjectNode> listener) {
    return buy(request, caller(listener, NamedKey.OWNER));
  }

  /** The tokens that the model would read for a request. Counting costs nothing. */
  public long inputTokens(ApiRequest request) {
    return inputTokens(request, NamedKey.OWNER);
  }

  long inputTokens(ApiRequest request, String key) {
    return new ModelFallbacks(parts, request, caller(_ -> {}, key)).run(Purchase::count);
  }

  Purchase.Caller caller(Consumer<ObjectNode> listener, String key) {
    return new Purchase.Caller(
        listener, () -> {}, () -> false, this::warnOfIgnored, this::warnOfCut, _ -> {}, key);
  }

  /**
   * Warns once of each field, and returns its name in a form that is safe in a header and a
   * terminal.
   */
  String warnOfIgnored(String field) {
    String name =
        field
            .substring(0, Math.min(field.length(), FIELD_CHARS_MAX))
            .replaceAll("[^\\w.\\[\\]-]", "_");
    if (warned.size() < WARNINGS_MAX && warned.add(name)) {
      parts
          .settings()
          .warnings
          .accept("\"" + name + "\" is not supported, and is left out of requests.");
    }
    return name;
  }

  /** Warns of the first cut input, and returns the sentence in a form that is safe in a header. */
  String warnOfCut(String sentence) {
    String safe =
        sentence
            .substring(0, Math.min(sentence.length(), SENTENCE_CHARS_MAX))
            .replaceAll("[^ -~]", "_");
    if (!warnedOfCut.getAndSet(true)) {
      parts
          .settings()
          .warnings
          .accept(safe + " Add \"truncate\": false to have such requests refused.");
    }
    return safe;
  }

  /** Only a client with a folder has one. */
  private ReceiptStore store() {
    return (ReceiptStore) parts.receipts();
  }

  KeyLedger ledger() {
    return store().ledger();
  }

  SpendingLedger spending() {
    return parts.receipts().ledger();
  }

  boolean isHosted() {
    return data.isEmpty();
  }

  boolean hasSessions() {
    return !closer.isEmpty();
  }

  Budget budget() {
    return parts.budget();
  }

  /** The smaller of what the budget and the wallet have left. */
  BigInteger spendable() {
    if (isHosted()) {
      return settings().host.orElseThrow().balance();
    }
    parts.wallet().refresh();
    return parts.budget().spendable();
  }

  /** Present if {@link #spendable} could not count the wallet. */
  Optional<String> balanceNote() {
    return isHosted() || parts.wallet().isKnown()
        ? Optional.empty()
        : Optional.of("The wallet's balance is unknown without a working --rpc, and may be lower.");
  }

  private void warnOfSmallFunds() {
    BigInteger spendable = spendable();
    if (spendable.compareTo(parts.budget().left()) < 0) {
      settings()
          .warnings
          .accept(
              "The wallet has only %s of the budget of %s."
                  .formatted(Amounts.dollars(spendable), Amounts.dollars(settings().budget)));
    }
  }

  StoredText storedText() {
    return store().text();
  }

  Builder settings() {
    return parts.settings();
  }

  Completion buy(ApiRequest request, Purchase.Caller caller) {
    return new ModelFallbacks(parts, request, caller).run(Purchase::run);
  }

  /** The receipt of a request, with the audit state that the coordinator reports now. */
  public InferenceReceipt receipt(Bytes32 request) {
    try {
      return store().update(request);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The receipt as it is stored, without asking the coordinator. */
  Optional<InferenceReceipt> storedReceipt(Bytes32 request) {
    try {
      return parts.receipts().read(request);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The folder with one file {@code ID.json} for each receipt. */
  public Path receiptFolder() {
    return store().folder();
  }

  /** What this client's responses have cost, in token base units, before any refund. */
  public BigInteger spent() {
    return parts.budget().spent();
  }

  void maintain() {
    try {
      closer.close(parts.budget().takeFinished(parts.settings().idleMax));
      parts.receipts().maintain();
      parts.settings().chain.ifPresent(this::settleClosedSessions);
    } catch (RpcException _) {
      // Until the chain answers, the budget counts the most that the sessions can have cost.
    } catch (IOException | RuntimeException e) {
      parts.settings().warnings.accept("Sessions and receipts could not be updated: " + e);
    }
  }

  private void settleClosedSessions(ChainView chain) {
    for (PaidSession session : parts.budget().unsettled()) {
      chain.charge(session.id).ifPresent(charge -> parts.budget().settle(session, charge));
    }
  }

  /** Closes all sessions. The contract refunds their rest at once, or after its notice period. */
  @Override
  public void close() {
    if (closed.getAndSet(true)) {
      return;
    }
    parts.budget().stop();
    if (isHosted()) {
      timer.shutdown();
      return;
    }
    timer.close();
    try (DataFolder _ = data.orElseThrow();
        Codecs _ = parts.codecs()) {
      if (closer.closeAll() > 0) {
        parts
            .settings()
            .warnings
            .accept("Some sessions are not closed yet. They close at the next start, or expire.");
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The settings of a client. Do not change them after {@link #open}. */
  public static final class Builder {
    final URI coordinator;
    final Deployment deployment;
    final EcdsaSigner wallet;
    final Path folder;
    BigInteger budget = BigInteger.valueOf(1_000_000);
    long priceMax = Long.MAX_VALUE;
    InferenceTier tier = InferenceTier.FULL;
    boolean privateImages;
    boolean receiptText = true;
    int waitingMax = 1_024;
    int requestsMax = 4_096;
    int bufferedBytesMax = 64_000_000;
    Optional<Duration> receiptAgeMax = Optional.empty();
    Optional<Long> textBytesMax = Optional.empty();
    ToLongFunction<Path> freeBytes = path -> path.toFile().getUsableSpace();
    Duration restartWait = Duration.ZERO;
    Backoff.Sleep sleep = Thread::sleep;
    Duration idleMax = Duration.ofSeconds(SessionManager.LIFE_MAX_S);
    Duration maintenancePeriod = Duration.ofSeconds(2);
    Duration keepAlivePeriod = Duration.ofSeconds(10);
    Optional<Supplier<TunedModels>> tunedModels = Optional.empty();
    Optional<ChainView> chain = Optional.empty();
    Optional<HostedAccount> host = Optional.empty();
    Optional<HardwareRules> enclaveRules = Optional.empty();
    Consumer<String> warnings = _ -> {};
    Predicate<BigInteger> prepaysGas = _ -> false;
    InstantSource clock = InstantSource.system();
    List<Workload> workloads = Workloads.all();
    Function<Manifest, LocalModel> tokenizers =
        manifest -> ModelStore.defaults().loadTokenizer(manifest, _ -> {});

    private Builder(URI coordinator, Deployment deployment, EcdsaSigner wallet, Path folder) {
      this.coordinator = coordinator;
      this.deployment = deployment;
      this.wallet = wallet;
      this.folder = folder;
    }

    /** The most that the client spends in all, in token base units. The default is one dollar. */
    public Builder budget(BigInteger baseUnits) {
      budget = baseUnits;
      return this;
    }

    /** The highest price of a million input or output tokens, in token base units. */
    public Builder priceMax(long baseUnits) {
      priceMax = baseUnits;
      return this;
    }

    /**
     * The lowest tier to buy; {@code FULL} by default. Offers without a tier are always accepted.
     */
    public Builder tier(InferenceTier lowest) {
      tier = lowest;
      return this;
    }

    /**
     * Whether an image's URL may lead to this machine or its private network. By default it may
     * not.
     */
    public Builder privateImages(boolean allowed) {
      privateImages = allowed;
      return this;
    }

    /**
     * Closes a session that has been unused for this long. By default it stays open until it
     * expires, its money is needed or the client closes.
     */
    public Builder idleTimeout(Duration time) {
      idleMax = time;
      return this;
    }

    /** How many requests may wait while every device is full; 1,024 by default. */
    public Builder queue(int requests) {
      waitingMax = requests;
      return this;
    }

    /** How many requests a {@link ProxyServer} keeps open, and how many bytes of their bodies. */
    public Builder serverLimits(int requests, int bytes) {
      requestsMax = requests;
      bufferedBytesMax = bytes;
      return this;
    }

    /**
     * Deletes each receipt this long after its audit state became final. By default all are kept.
     */
    public Builder keepReceipts(Duration time) {
      receiptAgeMax = Optional.of(time);
      return this;
    }

    /** Whether stored receipts hold the prompt and the answer. By default they do. */
    public Builder receiptText(boolean kept) {
      receiptText = kept;
      return this;
    }

    /**
     * Limits the size of the receipts with text and the stored responses. Beyond it, the oldest
     * receipts lose their text, and the oldest responses are deleted. By default there is no limit.
     */
    public Builder textMax(long bytes) {
      textBytesMax = Optional.of(bytes);
      return this;
    }

    /**
     * How long requests wait for an unreachable coordinator, or for the only suitable offer after
     * it has vanished. By default they wait for no restart.
     */
    public Builder restartWait(Duration time) {
      restartWait = time;
      return this;
    }

    /** Checks model names against the chain's catalog, and reads what closed sessions cost. */
    public Builder chain(AssayContracts contracts) {
      chain = Optional.of(ChainView.of(contracts));
      return this;
    }

    /** Lets a {@link ProxyServer} order fine-tuning jobs, within the same budget. */
    public Builder fineTuning(Supplier<TunedModels> models) {
      tunedModels = Optional.of(models);
      return this;
    }

    /** Seals every request to an enclave that these rules accept. Needs {@link #chain}. */
    public Builder sealed(HardwareRules rules) {
      enclaveRules = Optional.of(rules);
      return this;
    }

    /**
     * Receives failed audits, fields that are left out of requests, the progress of a wake, and
     * problems of background work.
     */
    public Builder warnings(Consumer<String> sink) {
      warnings = sink;
      return this;
    }

    /**
     * Prepays gas when the coordinator refuses a session for lack of it. That is not part of the
     * budget, and is not refunded. By default the request fails with {@code RELAY_BUDGET_USED}.
     *
     * @param agrees is asked before each prepayment, with its amount in base units. The coordinator
     *     chooses the amount, so limit their sum
     */
    public Builder prepayingGas(Predicate<BigInteger> agrees) {
      prepaysGas = agrees;
      return this;
    }

    private Eip712Domain domain() {
      Address market =
          deployment
              .find(InferenceCalls.CONTRACT)
              .orElseThrow(
                  () -> new IllegalArgumentException("The address book has no InferenceMarket."));
      return Eip712Domain.assay(deployment.chainId(), market);
    }

    /** Opens the client, which then closes the sessions that an earlier one left in the folder. */
    public InferenceClient open() throws IOException {
      Eip712Domain _ = domain();
      if (enclaveRules.isPresent() && chain.isEmpty()) {
        throw new IllegalArgumentException(
            "Sealing needs the model's manifest from the chain. Set --rpc or ASSAY_RPC.");
      }
      var data = new DataFolder(folder);
      var api = new MarketApi(coordinator);
      var closer = new SessionCloser(api, this, Optional.of(data.section("sessions")));
      closer.resume();
      return new InferenceClient(
          this, api, closer, new ReceiptStore(api, this, data), Optional.of(data));
    }
  }
}
