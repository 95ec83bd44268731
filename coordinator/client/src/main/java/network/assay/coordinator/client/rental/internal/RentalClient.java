package network.assay.coordinator.client.rental.internal;

import java.io.IOException;
import java.math.BigInteger;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.sign.EcdsaSigner;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ContainerFeature;
import network.assay.contracts.protocol.ContainerJob;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.admission.ContainerRules;
import network.assay.contracts.protocol.content.InputKey;
import network.assay.contracts.protocol.internal.PurchaseLabel;
import network.assay.contracts.protocol.internal.RentalTerms;
import network.assay.contracts.service.Amounts;
import network.assay.coordinator.client.ConsumerClient;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.CoordinatorApi;
import network.assay.coordinator.client.JobRequest;
import network.assay.coordinator.client.JobStatus;
import network.assay.coordinator.client.OrderFollower;
import network.assay.coordinator.client.SecretBackup;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Starts, extends and stops rentals. */
public final class RentalClient implements AutoCloseable {
  private static final String NOT_VERIFIED =
      "A rental's computation is not verified. It is paid for the time in which its device reported it as running.";

  /** The protocol reports every end without a result as a failure, even a rental's normal end. */
  static final String ENDED_BY_DEVICE = "FAILED";

  private final URI coordinator;
  private final CoordinatorApi api;
  private final Deployment deployment;
  private final ConsumerClient client;
  private final RentalPayments payments;
  private final RentalStore store;

  public RentalClient(URI coordinator, Deployment deployment, EcdsaSigner signer, Path orders)
      throws IOException {
    this(coordinator, deployment, signer, orders, new RentalStore(orders), SecretBackup.OFF);
  }

  /** Keeps its rentals in another store than that of the orders' folder. */
  public RentalClient(
      URI coordinator,
      Deployment deployment,
      EcdsaSigner signer,
      Path orders,
      RentalStore store,
      SecretBackup backup) {
    this.store = store;
    this.coordinator = coordinator;
    this.api = new CoordinatorApi(coordinator);
    this.deployment = deployment;
    this.client =
        new ConsumerClient(coordinator, deployment, signer, orders, backup)
            .returningChange(System.err::println);
    this.payments = new RentalPayments(api, deployment, signer);
  }

  /** See {@link ConsumerClient#prepayingGas}. */
  public RentalClient prepayingGas(Predicate<BigInteger> agrees) {
    var _ = client.prepayingGas(agrees);
    return this;
  }

  /**
   * Where a rental stands. Amounts are in token base units.
   *
   * @param endsAtS the end of the signed time, as far as it is covered; 0 before its start
   * @param note the newest entry of its timeline
   * @param warnings what may end it early, or lose its work
   * @param runs its image
   */
  public record Status(
      String name,
      String orderHash,
      String jobId,
      RentalState state,
      String device,
      String volume,
      String pricePerHour,
      String spent,
      long reachableS,
      long endsAtS,
      String note,
      List<String> warnings,
      boolean interruptible,
      String runs) {
    public boolean isOver() {
      return state == RentalState.ENDED;
    }

    public Status withoutWarnings() {
      return new Status(
          name,
          orderHash,
          jobId,
          state,
          device,
          volume,
          pricePerHour,
          spent,
          reachableS,
          endsAtS,
          note,
          List.of(),
          interruptible,
          runs);
    }

    /** Whether its device has said why it ended. */
    public boolean hasReason() {
      return note.contains("RENTAL_ENDED: ");
    }

    /** Whether its machine is gone, or about to go. */
    public boolean isStopped() {
      return state.isStopped();
    }

    /** Whether its device has reported that the last snapshot failed. */
    public boolean hasLostChanges() {
      return note.contains(RentalTerms.CANNOT_SAVE) || note.contains(RentalTerms.NOT_SAVED);
    }
  }

  /** What a consumer keeps of a rental that has ended. The chain's events prove the amounts. */
  record RentalReceipt(
      String type,
      String orderHash,
      String jobId,
      String device,
      String pricePerSecond,
      long reachableS,
      String paid,
      String refunded,
      boolean verified,
      String note) {}

  RentalPayments payments() {
    return payments;
  }

  public VolumeClient volume(String name) throws IOException {
    return new VolumeClient(coordinator, api, payments.signer().address(), store.volume(name));
  }

