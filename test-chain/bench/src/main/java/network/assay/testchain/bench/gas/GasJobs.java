package network.assay.testchain.bench.gas;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.assay.MarketCalls;
import network.assay.contracts.client.send.TxIntent;
import network.assay.contracts.protocol.Accept;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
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
import network.assay.contracts.protocol.VerdictCode;
import network.assay.contracts.protocol.consensus.Outcome;
import network.assay.contracts.protocol.payment.PaymentAuthorization;

/**
 * The accounts and job operations of the gas benchmark. Each operation returns the gas of its last
 * transaction. Every job costs one dollar.
 */
final class GasJobs {
  static final BigInteger DOLLAR = BigInteger.valueOf(1_000_000);
  static final int OPENED_AT_ONCE = 50;

  /** The ids of the payment methods (lanes). */
  private static final int PRIOR_BALANCE = 0;

  private static final int EIP3009 = 1;

  private final GasChain chain;
  private final AssayContracts contracts;
  private final Deployment at;
  private final Committee committee;

  /** The registry index of each device, by its address. */
  private final Map<Address, Long> indices = new HashMap<>();

  private int counter;
  private long seq = 1;

  GasJobs(GasChain chain, AssayContracts contracts, Committee committee) {
    this.chain = chain;
    this.contracts = contracts;
    this.at = contracts.deployment();
    this.committee = committee;
  }

  /** A provider: the account that holds the stake, and its device. */
  record Rig(Address account, Secp256k1.PrivateKey device) {}

  /** An accepted job, with the record that later contract calls must pass for it. */
  record Running(long jobId, JobCard card) {
    BigInteger price() {
      return card.amount();
    }
  }

  static Secp256k1.PrivateKey key(String name) {
    return Secp256k1.PrivateKey.of(Keccak.hashUtf8("gas bench " + name).toArray());
  }

  static final JobCard NO_CARD =
      new JobCard(Bytes32.ZERO, Address.ZERO, Address.ZERO, 0, BigInteger.ZERO);

  /** Builds the record of the job that matches this order with this offer. */
  JobCard card(Rig provider, Offer offer, Order order) {
    Bytes32 terms =
        JobCard.termsOf(order.digest(at.marketDomain()), offer.digest(at.marketDomain()));
    long index =
        indices.computeIfAbsent(
            provider.device().address(), device -> contracts.devices().device(device).index());
    return new JobCard(terms, order.consumer(), provider.account(), index, offer.price());
  }

  String id() {
    return "gas " + counter++;
  }

  /** Opens prepaid jobs in one transaction. {@code payers} gives each job's consumer. */
  long openBatch(
      Rig provider, Offer offer, IntFunction<Secp256k1.PrivateKey> payers, List<Running> jobs) {
    List<MarketCalls.BatchItem> items = new ArrayList<>();
    for (int i = 0; i < OPENED_AT_ONCE; i++) {
      Secp256k1.PrivateKey consumer = payers.apply(i);
      BigInteger credit = DOLLAR.multiply(BigInteger.TWO);
      chain.send(consumer.address(), contracts.money().faucet(id(), consumer.address(), credit));
      chain.send(consumer.address(), contracts.money().approve(id(), at.vault(), credit));
      chain.send(consumer.address(), contracts.money().deposit(id(), credit));
      Order order = order(consumer, 1, PRIOR_BALANCE);
      Accept accept = acceptOf(order, offer);
      items.add(
          new MarketCalls.BatchItem(
              order,
              order.sign(at.marketDomain(), consumer),
              accept.inputRoot(),
              accept.sign(at.marketDomain(), provider.device())));
      jobs.add(new Running(accept.jobId(), card(provider, offer, order)));
    }
    return chain.send(key("matcher").address(), contracts.market().openBatch(id(), items, offer));
  }

  /** Opens and accepts a job in one transaction, paid by a signed EIP-3009 authorization. */
  long openAccepted(Rig provider, Offer offer, Secp256k1.PrivateKey consumer, List<Running> jobs) {
    Order order = order(consumer, 2);
    chain.send(
        provider.account(),
        contracts.money().faucet(id(), consumer.address(), DOLLAR.multiply(BigInteger.TWO)));
    Accept accept = acceptOf(order, offer);

    jobs.add(new Running(accept.jobId(), card(provider, offer, order)));
    return chain.send(
        key("matcher").address(),
        contracts
            .market()
            .openAccepted(
                id(),
                order,
                payment(order, consumer),
                offer,
                accept.inputRoot(),
                accept.sign(at.marketDomain(), provider.device())));
  }

  private Accept acceptOf(Order order, Offer offer) {
    Bytes32 orderHash = order.digest(at.marketDomain());
    return new Accept(
        JobIds.of(orderHash, 1), orderHash, offer.digest(at.marketDomain()), Keccak.hashUtf8("in"));
  }

