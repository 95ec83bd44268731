package network.assay.coordinator.client;

import java.io.IOException;
import java.math.BigInteger;
import java.net.URI;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.sign.EcdsaSigner;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.FilePackage;
import network.assay.contracts.protocol.Order;
import network.assay.contracts.protocol.Receipt;
import network.assay.contracts.protocol.admission.Resource;
import network.assay.contracts.protocol.payment.PaymentMethods;
import network.assay.contracts.protocol.program.FileRef;
import network.assay.contracts.service.program.JobFiles;
import network.assay.contracts.service.wallet.GasPrepayment;
import network.assay.contracts.service.wallet.WithdrawalClient;
import network.assay.coordinator.client.backup.internal.WalletCipher;
import network.assay.coordinator.client.cli.ChainCancel;
import tools.jackson.databind.JsonNode;

/**
 * The consumer's entry point for quoting, ordering and following jobs. Contract addresses come from
 * the consumer's own deployment file, never from the coordinator. If an address is wrong, the
 * signature is merely invalid. A signed payment can only enter the escrow of its Order.
 */
public final class ConsumerClient implements AutoCloseable {
  /** Publishing is slow, because the coordinator hashes the whole model file before it responds. */
  private static final Duration PUBLISH_TIMEOUT = Duration.ofMinutes(15);

  private final CoordinatorApi api;
  private final Address wallet;
  private final EcdsaSigner signer;
  private final Deployment deployment;
  private final OrderStore store;
  private final OrderBackups backups;
  private final QuoteService prices;
  private final Purchases purchases;
  private final OrderChanges changes;
  private final ResultService results;
  private final OrderFollower follower;
  private final ChangeReturns returns;
  private final GasPrepayment prepayment;
  private final WorkMover mover;
  private final WorkFollower work;
  private final SecureRandom random = new SecureRandom();

  /**
   * @param folder where orders and their one-time result keys are stored
   */
  public ConsumerClient(URI coordinator, Deployment deployment, EcdsaSigner signer, Path folder) {
    this(coordinator, deployment, signer, folder, SecretBackup.OFF);
  }

  /** Creates a client that can also back up its result keys at the coordinator. */
  public ConsumerClient(
      URI coordinator,
      Deployment deployment,
      EcdsaSigner signer,
      Path folder,
      SecretBackup backup) {
    this(coordinator, deployment, signer, folder, backup, WorkMover.FAILOVER_TIMEOUT);
  }

  ConsumerClient(
      URI coordinator,
      Deployment deployment,
      EcdsaSigner signer,
      Path folder,
      SecretBackup backup,
      Duration failoverTimeout) {
    this.api = new CoordinatorApi(coordinator);
    this.deployment = deployment;
    this.backups = new OrderBackups(api, WalletCipher.of(signer, deployment), backup, folder);
    this.store = new OrderStore(folder, backups::restore);
    this.wallet = signer.address();
    this.signer = signer;
    this.prices = new QuoteService(api, deployment, signer.address());
    this.purchases = new Purchases(api, deployment, signer, store, backups, random);
    this.changes = new OrderChanges(api, deployment, signer);
    this.results = new ResultService(api, deployment, signer, store);
    this.returns = new ChangeReturns(api, new WithdrawalClient(coordinator, deployment, signer));
    this.prepayment = new GasPrepayment(coordinator, deployment, signer);
    this.follower =
        new OrderFollower(
            api, store, results, new VoucherPayer(api, deployment, signer, store), returns::seen);
    this.mover = new WorkMover(prices, purchases, changes, store, failoverTimeout);
    this.work = new WorkFollower(follower, store, mover, api);
  }