  public VolumeSizes volumeSizes() {
    return new VolumeSizes(api, payments.signer().address());
  }

  Address provider(RentalFile rental) {
    return Address.fromHex(view(rental).path("provider").asString(""));
  }

  /** The coordinator's record of a rental that is open on chain. */
  public JsonNode view(RentalFile rental) {
    return api.get(rental.route());
  }

  /** Why the last snapshot of a running rental may fail; empty if nothing points to that. */
  public Optional<String> snapshotRisk(RentalFile rental) {
    try {
      return RentalReport.snapshotRisk(view(rental));
    } catch (ConsumerException _) {
      return Optional.empty(); // It has not started, and a stop must not depend on this.
    }
  }

  /** The tokens in the wallet, as the coordinator reports them. */
  public BigInteger balance() {
    JsonNode account = api.get("/v1/accounts/" + payments.signer().address().hex());
    return new BigInteger(account.path("balance").asString());
  }

  public CoordinatorApi api() {
    return api;
  }

  public ConsumerClient orders() {
    return client;
  }

  public RentalStore store() {
    return store;
  }

  /**
   * Orders a rental in the first of these forms that a provider takes.
   *
   * @param forms each with the highest price of a second as its price
   * @param volume empty for none
   * @param escrowS the most time in its first escrow, without what it funds ahead
   * @param onSent is told of each order, also of one that is then lost and ordered again
   */
  public RentalFile order(
      List<JobRequest> forms,
      String token,
      String volume,
      long escrowS,
      Consumer<String> say,
      Consumer<RentalFile> onSent)
      throws IOException {
    // With the lead in the first escrow, the order itself tests the wallet and the provider's
    // stake.
    boolean fundsAhead = ContainerRules.fundsAhead(forms.getFirst().container().orElseThrow());
    long firstS =
        Math.min(escrowS, RentalTerms.TRANCHE_S) + (fundsAhead ? RentalTerms.FUNDED_AHEAD_S : 0);
    return new RentalOrdering(this, say)
        .order(forms, some -> reserve(some, token, volume, firstS, say), onSent);
  }

  /** A signed order that has not left this machine. Its device is reserved for a minute. */
  public record Reservation(RentalFile rental, Address provider, ConsumerClient.Purchase purchase) {
    /** The same, whose vouchers cover only this time until it is extended. */
    public Reservation signedFor(long seconds) {
      return new Reservation(rental.lasting(seconds), provider, purchase);
    }
  }

  /** The first half of {@link #order}, which costs nothing. The files must have been sent. */
  public Reservation reserve(
      List<JobRequest> forms, String token, String volume, long escrowS, Consumer<String> say) {
    List<JobRequest> sized = volume.isEmpty() ? forms : volumeSizes().reserving(forms, say);
    ConsumerClient.Quote quote = quote(sized, escrowS);
    ContainerJob job = quote.request().container().orElseThrow();
    if (job.gpus() > 0 && !quote.request().hardware().confirmed()) {
      say.accept(
          "Warning: this order takes an unconfirmed GPU, whose model is only the provider's claim.");
    }
    Address device = reader(quote);
    ConsumerClient.Purchase purchase = client.sign(quote);
    String hash = purchase.orderHash().hex();
    RentalFile rental =
        new RentalFile(
            PurchaseLabel.machineName(hash),
            hash,
            coordinator,
            token,
            device.hex(),
            volume,
            quote.price(),
            job.limits().timeS(),
            MachineSize.of(job),
            job.has(ContainerFeature.INTERRUPTIBLE),
            ContainerRules.fundsAhead(job));
    if (rental.yields()) {
      say.accept(interruptibleTerms(rental));
    }
    return new Reservation(rental, quote.owner(), purchase);
  }

  /** The second half of {@link #order}. */
  public void send(Reservation reserved) throws IOException {
    store.save(reserved.rental());
    try {
      ConsumerClient.Submitted _ = client.send(reserved.purchase());
    } catch (ConsumerException e) {
      // Without vouchers, an order that was taken after all ends by itself and costs nothing.
      store.delete(reserved.rental());
      throw e;
    }
  }

  /** Whether an order that failed in this way may work when it is repeated. */
  public static boolean isTemporary(ConsumerException failure) {
    return failure.reason().matches("(COORDINATOR|CHAIN|HTTP)_.*|QUOTE_DIFFERS|TOO_BUSY");
  }

