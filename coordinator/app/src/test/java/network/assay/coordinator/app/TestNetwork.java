package network.assay.coordinator.app;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.AssayErrors;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.assay.DeploymentPlan;
import network.assay.contracts.client.assay.MarketParams;
import network.assay.contracts.client.deploy.Deployer;
import network.assay.contracts.client.rpc.TxReceipt;
import network.assay.contracts.client.send.SenderConfig;
import network.assay.contracts.client.send.TransactionSender;
import network.assay.contracts.client.send.TxIntent;
import network.assay.contracts.client.sign.KeySigner;
import network.assay.contracts.client.store.SqliteStore;
import network.assay.contracts.client.testing.AnvilProcess;
import network.assay.contracts.client.testing.Await;
import network.assay.contracts.protocol.Accept;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.ContentRoot;
import network.assay.contracts.protocol.DeviceRegistration;
import network.assay.contracts.protocol.Grade;
import network.assay.contracts.protocol.JobCard;
import network.assay.contracts.protocol.JobSpec;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Offer;
import network.assay.contracts.protocol.Order;
import network.assay.contracts.protocol.QuorumSignatures;
import network.assay.contracts.protocol.ResultSealing;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.consensus.Outcome;
import network.assay.contracts.protocol.payment.PaymentAuthorization;
import network.assay.contracts.protocol.payment.Permit;
import network.assay.coordinator.app.TestWallets.Wallet;
import network.assay.coordinator.app.postgres.PostgresServer;
import network.assay.coordinator.pay.TransferAuthorization;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * The true contracts on a true Anvil, two staked devices, a consumer with money, four oracle keys.
 */
final class TestNetwork implements AutoCloseable {
  static final BigInteger DOLLAR = BigInteger.valueOf(1_000_000);
  static final Bytes32 CPU = Keccak.hashUtf8("cpu");
  static final Bytes32 MODEL = Keccak.hashUtf8("model");
  static final byte[] INPUT = "A passage to embed.".getBytes(StandardCharsets.UTF_8);
  static final Secp256k1.PrivateKey CONSUMER = key("consumer");
  static final Secp256k1.PrivateKey COORDINATOR = key("coordinator");
  static final Bytes32 RESULT_SECRET = Keccak.hashUtf8("result secret");
  private static final JsonMapper JSON = JsonMapper.builder().build();

  /** A chain right after its set-up, which later networks with the same plan load. */
  private record Saved(String state, Deployment at) {}

  private static final Map<List<Object>, Saved> SAVED = new HashMap<>();

  final AnvilProcess anvil;
  final Deployment at;
  final AssayContracts contracts;
  private final Path folder;
  private final SqliteStore store;
  private final TransactionSender sender;
  private int intents;

  static Secp256k1.PrivateKey key(String name) {
    return Secp256k1.PrivateKey.of(Keccak.hashUtf8("coordinator test " + name).toArray());
  }

  TestNetwork(Path folder) throws Exception {
    this(
        folder,
        IntStream.range(0, 4).mapToObj(i -> Keccak.hashUtf8("pin " + i)).toList(),
        MarketParams.development());
  }

  /** A network whose four oracles have these TLS pins. */
  TestNetwork(Path folder, List<Bytes32> pins, MarketParams params) throws Exception {
    this.folder = folder;
    this.anvil = AnvilProcess.start();
    Saved saved = SAVED.get(List.of(pins, params));
    if (saved != null) {
      anvil.load(saved.state());
    }
    // Tests deploy wallets from Anvil's first account, which would compete for nonces.
    Secp256k1.PrivateKey deployer = key("deployer");
    anvil.fund(deployer.address());
    this.store = SqliteStore.open(folder.resolve("deployer.db"));
    this.sender =
        new TransactionSender(
            anvil.rpc(), KeySigner.of(deployer), store, quick(), AssayErrors.reasons());
    sender.start();
    this.at =
        saved != null ? saved.at() : new Deployer(anvil.rpc(), sender).deploy(plan(pins, params));
    this.contracts = new AssayContracts(anvil.rpc(), at);
    if (saved == null) {
      fundAndRegister();
      SAVED.put(List.of(pins, params), new Saved(anvil.ask("anvil_dumpState").asString(), at));
    }
  }

  private void fundAndRegister() throws Exception {
    anvil.fund(COORDINATOR.address());
    BigInteger stake = DOLLAR.multiply(BigInteger.valueOf(100));
    send(contracts.money().faucet(id(), sender.address(), stake));
    send(contracts.money().faucet(id(), CONSUMER.address(), stake));
    send(contracts.money().approve(id(), at.vault(), stake));
    send(contracts.money().deposit(id(), stake));
    send(contracts.money().addStake(id(), stake));
    register(key("device 1"));
    register(key("device 2"));
  }

  private DeploymentPlan plan(List<Bytes32> pins, MarketParams params) {
    return new DeploymentPlan(
        Optional.empty(),
        sender.address(),
        key("insurance").address(),
        key("treasury").address(),
        IntStream.range(0, 4).mapToObj(i -> key("oracle " + i).address()).toList(),
        pins,
        7 * 24 * 3600,
        params);
  }

