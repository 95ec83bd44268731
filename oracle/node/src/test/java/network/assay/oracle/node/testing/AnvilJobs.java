package network.assay.oracle.node.testing;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.function.UnaryOperator;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.AssayErrors;
import network.assay.contracts.client.assay.CourtParams;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.assay.DeploymentPlan;
import network.assay.contracts.client.assay.DisputeCalls;
import network.assay.contracts.client.assay.DrawParams;
import network.assay.contracts.client.assay.FundParams;
import network.assay.contracts.client.assay.Governors;
import network.assay.contracts.client.assay.MarketCalls;
import network.assay.contracts.client.assay.MarketParams;
import network.assay.contracts.client.assay.OracleParams;
import network.assay.contracts.client.assay.RateParams;
import network.assay.contracts.client.deploy.Deployer;
import network.assay.contracts.client.send.SenderConfig;
import network.assay.contracts.client.send.TransactionSender;
import network.assay.contracts.client.send.TxIntent;
import network.assay.contracts.client.sign.KeySigner;
import network.assay.contracts.client.store.SqliteStore;
import network.assay.contracts.client.testing.AnvilProcess;
import network.assay.contracts.protocol.Accept;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.DeviceRegistration;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.Grade;
import network.assay.contracts.protocol.JobCard;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Offer;
import network.assay.contracts.protocol.Order;
import network.assay.contracts.protocol.PackedVerdict;
import network.assay.contracts.protocol.QuorumSignatures;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.WorkCommit;
import network.assay.contracts.protocol.consensus.Outcome;
import network.assay.contracts.protocol.payment.PaymentAuthorization;
import network.assay.oracle.node.chain.Domains;
import network.assay.oracle.replay.ModelRegistry;
import network.assay.oracle.verify.work.ModelRunner;

/** The real contracts on an Anvil, with a staked device and jobs that run on it. */
public final class AnvilJobs implements AutoCloseable {
  private static final BigInteger DOLLAR = BigInteger.valueOf(1_000_000);
  public static final Secp256k1.PrivateKey DEVICE = key("device");
  public static final Secp256k1.PrivateKey CONSUMER = key("consumer");

  private final AnvilProcess anvil;
  private final SqliteStore store;
  private final TransactionSender sender;
  private final AssayContracts contracts;
  private int intents;
  private long reports;

  /**
   * Deploys with this committee, and writes the address book beside the folder's other files.
   *
   * @param keys of the oracles
   * @param pins of their TLS keys
   */
  public AnvilJobs(AnvilProcess anvil, Path folder, List<Address> keys, List<Bytes32> pins)
      throws Exception {
    this(anvil, folder, keys, pins, MarketParams.development(), CourtParams.development());
  }

  /** The same with other windows. */
  public AnvilJobs(
      AnvilProcess anvil,
      Path folder,
      List<Address> keys,
      List<Bytes32> pins,
      MarketParams market,
      CourtParams court)
      throws Exception {
    this(anvil, folder, keys, pins, market, court, UnaryOperator.identity());
  }

  AnvilJobs(
      AnvilProcess anvil,
      Path folder,
      List<Address> keys,
      List<Bytes32> pins,
      MarketParams market,
      CourtParams court,
      UnaryOperator<DeploymentPlan> change)
      throws Exception {
    this.anvil = anvil;
    this.store = SqliteStore.open(folder.resolve("sender.db"));
    this.sender =
        new TransactionSender(
            anvil.rpc(),
            KeySigner.of(AnvilProcess.FUNDED_KEY),
            store,
            SenderConfig.standard(),
            AssayErrors.reasons());
    sender.start();
    DeploymentPlan plan =
        new DeploymentPlan(
            Optional.empty(),
            Address.ZERO,
            Governors.development(sender.address()),
            Address.ZERO,
            key("treasury").address(),
            keys,
            pins,
            List.of(),
            7 * 24 * 3_600,
            market,
            RateParams.development(),
            court,
            OracleParams.development(market.overlapS()),
            FundParams.standard(),
            "");
    Deployment at = new Deployer(anvil.rpc(), sender).deploy(change.apply(plan));
    Files.write(folder.resolve("deployment.json"), at.toJson());
    this.contracts = new AssayContracts(anvil.rpc(), at);
    stakeAndRegister();
  }

  private static Secp256k1.PrivateKey key(String name) {
    return Secp256k1.PrivateKey.of(Keccak.hashUtf8("anvil jobs " + name).toArray());
  }

  /** A court whose drawn panels have one member. */
  public static CourtParams panelOfOne(long voteWindowS) {
    CourtParams fast = CourtParams.development();
    return new CourtParams(
        fast.answerWindowS(),
        voteWindowS,
        fast.graceS(),
        fast.demandsMax(),
        fast.demandBondMin(),
        fast.demandBondBps(),
        fast.challengeBondMin(),
        fast.challengeBondBps(),
        fast.forfeitBps(),
        fast.forfeitMax(),
        fast.rewardMax(),
        fast.panelDeposit(),
        fast.panelPenalty(),
        new DrawParams(1, 2, 10, false));
  }