  private static String interruptibleTerms(RentalFile rental) {
    return ("An ordinary order can end this rental after a notice. It costs %s/h. Your wallet pays the full %s/h"
            + " into the escrow, and the rest is refunded after the end.")
        .formatted(
            Amounts.dollars(RentalPayments.cost(rental, 3_600)),
            Amounts.dollars(rental.pricePerSecond().multiply(BigInteger.valueOf(3_600))));
  }

  /** The order names the offer's own price, so that vouchers and escrow are whole seconds of it. */
  private ConsumerClient.Quote quote(List<JobRequest> forms, long escrowS) {
    for (int i = 0; ; i++) {
      try {
        JobRequest form = forms.get(i);
        long seconds = form.container().orElseThrow().limits().timeS();
        BigInteger price = client.price(form);
        if (price.compareTo(form.priceMax()) > 0) {
          throw new ConsumerException(
              "QUOTE_DIFFERS", "The coordinator's price is above your limit.");
        }
        BigInteger escrow = price.multiply(BigInteger.valueOf(Math.min(seconds, escrowS)));
        ConsumerClient.Quote quote =
            client.quote(
                new JobRequest(
                    form.input(),
                    form.model(),
                    form.precision(),
                    form.grade(),
                    form.deviceClass(),
                    form.regions(),
                    price,
                    form.hardware(),
                    form.container(),
                    form.seal(),
                    1,
                    Optional.of(escrow),
                    form.large(),
                    0,
                    Optional.empty(),
                    Optional.of(BigInteger.ZERO)));
        if (!quote.price().equals(price) || !quote.order().amount().equals(escrow)) {
          throw new ConsumerException("QUOTE_DIFFERS", "The offer has changed. Try again.");
        }
        return quote;
      } catch (ConsumerException e) {
        if (i == forms.size() - 1 || !e.reason().equals("NO_OFFER")) {
          ContainerJob job = forms.get(i).container().orElseThrow();
          throw PriceRefusal.perHour(e, job.has(ContainerFeature.INTERRUPTIBLE));
        }
      }
    }
  }

  /**
   * The device of the key to which the input is sealed. The signed order names that key's digest.
   */
  private Address reader(ConsumerClient.Quote quote) {
    Bytes32 digest = quote.request().container().orElseThrow().sealedTo();
    Map<String, String> words = new LinkedHashMap<>();
    api.get("/v1/input-keys/" + digest.hex())
        .path("inputKey")
        .properties()
        .forEach(word -> words.put(word.getKey(), word.getValue().asString("")));
    InputKey key = InputKey.fromWords(InputKey.TYPE.wordsFromText(words));
    if (!key.digest(deployment.marketDomain()).equals(digest)) {
      throw new ConsumerException("MALFORMED_ANSWER", "The coordinator returned another key.");
    }
    return key.device();
  }

  /** It also keeps the host key of a machine that runs, and the receipt of one that has ended. */
  public Status status(RentalFile rental) throws IOException {
    JobStatus job = client.status(rental.orderHash());
    Optional<JobStatus.Metered> metered = job.newest().metered();
    JsonNode view =
        metered.isPresent() ? api.get(rental.route()) : CoordinatorApi.JSON.createObjectNode();
    JsonNode order = api.get("/v1/jobs/" + rental.orderHash());
    byte[] spec = order.path("spec").asString("").getBytes(StandardCharsets.UTF_8);
    RentalReport report = new RentalReport(rental, job, view, endNote(order));
    Status status =
        new Status(
            rental.name(),
            rental.orderHash(),
            job.newest().jobId(),
            report.state(),
            rental.device(),
            rental.volume(),
            RentalPayments.cost(rental, 3_600).toString(),
            metered.map(JobStatus.Metered::spent).orElse("0"),
            view.path("reachableS").asLong(0),
            metered.isPresent() ? report.endsAtS() : 0,
            report.note(),
            report.warnings(),
            rental.yields(),
            PurchaseLabel.of(Bytes32.fromHex(rental.orderHash()), spec).runs());
    if (status.state() == RentalState.RUNNING) {
      trust(rental, view);
    } else if (status.isOver() && metered.isPresent()) {
      keepReceipt(rental, status, new BigInteger(metered.get().funded()));
    }
    return status;
  }