  /**
   * A price and the unsigned Order that would buy the job at that price.
   *
   * @param resultSecret the private result key, if the input is sealed (encrypted to one device),
   *     because a sealed input is bound to that key; otherwise empty
   * @param asked the original request, before its input was sealed
   * @param owner the provider that the coordinator reports; zero if providers are drawn at random
   */
  public record Quote(
      JobRequest request,
      byte[] spec,
      Order order,
      BigInteger price,
      long validUntilS,
      Bytes32 digest,
      Optional<Bytes32> resultSecret,
      JobRequest asked,
      Address owner) {
    /**
     * Returns a copy of this quote that is paid from the wallet's credit (its withdrawable balance)
     * in the vault. The coordinator opens such orders in batches.
     */
    public Quote fromCredit() {
      if (request.budget().isPresent()) {
        throw new ConsumerException(
            "FIXED_PRICE_ALONE", "Only jobs of a fixed price can be paid from credit.");
      }
      Map<String, String> members = new HashMap<>(order.toText());
      members.put("lane", Integer.toString(PaymentMethods.PRIOR_BALANCE));
      Order prepaid = Order.fromWords(Order.TYPE.wordsFromText(members));
      return new Quote(
          request, spec, prepaid, price, validUntilS, digest, resultSecret, asked, owner);
    }

    @Override
    public String toString() {
      return "Quote(" + digest + " at " + price + " until " + validUntilS + ")";
    }
  }

  /**
   * Requests a non-binding quote, and checks that the coordinator named in the order has signed it.
   * If no offer fits, the exception gives the reason.
   */
  public Quote quote(JobRequest request) {
    return prices.quote(request);
  }

  /** Returns the current price. Unlike a quote, it reserves no device, and cannot be signed. */
  public BigInteger price(JobRequest request) {
    return prices.price(request);
  }

  /**
   * Returns the current offers' limits on the number of units in one job. A unit is the smallest
   * part of a job that oracles can re-run, such as one frame.
   */
  public Set<Integer> unitLimits() {
    return api.get("/v1/network")
        .path("offers")
        .valueStream()
        .map(offer -> offer.at("/hardware/limits").path(Resource.UNITS.key()))
        .filter(JsonNode::isInt)
        .map(JsonNode::intValue)
        .collect(Collectors.toSet());
  }

  /** Returns the providers that the coordinator lists for the request's grade and price limit. */
  public Set<Address> owners(JobRequest request) {
    return prices.owners(request);
  }

  /**
   * Uploads a container's large files, which is required before it is ordered. Data that the
   * coordinator already has is not sent again.
   */
  public void sendFiles(JobRequest request) {
    purchases.sendFiles(request);
  }

  /**
   * Uploads a source file of a model that this wallet has listed. The coordinator then serves it
   * publicly.
   */
  public void publishModelFile(String sha256, Path file) throws IOException {
    FileRef object = JobFiles.describe(file);
    api.large()
        .send(
            offset -> Channels.newInputStream(Files.newByteChannel(file).position(offset)),
            object.root(),
            object.bytes(),
            Address.fromHex(api.get("/v1/network").path("matcher").asString("")),
            signer);
    JsonNode _ =
        api.post(
            "/v1/model-files/" + sha256,
            CoordinatorApi.JSON
                .createObjectNode()
                .put("root", object.root().hex())
                .put("registrar", wallet.hex()),
            PUBLISH_TIMEOUT);
  }

  /** Returns a container's checked result, without downloading its large files. */
  public Optional<FilePackage.Result> resultListing(String orderHash) {
    return results.listing(orderHash);
  }

  /** Uploads the files, requests a quote and submits the order. */
  public Submitted order(JobRequest request) {
    sendFiles(request);
    return submit(quote(request));
  }

  /** Uploads, quotes and submits a request, with one order for each replica if it has any. */
  public List<Submitted> orderAll(JobRequest request) {
    return request.replicas().isEmpty()
        ? List.of(order(request))
        : purchases.orderReplicas(request);
  }

  /**
   * Returns the client for insurance against a provider's fault. That client sends its own
   * transactions, so the wallet needs ETH for gas.
   *
   * @param rpcUrls endpoints of the deployment's chain
   */
  public Insurance insurance(List<URI> rpcUrls) {
    return new Insurance(this, purchases, store, deployment, signer, rpcUrls);
  }

  public record Submitted(Bytes32 orderHash, String jobId) {}

  /** A signed order. It can be sent repeatedly, because the coordinator accepts it only once. */
  public record Purchase(Bytes32 orderHash, JsonNode body) {}

  /**
   * Signs one payment and submits the order. If the response is lost, the same order is resent, so
   * a retry never pays twice.
   *
   * @throws ConsumerException on failure; the message names the order if the coordinator may have
   *     accepted it
   */
  public Submitted submit(Quote quote) {
    return purchases.sendSurely(sign(quote));
  }