  public AssayContracts contracts() {
    return contracts;
  }

  /** Sends with the gas margin that the services use. */
  public void sent(TxIntent intent) throws Exception {
    var _ = sender.submit(intent).get(60, TimeUnit.SECONDS).requireIncluded();
  }

  private String id() {
    return "test " + intents++;
  }

  private void stakeAndRegister() throws Exception {
    Deployment at = contracts.deployment();
    BigInteger stake = DOLLAR.multiply(BigInteger.valueOf(10_000));
    sent(contracts.money().faucet(id(), sender.address(), stake));
    sent(contracts.money().faucet(id(), CONSUMER.address(), stake));
    sent(contracts.money().approve(id(), at.vault(), stake));
    sent(contracts.money().deposit(id(), stake));
    sent(contracts.money().addStake(id(), stake));
    DeviceRegistration registration =
        new DeviceRegistration(
            sender.address(),
            DEVICE.address(),
            Keccak.hashUtf8("cpu"),
            Keccak.hashUtf8("d"),
            4_000_000_000L);
    sent(
        contracts
            .devices()
            .register(id(), registration, registration.sign(at.devicesDomain(), DEVICE)));
  }

  /** Test dollars for anybody. */
  public void dollars(Address to, long amount) throws Exception {
    sent(contracts.money().faucet(id(), to, DOLLAR.multiply(BigInteger.valueOf(amount))));
  }

  /** Settles what a quorum of the first committee says of a job, and returns the transaction. */
  public String report(
      PackedVerdict verdict, Bytes32 leafHash, Map<Integer, Secp256k1.PrivateKey> signers)
      throws Exception {
    TxIntent settle = nextReport(verdict, leafHash, signers);
    reports++;
    return sender.submit(settle).get(60, TimeUnit.SECONDS).requireIncluded().transactionHash();
  }

  /** A signed report for the next height, which is not sent. */
  public TxIntent nextReport(
      PackedVerdict verdict, Bytes32 leafHash, Map<Integer, Secp256k1.PrivateKey> signers) {
    long now = anvil.nowS();
    Outcome outcome =
        new Outcome(
            1, reports + 1, now, now + 3_600, List.of(new Outcome.Entry(verdict, leafHash)));
    Bytes32 digest = outcome.report().digest(contracts.deployment().settlementDomain());
    Map<Integer, Signature> signatures = new HashMap<>();
    signers.forEach((index, key) -> signatures.put(index, key.sign(digest)));
    return contracts
        .settlement()
        .settle(
            id(),
            outcome.report(),
            outcome.packedVerdicts(),
            List.of(card(verdict.jobId())),
            QuorumSignatures.pack(contracts.committee().committee(1), signatures));
  }

  /** Demands an entry of matrix work that the job's device has signed. */
  public void demand(long jobId) throws Exception {
    DisputeCalls.Shown shown = contracts.reported(jobId).orElseThrow();
    Bytes32 root = Keccak.hashUtf8("root");
    WorkCommit commit =
        new WorkCommit(jobId, DEVICE.address(), root, root, 1, 64, root, root, root, root, 1);
    credit(contracts.disputes().bond(jobId, shown.price()));
    sent(
        contracts
            .disputes()
            .demand(
                id(),
                shown,
                commit,
                commit.sign(contracts.deployment().marketDomain(), DEVICE),
                new DisputeCalls.Entry(0, 0, 0)));
  }

  private void credit(BigInteger amount) throws Exception {
    sent(contracts.money().faucet(id(), sender.address(), amount));
    sent(contracts.money().approve(id(), contracts.deployment().vault(), amount));
    sent(contracts.money().deposit(id(), amount));
  }

  private JobCard card(long jobId) {
    return (JobIds.isMetered(jobId)
            ? contracts.metered().shown(jobId)
            : contracts.market().shown(jobId))
        .card()
        .orElseThrow();
  }

  /**
   * A job that runs, at a cent a second, for a hundred seconds at most.
   *
   * @return its id
   */
  public long metered(long number) throws Exception {
    return open(Offer.RATE, number, _ -> {});
  }

  /**
   * A container job that runs, for one dollar.
   *
   * @param beforeOpening gets the job's id while cover can still be bought
   */
  public long fixed(long number, LongConsumer beforeOpening) throws Exception {
    return open(Offer.FIXED, number, beforeOpening);
  }

  /** A job's id, and the transaction that opens it. */
  public record Opening(long jobId, TxIntent intent) {}

  /** A container job for one dollar, which is not sent. */
  public Opening fixedOpening(long number) {
    return opening(Offer.FIXED, number);
  }

  private long open(int unit, long number, LongConsumer beforeOpening) throws Exception {
    Opening opening = opening(unit, number);
    beforeOpening.accept(opening.jobId());
    sent(opening.intent());
    return opening.jobId();
  }