  /** Why its device ended it, if it has. */
  private static Optional<String> endNote(JsonNode order) {
    return order
        .at("/attempts/0/timeline")
        .valueStream()
        .filter(line -> line.path("what").asString("").equals(ENDED_BY_DEVICE))
        .map(line -> line.path("text").asString(""))
        .findFirst();
  }

  private void trust(RentalFile rental, JsonNode view) throws IOException {
    String key = view.path("hostKey").asString("");
    Bytes32 digest = RentalTerms.hostKeyDigest(Bytes32.fromHex(rental.orderHash()), key);
    Optional<Address> signer =
        Secp256k1.recover(digest, Signature.fromHex(view.path("hostKeySignature").asString("")));
    if (!RentalTerms.isHostKey(key)
        || !signer.equals(Optional.of(Address.fromHex(rental.device())))) {
      throw new ConsumerException(
          "WRONG_HOST_KEY",
          "The host key of %s is not signed by its device. Stop it with assay rent stop."
              .formatted(rental.name()));
    }
    store.trust(rental, key);
  }

  private void keepReceipt(RentalFile rental, Status status, BigInteger funded) throws IOException {
    RentalReceipt receipt =
        new RentalReceipt(
            "rental",
            rental.orderHash(),
            status.jobId(),
            rental.device(),
            rental.paidPerSecond().toString(),
            status.reachableS(),
            status.spent(),
            funded.subtract(new BigInteger(status.spent())).toString(),
            false,
            NOT_VERIFIED);
    RentalStore.write(store.receiptFile(rental), CoordinatorApi.JSON.writeValueAsString(receipt));
  }

  /** Signs for more time, at the same price. */
  public RentalFile extend(RentalFile rental, long moreS) throws IOException {
    if (rental.unseen() != null) {
      throw new ConsumerException(
          "NOT_RUNNING", "Its start is not finished. Run: assay rent resume " + rental.name());
    }
    long seconds = rental.seconds() + moreS;
    long maxS =
        Math.min(RentalTerms.TIME_MAX_S, api.get(rental.route()).path("timeMaxS").asLong(0));
    if (seconds > maxS) {
      throw new ConsumerException(
          "OVER_DEVICE_LIMIT",
          "Its device offers at most %d s in all, and the rental has %d s. Rent again with its volume."
              .formatted(maxS, rental.seconds()));
    }
    RentalFile longer = rental.lasting(seconds);
    payments.deposit(longer, rental.seconds());
    store.save(longer);
    return longer;
  }

  /** Waits while the rental is in a state of this kind, and reports each new note. */
  public Status awaitWhile(RentalFile rental, Predicate<Status> waits, Consumer<String> progress)
      throws IOException {
    return follow(() -> status(rental), waits, progress);
  }

  interface Step {
    Status take() throws IOException;
  }

  Status follow(Step step, Predicate<Status> waits, Consumer<String> progress) throws IOException {
    String note = "";
    Status status = step.take();
    while (waits.test(status)) {
      if (!status.note().equals(note)) {
        note = status.note();
        progress.accept(note);
      }
      OrderFollower.pause();
      status = step.take();
    }
    return status;
  }

  /**
   * Billing stops at once. The device then saves the volume, and ends the job on chain.
   *
   * @param discard whether to give up the last snapshot
   */
  public void stop(RentalFile rental, boolean discard) {
    JobStatus job = client.status(rental.orderHash());
    if (job.newest().metered().isPresent()) {
      ObjectNode body = CoordinatorApi.JSON.createObjectNode().put("token", rental.token());
      JsonNode _ = api.post(rental.route() + "/stop", discard ? body.put("discard", true) : body);
    } else if (!job.settled()) {
      ConsumerClient.Stopped _ = client.stop(Bytes32.fromHex(rental.orderHash()));
    }
  }

  /** Whether a command without its files has stopped it. False while that cannot be learned. */
  public boolean isEndedByWallet(String name) throws IOException {
    try {
      return api.get("/v1/jobs/" + store.find(name).orderHash())
          .path("endedByWallet")
          .asBoolean(false);
    } catch (ConsumerException _) {
      return false; // A keeper outlasts outages, and asks again at its next step.
    }
  }

  @Override
  public void close() {
    client.close();
    api.close();
  }
}