  private static SenderConfig quick() {
    SenderConfig s = SenderConfig.standard();
    return new SenderConfig(
        s.priorityFeePerGas(),
        s.maxFeePerGasCap(),
        20,
        1,
        5,
        Duration.ofSeconds(5),
        Duration.ofMillis(20),
        16);
  }

  String id() {
    return "test " + intents++;
  }

  TxReceipt send(TxIntent intent) throws Exception {
    return sender.submit(intent).get(30, TimeUnit.SECONDS).requireIncluded();
  }

  /** The consumer's own transaction. */
  void cancel(long jobId) throws Exception {
    anvil.fund(CONSUMER.address());
    try (SqliteStore wallet = SqliteStore.open(folder.resolve("wallet.db"));
        TransactionSender own =
            new TransactionSender(
                anvil.rpc(), KeySigner.of(CONSUMER), wallet, quick(), AssayErrors.reasons())) {
      own.start();
      JobCard card = contracts.market().shown(jobId).card().orElseThrow();
      TxReceipt _ =
          own.submit(contracts.market().cancel(id(), jobId, card))
              .get(30, TimeUnit.SECONDS)
              .requireIncluded();
    }
  }

  void register(Secp256k1.PrivateKey device) throws Exception {
    DeviceRegistration registration =
        new DeviceRegistration(
            sender.address(), device.address(), CPU, Keccak.hashUtf8("d"), 4_000_000_000L);
    send(
        contracts
            .devices()
            .register(id(), registration, registration.sign(at.devicesDomain(), device)));
  }

  /** Who owns the devices and their stake. */
  Address provider() {
    return sender.address();
  }

  Offer offer(Secp256k1.PrivateKey device, BigInteger price) {
    return new Offer(
        device.address(),
        CPU,
        0,
        price,
        1,
        3_600,
        price.multiply(BigInteger.valueOf(10)),
        2,
        1,
        Grade.SAMPLED.bit(),
        1,
        anvil.nowS() + 3_000);
  }

  static JobSpec spec() {
    return new JobSpec(
        1, "embeddings", MODEL, "fp32", ContentRoot.of(INPUT), INPUT.length, 100_000);
  }

  /** An order of the consumer that accepts the cheapest device, with a minute for the work. */
  Order order(BigInteger amount, long salt, long acceptWindowS) {
    return order(amount, salt, acceptWindowS, 60);
  }

  Order order(BigInteger amount, long salt, long acceptWindowS, long runWindowS) {
    return new Order(
        CONSUMER.address(),
        JobSpec.hash(spec().toBytes()),
        Bytes32.ZERO,
        COORDINATOR.address(),
        Bytes32.ZERO,
        0,
        Grade.SAMPLED.code(),
        1,
        amount,
        amount,
        0,
        2,
        anvil.nowS() + 600,
        acceptWindowS,
        runWindowS,
        60,
        ResultSealing.publicKey(RESULT_SECRET),
        Address.ZERO,
        0,
        salt);
  }

  /** An account's tokens, credit and settled amounts together. */
  BigInteger wealth(Address account) {
    return contracts
        .money()
        .tokenBalance(account)
        .add(contracts.money().credit(account))
        .add(contracts.settlement().claimable(account).amount())
        .add(contracts.settlement().pending(account).amount());
  }

  Bytes32 hash(Order order) {
    return order.digest(at.marketDomain());
  }

  /** The body of POST /v1/jobs, signed by the consumer. */
  ObjectNode body(Order order) {
    return body(order, at, CONSUMER, anvil.nowS() + 700);
  }

  ObjectNode body(Order order, Wallet wallet) {
    return body(order, at, wallet, anvil.nowS() + 700);
  }

  ObjectNode body(Order order, Deployment signedFor, Secp256k1.PrivateKey by, long validBefore) {
    return body(order, signedFor, Wallet.of(by), validBefore);
  }

  private ObjectNode body(Order order, Deployment signedFor, Wallet by, long validBefore) {
    BigInteger before = BigInteger.valueOf(validBefore);
    Bytes32 hash = order.digest(signedFor.marketDomain());
    PaymentAuthorization pay =
        PaymentAuthorization.forOrder(order, hash, signedFor.vault(), BigInteger.ZERO, before);
    ObjectNode out = JSON.createObjectNode();
    out.put("spec", new String(spec().toBytes(), StandardCharsets.UTF_8));
    out.put("inputBase64", java.util.Base64.getEncoder().encodeToString(INPUT));
    ObjectNode members = out.putObject("order");
    order.toText().forEach(members::put);
    out.putObject("payment")
        .put("validAfter", "0")
        .put("validBefore", before.toString())
        .put("signature", by.sign(pay.digest(signedFor.tokenDomain())));
    return out;
  }

  /** The consumer's x402 payment of a price, scheme exact. */
  ObjectNode exactPayment(JsonNode way, String text, long untilS) {
    return exactPayment(way, text, untilS, Wallet.of(CONSUMER));
  }