  /** Signs the quote's payment without sending it, and saves the order and its result key. */
  public Purchase sign(Quote quote) {
    Purchase purchase = purchases.sign(quote, null);
    mover.remember(purchase.orderHash(), quote.asked());
    return purchase;
  }

  /** Sends a signed order. Repeating the call has no effect. */
  public Submitted send(Purchase purchase) {
    return purchases.send(purchase);
  }

  /**
   * Creates an order that a contract will fund from its credit, and stores it locally with its
   * input and result key.
   *
   * @param consumer the contract, which also gets a callback if callbackGas is above 0
   * @param callbackGas the gas limit of the callback
   */
  public Order prepare(Quote quote, Address consumer, long callbackGas) {
    return new ContractOrders(deployment, store, backups, random)
        .prepare(quote, consumer, callbackGas, signer);
  }

  /** Submits an order from {@link #prepare} after the contract has funded it. It is idempotent. */
  public Submitted handIn(Bytes32 orderHash) {
    return new ContractOrders(deployment, store, backups, random).handIn(orderHash);
  }

  /**
   * The response to stopping an order.
   *
   * @param state the state of its newest attempt
   * @param money a code for what happens to the payment, which {@code sentence} explains
   * @param cancellable whether {@link ChainCancel} can refund the payment now
   */
  public record Stopped(
      String jobId,
      String state,
      long deadlineS,
      String money,
      String sentence,
      boolean cancellable) {}

  /** Tells the coordinator to start no further attempt. It is idempotent, and moves no funds. */
  public Stopped stop(Bytes32 orderHash) {
    return changes.stop(orderHash);
  }

  /**
   * Adds funds to a job that is paid by the second, with one signature. The signature includes the
   * job's current funding, so it cannot be replayed.
   *
   * @param amount token base units
   * @return the job's total funding after the top-up
   */
  public BigInteger topUp(String id, BigInteger amount) {
    return changes.topUp(id, status(id).newest(), amount);
  }

  /** Returns an order's status, by order hash or job id. */
  public JobStatus status(String id) {
    return follower.status(id);
  }

  /** Waits until an order is settled, and reports each change to {@code progress}. */
  public JobStatus await(String id, Duration limit, Consumer<JobStatus> progress) {
    return follower.await(id, limit, progress);
  }

  /**
   * Waits until an order's verified result is available, or it is certain that there is none. The
   * verdict can still be challenged at that point, so the payment is not final.
   *
   * <p>If the device fails and this client placed the order, the work is ordered again from another
   * device, within the cost limit {@link JobRequest#totalMax}. The returned status then belongs to
   * the order that delivered the result.
   */
  public JobStatus awaitResult(String id, Duration limit, Consumer<JobStatus> progress) {
    return awaitResult(id, limit, progress, sentence -> {});
  }

  /**
   * Waits for an order's verified result, and reports when its work moves to another device.
   *
   * @param said receives a message when the work is ordered from another device, or that fails
   */
  public JobStatus awaitResult(
      String id, Duration limit, Consumer<JobStatus> progress, Consumer<String> said) {
    return work.awaitResult(id, limit, progress, said);
  }

  /** Whether the order's device failed, and the same work was ordered from another device. */
  public boolean isMoved(String orderHash) {
    return store.work(orderHash).size() > 1;
  }

  /** Returns the other orders for this work (retries on other devices) with funds in escrow. */
  public List<String> othersAtWork(String orderHash) {
    return isMoved(orderHash)
        ? account(orderHash).orders().stream()
            .filter(part -> part.held().signum() > 0 && !part.orderHash().equals(orderHash))
            .map(WorkAccount.Part::orderHash)
            .toList()
        : List.of();
  }

  /** Returns the cost of an order and of the orders that replaced it after its device died. */
  public WorkAccount account(String orderHash) {
    return work.account(orderHash);
  }

  /**
   * Waits until a container's result is delivered, or it is certain that there is none. It does not
   * accept the result, so the caller can inspect it first.
   */
  public JobStatus awaitDelivery(String id, Duration limit, Consumer<JobStatus> progress) {
    return follower.awaitDelivery(id, limit, progress);
  }