  private MarketCalls.Payment payment(Order order, Secp256k1.PrivateKey consumer) {
    long until = chain.now() + 2_000;
    PaymentAuthorization authorization =
        PaymentAuthorization.forOrder(
            order,
            order.digest(at.marketDomain()),
            at.vault(),
            BigInteger.ZERO,
            BigInteger.valueOf(until));
    return new MarketCalls.Payment(0, until, authorization.sign(at.tokenDomain(), consumer));
  }

  Offer offer(Rig provider) {
    BigInteger volume = DOLLAR.multiply(BigInteger.valueOf(100_000));
    return new Offer(
        provider.device().address(),
        Keccak.hashUtf8("cpu"),
        0,
        DOLLAR,
        1,
        3_000,
        volume,
        60_000,
        1,
        Grade.SAMPLED.bit(),
        counter,
        chain.now() + 3_000_000);
  }

  Order order(Secp256k1.PrivateKey consumer, int attempts) {
    return order(consumer, attempts, EIP3009);
  }

  Order order(Secp256k1.PrivateKey consumer, int attempts, int lane) {
    return new Order(
        consumer.address(),
        Keccak.hashUtf8("spec"),
        Bytes32.ZERO,
        key("matcher").address(),
        Bytes32.ZERO,
        0,
        Grade.SAMPLED.code(),
        lane,
        DOLLAR,
        DOLLAR,
        0,
        attempts,
        chain.now() + 1_000,
        30,
        1_000,
        1_000,
        Keccak.hashUtf8("rk"),
        Address.ZERO,
        0,
        Keccak.hashUtf8("salt" + counter++).toUnsigned().longValue());
  }

  long open(Rig provider, Offer offer, Secp256k1.PrivateKey consumer, boolean oneAttempt) {
    return sendOpen(provider, offer, consumer, order(consumer, oneAttempt ? 1 : 2));
  }

  /**
   * Opens a job and returns the gas used. The consumer is funded with twice the price, because
   * emptying a balance earns a gas refund that would distort the figure.
   */
  long sendOpen(Rig provider, Offer offer, Secp256k1.PrivateKey consumer, Order order) {
    chain.send(
        provider.account(),
        contracts.money().faucet(id(), consumer.address(), DOLLAR.multiply(BigInteger.TWO)));

    MarketCalls.Payment payment = payment(order, consumer);
    TxIntent intent =
        contracts
            .market()
            .open(id(), order, payment, offer, offer.sign(at.marketDomain(), provider.device()));
    return chain.send(key("matcher").address(), intent);
  }

  long accept(Rig provider, Offer offer, Secp256k1.PrivateKey consumer, List<Running> jobs) {
    Order order = order(consumer, 2);
    var _ = sendOpen(provider, offer, consumer, order);
    Accept accept = acceptOf(order, offer);
    JobCard card = card(provider, offer, order);
    jobs.add(new Running(accept.jobId(), card));
    return chain.send(
        provider.account(),
        contracts
            .market()
            .accept(
                id(), order, 1, card, accept, accept.sign(at.marketDomain(), provider.device())));
  }

  long settle(List<Running> jobs, VerdictCode code) {
    return settle(jobs, code, true);
  }

  /**
   * Sends a report of verdicts. Without the jobs' records ({@code withCards} false), the contract
   * accepts the report but does not settle the jobs yet.
   */
  long settle(List<Running> jobs, VerdictCode code, boolean withCards) {
    List<Running> ordered =
        jobs.stream().sorted((a, b) -> Long.compareUnsigned(a.jobId(), b.jobId())).toList();
    List<Outcome.Entry> entries =
        ordered.stream()
            .map(job ->
                new Outcome.Entry(verdict(job, code), Keccak.hashUtf8("leaf " + job.jobId())))
            .toList();
    Outcome outcome =
        new Outcome(committee.epoch(), seq++, chain.now(), chain.now() + 3_600, entries);
    Bytes32 digest = outcome.report().digest(at.settlementDomain());
    Map<Integer, Signature> signatures = new HashMap<>();
    for (int i = 0; i < committee.quorum(); i++) {
      signatures.put(i, key("oracle " + i).sign(digest));
    }
    return chain.send(
        key("oracle 0").address(),
        contracts
            .settlement()
            .settle(
                id(),
                outcome.report(),
                outcome.packedVerdicts(),
                withCards ? ordered.stream().map(Running::card).toList() : List.of(),
                QuorumSignatures.pack(committee, signatures)));
  }

  private static PackedVerdict verdict(Running job, VerdictCode code) {
    boolean ok = code == VerdictCode.OK;
    return new PackedVerdict(
        job.jobId(),
        code,
        ok ? job.price() : BigInteger.ZERO,
        ok ? Keccak.hashUtf8("result " + job.jobId()) : Bytes32.ZERO);
  }
}