  private Opening opening(int unit, long number) {
    Deployment at = contracts.deployment();
    Eip712Domain terms = at.markets().ofUnit(unit);
    BigInteger price = unit == Offer.FIXED ? DOLLAR : DOLLAR.divide(BigInteger.valueOf(100));
    long until = anvil.nowS() + 3_000;
    Offer offer =
        new Offer(
            DEVICE.address(),
            Keccak.hashUtf8("cpu"),
            unit,
            price,
            1,
            3_600,
            DOLLAR.shiftLeft(20),
            1_000,
            1,
            Grade.ACCEPTED.bit(),
            number,
            until);
    Order order =
        new Order(
            CONSUMER.address(),
            Keccak.hashUtf8("a container"),
            offer.digest(terms),
            Address.ZERO,
            Bytes32.ZERO,
            0,
            Grade.ACCEPTED.code(),
            1,
            DOLLAR,
            price,
            100,
            1,
            until,
            60,
            3_600,
            3_600,
            Keccak.hashUtf8("result key"),
            Address.ZERO,
            0,
            number);
    Bytes32 orderHash = order.digest(terms);
    long jobId = JobIds.of(unit, orderHash, 1);
    Bytes32 inputRoot = Keccak.hashUtf8("input");
    PaymentAuthorization pays =
        PaymentAuthorization.forOrder(
            order, orderHash, at.vault(), BigInteger.ZERO, BigInteger.valueOf(until));
    MarketCalls.Payment payment =
        new MarketCalls.Payment(0, until, pays.sign(at.tokenDomain(), CONSUMER));
    Signature accept =
        new Accept(jobId, orderHash, offer.digest(terms), inputRoot).sign(terms, DEVICE);
    return new Opening(
        jobId,
        unit == Offer.FIXED
            ? contracts.market().openAccepted(id(), order, payment, offer, inputRoot, accept)
            : contracts.metered().open(id(), order, payment, offer, inputRoot, accept));
  }

  /** Doubts a verdict without a reason, and has the panel drawn. */
  public void challenge(long jobId) throws Exception {
    challengeWithoutDraw(jobId);
    anvil.mine(3);
    sent(contracts.panel().drawPanel(id(), contracts.reported(jobId).orElseThrow()).orElseThrow());
  }

  public void challengeWithoutDraw(long jobId) throws Exception {
    DisputeCalls.Shown shown = contracts.reported(jobId).orElseThrow();
    credit(contracts.panel().bond(jobId, shown.price()));
    sent(contracts.panel().challenge(id(), shown, new byte[0]));
  }

  /** Begins the next epoch. */
  public void rotate(List<Address> keys, List<Bytes32> pins) throws Exception {
    TxIntent rotate = contracts.committee().rotate(id(), keys, pins);
    sent(contracts.governance().schedule(id(), rotate));
    anvil.pass(2);
    sent(contracts.governance().execute(id(), rotate));
  }

  /** The chain counts this oracle's signatures no more. */
  public void remove(Address oracle) throws Exception {
    sent(contracts.governance().execute(id(), contracts.committee().removeKey(id(), oracle)));
  }

  /** An honest one. */
  public TestJob running(int number, ModelRunner models) throws Exception {
    return running(number, 0, models);
  }

  /**
   * A job whose order is open and accepted on chain.
   *
   * @param lie what its device adds to the true result; 0 for an honest one
   */
  public TestJob running(int number, float lie, ModelRunner models) throws Exception {
    Deployment at = contracts.deployment();
    long now = anvil.nowS();
    Bytes32 hash = ModelRegistry.MINI_LM_FP32.modelHash();
    TestJob job =
        new TestJob(
            Domains.of(at),
            DEVICE,
            number,
            lie,
            new TestJob.Terms(
                CONSUMER.address(),
                Keccak.hashUtf8("cpu"),
                1,
                DOLLAR,
                now + 3_000,
                models.model(hash).orElseThrow(() -> new IOException("no model")),
                hash));
    PaymentAuthorization authorization =
        PaymentAuthorization.forOrder(
            job.order(),
            job.order().digest(at.marketDomain()),
            at.vault(),
            BigInteger.ZERO,
            BigInteger.valueOf(now + 3_000));
    MarketCalls.Payment payment =
        new MarketCalls.Payment(0, now + 3_000, authorization.sign(at.tokenDomain(), CONSUMER));
    sent(
        contracts
            .market()
            .open(
                id(),
                job.order(),
                payment,
                job.offer(),
                job.offer().sign(at.marketDomain(), DEVICE)));
    sent(
        contracts
            .market()
            .accept(
                id(),
                job.order(),
                1,
                contracts.market().shown(job.id()).card().orElseThrow(),
                job.accept(),
                job.accept().sign(at.marketDomain(), DEVICE)));
    return job;
  }

  @Override
  public void close() {
    sender.close();
    store.close();
  }
}