  ObjectNode exactPayment(JsonNode way, String text, long untilS, Wallet payer) {
    TransferAuthorization transfer =
        new TransferAuthorization(
            payer.address(),
            Address.fromHex(way.path("payTo").asString("")),
            new BigInteger(way.path("amount").asString("")),
            BigInteger.ZERO,
            BigInteger.valueOf(untilS),
            Keccak.hashUtf8(text));
    ObjectNode message = JSON.createObjectNode();
    message.put("x402Version", 2);
    message.set("accepted", way);
    ObjectNode payload = message.putObject("payload");
    payload.put("signature", payer.sign(transfer.digest(at.tokenDomain())));
    ObjectNode authorization = payload.putObject("authorization");
    transfer.toText().forEach(authorization::put);
    return message;
  }

  /** EIP-3009's cancelAuthorization, signed by the consumer. */
  void cancelAuthorization(Bytes32 nonce) throws Exception {
    Bytes32 structHash =
        Keccak.hash(
            Bytes.start()
                .raw(Keccak.hashUtf8("CancelAuthorization(address authorizer,bytes32 nonce)"))
                .raw(new byte[12])
                .raw(CONSUMER.address())
                .raw(nonce)
                .toArray());
    Signature signature = CONSUMER.sign(at.tokenDomain().digest(structHash));
    byte[] selector =
        Keccak.hashUtf8("cancelAuthorization(address,bytes32,uint8,bytes32,bytes32)").toArray();
    byte[] data =
        Bytes.start()
            .raw(java.util.Arrays.copyOf(selector, 4))
            .raw(new byte[12])
            .raw(CONSUMER.address())
            .raw(nonce)
            .u256(BigInteger.valueOf(signature.v()))
            .u256(signature.r())
            .u256(signature.s())
            .toArray();
    send(TxIntent.call(id(), at.token(), network.assay.contracts.protocol.Hex.encode(data)));
  }

  /** Somebody else hands a permit to the token. */
  void handIn(Permit permit, Signature signature) throws Exception {
    Bytes32 function =
        Keccak.hashUtf8("permit(address,address,uint256,uint256,uint8,bytes32,bytes32)");
    Bytes data =
        Bytes.start()
            .raw(java.util.Arrays.copyOf(function.toArray(), 4))
            .raw(java.util.Arrays.copyOf(permit.words(), 3 * Bytes32.SIZE));
    List.of(permit.deadline(), BigInteger.valueOf(signature.v()), signature.r(), signature.s())
        .forEach(data::u256);
    send(
        TxIntent.call(
            id(), at.token(), network.assay.contracts.protocol.Hex.encode(data.toArray())));
  }

  /** The device's Accept on chain. */
  Signature accept(Order order, int attempt, Accept accept, Secp256k1.PrivateKey device)
      throws Exception {
    Signature signature = accept.sign(at.marketDomain(), device);
    JobCard card = card(accept.jobId());
    send(contracts.market().accept(id(), order, attempt, card, accept, signature));
    return signature;
  }

  /** A coordinator that knows no oracle, with the database that belongs to this folder. */
  CoordinatorNode coordinator(Path data) {
    return CoordinatorNode.start(
        new TestConfig(anvil.url(), data).onSharedServer().build(), at, COORDINATOR);
  }

  /** A coordinator in this process, on the database that lies in this network's folder. */
  CoordinatorNode replicaOn(PostgresServer database, String name) {
    TestConfig config =
        new TestConfig(anvil.url(), folder.resolve(name))
            .withDatabase(database.jdbcUrl(), folder.resolve("database/password"));
    return CoordinatorNode.start(config.build(), at, COORDINATOR);
  }

  /** One in a process of its own, on the database that lies in this network's folder. */
  CoordinatorProcess coordinatorOn(PostgresServer database, String name) throws IOException {
    Path book = Files.write(folder.resolve("deployment.json"), at.toJson());
    return CoordinatorProcess.start(
        anvil.url().toString(),
        folder.resolve(name).toString(),
        book.toString(),
        database.jdbcUrl(),
        folder.resolve("database/password").toString());
  }

  /** Looks until it holds, three minutes at most. */
  static void await(String what, Callable<Boolean> holds) throws Exception {
    Await.polling(what, 200).until(holds);
  }

  Committee committee() {
    return contracts.committee().committee(1);
  }

  /** Settles an outcome with three of four signatures. */
  TxReceipt settle(Outcome outcome) throws Exception {
    Bytes32 digest = outcome.report().digest(at.settlementDomain());
    Map<Integer, Signature> signatures = new HashMap<>();
    for (int i : List.of(0, 1, 3)) {
      signatures.put(i, key("oracle " + i).sign(digest));
    }
    QuorumSignatures quorum = QuorumSignatures.pack(committee(), signatures);
    return send(
        contracts
            .settlement()
            .settle(
                id(),
                outcome.report(),
                outcome.packedVerdicts(),
                outcome.entries().stream().map(e -> card(e.verdict().jobId())).toList(),
                quorum));
  }

  JobCard card(long jobId) {
    return contracts.market().shown(jobId).card().orElseThrow();
  }

  @Override
  public void close() {
    sender.close();
    store.close();
    anvil.close();
  }
}
