package network.assay.testchain.bench.oracle;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.assay.MarketCalls;
import network.assay.contracts.client.send.TxIntent;
import network.assay.contracts.protocol.Accept;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.DeviceRegistration;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.Grade;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Offer;
import network.assay.contracts.protocol.Order;
import network.assay.contracts.protocol.PackedVerdict;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.VerdictCode;
import network.assay.testchain.bench.gas.GasChain;

/**
 * Opens and accepts jobs on chain for one provider and one prepaid consumer, 50 per transaction.
 * The keys are derived from public strings.
 */
final class OpenedJobs {
  /** The price of each job: one cent, in token base units. */
  private static final BigInteger PRICE = BigInteger.valueOf(10_000);

  private static final BigInteger FUNDS = BigInteger.valueOf(5_000_000_000L);
  private static final int AT_ONCE = 50;
  private static final long WINDOW_S = 3_000;

  private static final Secp256k1.PrivateKey OWNER = key("provider");
  private static final Secp256k1.PrivateKey DEVICE = key("device");
  private static final Secp256k1.PrivateKey CONSUMER = key("consumer");
  private static final Secp256k1.PrivateKey MATCHER = key("matcher");

  /** A job that waits for its verdict, with its device's signature. */
  record Job(Accept accept, Signature signature) {
    long id() {
      return accept.jobId();
    }

    /** Returns whether the provider's device signed the Accept, as every oracle checks. */
    boolean isSigned(Eip712Domain market) {
      return Secp256k1.recover(accept.digest(market), signature)
          .filter(DEVICE.address()::equals)
          .isPresent();
    }

    PackedVerdict verdict() {
      return new PackedVerdict(id(), VerdictCode.OK, PRICE, Keccak.hashUtf8("result " + id()));
    }

    PackedVerdict wrongVerdict() {
      return new PackedVerdict(id(), VerdictCode.FRAUD, BigInteger.ZERO, Bytes32.ZERO);
    }

    Bytes32 leaf() {
      return Keccak.hashUtf8("leaf " + id());
    }
  }

  private final GasChain chain;
  private final AssayContracts contracts;
  private final Deployment at;
  private int intents;

  OpenedJobs(GasChain chain, AssayContracts contracts) {
    this.chain = chain;
    this.contracts = contracts;
    this.at = contracts.deployment();
  }

  static Secp256k1.PrivateKey key(String name) {
    return Secp256k1.PrivateKey.of(Keccak.hashUtf8("oracle bench " + name).toArray());
  }

  private void send(Address from, TxIntent intent) {
    var _ = chain.send(from, intent);
  }

  private String id() {
    return "opened " + intents++;
  }

  List<Job> open(int count) {
    stake();
    credit();
    long now = chain.now();
    Offer offer = offer(now);
    Bytes32 offerHash = offer.digest(at.marketDomain());
    List<MarketCalls.BatchItem> items =
        IntStream.range(0, count).parallel().mapToObj(i -> item(offerHash, i, now)).toList();
    for (int from = 0; from < count; from += AT_ONCE) {
      List<MarketCalls.BatchItem> some = items.subList(from, Math.min(count, from + AT_ONCE));
      send(MATCHER.address(), contracts.market().openBatch(id(), some, offer));
    }
    List<Job> jobs = new ArrayList<>();
    for (MarketCalls.BatchItem item : items) {
      jobs.add(new Job(accept(item.order(), offerHash), item.acceptSignature()));
    }
    return jobs;
  }

  private void funded(Secp256k1.PrivateKey account) {
    send(account.address(), contracts.money().faucet(id(), account.address(), FUNDS));
    send(account.address(), contracts.money().approve(id(), at.vault(), FUNDS));
    send(account.address(), contracts.money().deposit(id(), FUNDS));
  }

  private void credit() {
    funded(CONSUMER);
  }

  private void stake() {
    funded(OWNER);
    send(OWNER.address(), contracts.money().addStake(id(), FUNDS));
    DeviceRegistration registration =
        new DeviceRegistration(
            OWNER.address(),
            DEVICE.address(),
            Keccak.hashUtf8("cpu"),
            Keccak.hashUtf8("descriptor"),
            chain.now() + 600);
    send(
        OWNER.address(),
        contracts
            .devices()
            .register(id(), registration, registration.sign(at.devicesDomain(), DEVICE)));
  }

  private static Offer offer(long now) {
    return new Offer(
        DEVICE.address(),
        Keccak.hashUtf8("cpu"),
        0,
        PRICE,
        1,
        WINDOW_S,
        FUNDS,
        65_000,
        1,
        Grade.SAMPLED.bit(),
        1,
        now + 3_000_000);
  }

  private MarketCalls.BatchItem item(Bytes32 offerHash, int number, long now) {
    Order order =
        new Order(
            CONSUMER.address(),
            Keccak.hashUtf8("spec"),
            Bytes32.ZERO,
            MATCHER.address(),
            Bytes32.ZERO,
            0,
            Grade.SAMPLED.code(),
            0,
            PRICE,
            PRICE,
            0,
            1,
            now + WINDOW_S,
            30,
            WINDOW_S,
            WINDOW_S,
            Keccak.hashUtf8("result key"),
            Address.ZERO,
            0,
            number);
    Accept accept = accept(order, offerHash);
    return new MarketCalls.BatchItem(
        order,
        order.sign(at.marketDomain(), CONSUMER),
        accept.inputRoot(),
        accept.sign(at.marketDomain(), DEVICE));
  }

  private Accept accept(Order order, Bytes32 offerHash) {
    Bytes32 orderHash = order.digest(at.marketDomain());
    return new Accept(JobIds.of(orderHash, 1), orderHash, offerHash, Keccak.hashUtf8("input"));
  }
}