  /** Waits until there is a verdict, whether or not the result is available. */
  JobStatus awaitVerdict(String id, Duration limit, Consumer<JobStatus> progress) {
    return follower.awaitVerdict(id, limit, progress);
  }

  /**
   * Checks and stores a result as {@link #accept} does, but signs nothing, so the provider is not
   * paid.
   */
  public DecryptedResult delivered(String orderHash, String jobId) {
    return results.delivered(orderHash, jobId);
  }

  /**
   * Accepts a container's result. It downloads and decrypts the result, checks it against its roots
   * and the specification, stores it, and only then signs. Repeating the call has no effect.
   *
   * @param jobId the attempt's job id
   */
  public DecryptedResult accept(String orderHash, String jobId) {
    return results.accept(orderHash, jobId);
  }

  /**
   * Returns the receipt after checking it offline, or empty if there is none yet. If the work was
   * moved to another device, it is the receipt of the order that delivered the result.
   */
  public Optional<Receipt> receipt(String id) {
    return id.startsWith("0x") ? work.find(id, results::receipt) : results.receipt(id);
  }

  /**
   * Downloads and decrypts the result, and checks it against the receipt's commitment. Returns
   * empty if there is none yet. If the work was moved to another device, the result is that of the
   * replacement order.
   */
  public Optional<DecryptedResult> result(String orderHash) {
    return work.find(orderHash, results::result);
  }

  /** Returns the data that a complaint about the result would publish, including its key. */
  public Optional<ResultService.Revealed> reveal(String orderHash) {
    return work.find(orderHash, results::reveal);
  }

  /** One event of a job: a state change, a usage report or a line of its output. */
  public record LiveLine(String kind, String id, String text) {}

  /**
   * Streams a job's past events, and with {@code follow} also new ones until the job ends. While
   * following, an interrupted stream is resumed after the last line.
   */
  public void live(String id, boolean follow, Consumer<LiveLine> listener) {
    new LiveLines(api, store).live(id, follow, listener);
  }

  /** Streams only the lines that a container wrote, without terminal control codes. */
  public void output(String id, boolean follow, Consumer<LiveLine> listener) {
    new LiveLines(api, store).output(id, follow, listener);
  }

  /**
   * Returns the wallet's credit in the vault in token base units, as the coordinator reports it.
   * Refunds are added to this credit, and the wallet can withdraw it.
   */
  public BigInteger credit() {
    return new BigInteger(api.get("/v1/accounts/" + wallet.hex()).path("credit").asString());
  }

  /**
   * Enables gasless withdrawal of an order's unspent funds whenever this client sees an order end.
   * Calling this method again retries the withdrawals that have failed.
   *
   * @param notices receives a message for each withdrawal, and for each new cause of failure
   */
  public ConsumerClient returningChange(Consumer<String> notices) {
    returns.enable(notices);
    returns.returnDue();
    return this;
  }

  /**
   * Enables prepaying the coordinator's gas when it refuses an order or a top-up for lack of
   * prepaid gas. A prepayment is not part of any order's price, and is not refunded.
   *
   * @param agrees approves each prepayment, given its amount in base units. The coordinator chooses
   *     the amounts, so the predicate should limit their sum.
   */
  public ConsumerClient prepayingGas(Predicate<BigInteger> agrees) {
    api.prepayGas(prepayment, agrees);
    return this;
  }

  /**
   * Registers an order for the automatic refund that {@link #returningChange} enables. Its unspent
   * funds are withdrawn if their amount is known by the time this client closes.
   */
  public void expectChange(Bytes32 orderHash) {
    returns.watch(orderHash.hex());
  }

  /** Returns the orders that are stored on this machine. */
  public List<OrderFile> orders() {
    return store.all();
  }

  /**
   * Returns all of the wallet's jobs and payments as CSV, including those ordered on other
   * machines. Each attempt is one line, with times in UTC and amounts in whole tokens.
   */
  public String books() {
    return api.csv("/v1/jobs.csv?consumer=" + wallet.hex());
  }

  @Override
  public void close() {
    returns.finish();
    api.close();
  }
}
