package network.assay.testchain.bench.gas;

import static java.util.concurrent.CompletableFuture.supplyAsync;
import static network.assay.testchain.bench.gas.GasJobs.DOLLAR;
import static network.assay.testchain.bench.gas.GasJobs.NO_CARD;
import static network.assay.testchain.bench.gas.GasJobs.OPENED_AT_ONCE;
import static network.assay.testchain.bench.gas.GasJobs.key;

import java.math.BigInteger;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import network.assay.contracts.client.answers.AnswerCalls;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.assay.DeploymentPlan;
import network.assay.contracts.client.assay.MarketCalls;
import network.assay.contracts.client.assay.MarketParams;
import network.assay.contracts.client.rpc.LogFilter;
import network.assay.contracts.client.rpc.RpcConfig;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.send.TxIntent;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.DeviceRegistration;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.JobOutcome;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Offer;
import network.assay.contracts.protocol.Order;
import network.assay.contracts.protocol.QuorumSignatures;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.StakeDeposit;
import network.assay.contracts.protocol.VerdictCode;
import network.assay.contracts.protocol.answers.ModelAnswer;
import network.assay.contracts.protocol.answers.ModelQuestion;
import network.assay.contracts.protocol.payment.PaymentAuthorization;
import network.assay.testchain.bench.gas.GasJobs.Rig;
import network.assay.testchain.bench.gas.GasJobs.Running;
import network.assay.testchain.bench.report.BenchReport;
import network.assay.testchain.devnet.AssayHome;
import network.assay.testchain.devnet.HardhatChain;
import network.assay.testchain.devnet.TestChain;

/** Measures the gas of contract operations, using test keys derived from public strings. */
final class GasBench {
  private static final int BATCH = 100;

  /**
   * The waits before a job's pay is claimed, in seconds. The benchmark alternates between them, so
   * that payments alternate between two of the contract's storage slots for pending pay.
   */
  private static final int[] BUCKETS_PASSED_S = {12, 17};

  private final GasChain chain;
  private final AssayContracts contracts;
  private final Deployment at;
  private final Committee committee;
  private final Map<String, Long> gas = new LinkedHashMap<>();
  private final GasJobs jobs;

  private GasBench(GasChain chain, AssayContracts contracts, Committee committee) {
    this.chain = chain;
    this.contracts = contracts;
    this.at = contracts.deployment();
    this.committee = committee;
    this.jobs = new GasJobs(chain, contracts, committee);
  }

  /** One chain's gas and new storage slots, by operation. Slots are counted only on Anvil. */
  record Measured(Map<String, Long> gas, Map<String, Long> slots) {}

  /**
   * Runs the benchmark. {@code amsterdam} adds a run under Ethereum's Amsterdam gas rules, on
   * Hardhat with four oracles.
   */
  static BenchReport run(Path folder, boolean amsterdam) {
    try (ExecutorService chains = Executors.newVirtualThreadPerTaskExecutor()) {
      var four =
          supplyAsync(() -> measure(TestChain::startUnsaved, folder.resolve("4"), 4), chains);
      var thirteen =
          supplyAsync(() -> measure(TestChain::startUnsaved, folder.resolve("13"), 13), chains);
      Map<String, Long> later =
          amsterdam
              ? measure(HardhatChain::startInstant, folder.resolve("amsterdam"), 4).gas()
              : Map.of();
      Map<String, Long> forge = ForgeGas.measure(AssayHome.find().resolve("contracts"));
      return GasGoals.report(four.join(), thirteen.join().gas(), forge, later);
    }
  }

  static Measured measure(BiFunction<Path, Address, TestChain> start, Path folder, int oracles) {
    Secp256k1.PrivateKey deployer = key("deployer");
    try (TestChain node = start.apply(folder, deployer.address());
        RpcEndpoints rpc =
            RpcEndpoints.open(RpcConfig.of(List.of(node.rpc()), TestChain.CHAIN_ID));
        HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      AssayContracts contracts =
          GasChain.deploy(rpc, deployer, folder, plan(deployer.address(), oracles));
      Committee committee = contracts.committee().committee(contracts.committee().currentEpoch());
      GasBench bench = new GasBench(new GasChain(node, http).stopClock(), contracts, committee);
      bench.all();
      Map<String, Long> slots = bench.lifeCycles(node.kind() == TestChain.Kind.ANVIL);
      bench.rotate(contracts.governance().manager());
      return new Measured(bench.gas, slots);
    }
  }

  private static DeploymentPlan plan(Address governor, int oracles) {
    return new DeploymentPlan(
        Optional.empty(),
        governor,
        Address.ZERO, // zero means the insurance pool, which is notified of every fault
        key("treasury").address(),
        IntStream.range(0, oracles).mapToObj(i -> key("oracle " + i).address()).toList(),
        IntStream.range(0, oracles).mapToObj(i -> Keccak.hashUtf8("pin " + i)).toList(),
        86_400,
        MarketParams.development());
  }

  private void all() {
    Rig provider = provider("p", true);
    gas.put(
        "open_paid_by_one_signature_first_job_of_an_offer",
        jobs.open(provider, jobs.offer(provider), key("c first"), false));
    Offer offer = jobs.offer(provider);
    Secp256k1.PrivateKey consumer = key("c");
    var _ = jobs.open(provider, offer, consumer, false);
    gas.put("open_paid_by_one_signature", jobs.open(provider, offer, consumer, false));
    gas.put(
        "open_and_accept_in_one", jobs.openAccepted(provider, offer, consumer, new ArrayList<>()));
    List<Running> one = new ArrayList<>();
    gas.put("accept", jobs.accept(provider, offer, consumer, one));
    gas.put("settle_one_alone", jobs.settle(one, VerdictCode.OK));
    List<Running> same = new ArrayList<>();
    for (int i = 0; i < BATCH; i++) {
      var _ = jobs.accept(provider, offer, consumer, same);
    }
    gas.put("settle_per_job_in_100_same_pair", jobs.settle(same, VerdictCode.OK) / BATCH);
    distinct();
    gas.put(
        "report_whose_verdict_is_skipped",
        jobs.settle(List.of(new Running(1, NO_CARD)), VerdictCode.FAILED));
    gas.put(
        "report_alone", jobs.settle(List.of(new Running(2, NO_CARD)), VerdictCode.FAILED, false));
    batched(provider);
    slashAndRefund(provider, offer, consumer);
    registerWithStake();
    question();
  }

  /** Asks and answers a question twice. Only the second counts, as the first creates storage. */
  private void question() {
    AnswerCalls router = AnswerCalls.of(contracts).orElseThrow();
    Address asker = key("asker").address();
    ModelQuestion question =
        ModelQuestion.choice(Keccak.hashUtf8("model"), "x".repeat(200), List.of("yes", "no"));
    chain.send(asker, contracts.money().faucet(jobs.id(), asker, DOLLAR));
    for (int round = 0; round < 2; round++) {
      long approved =
          chain.send(
              asker,
              contracts.money().approve(jobs.id(), router.address(), router.feeOf(question)));
      long asked = chain.send(asker, router.ask(jobs.id(), question));
      Bytes32 id =
          contracts
              .rpc()
              .logs()
              .newest(
                  LogFilter.of(List.of(router.address())),
                  contracts.rpc().heads().poll().number(),
                  _ -> true)
              .stream()
              .flatMap(log -> AnswerCalls.Asked.of(log).stream())
              .findFirst()
              .orElseThrow()
              .id();
      var answer =
          new ModelAnswer(id, ModelAnswer.Status.DECIDED, 1, "", key("buyer of answers").address());
      Map<Integer, Signature> signatures =
          IntStream.range(0, committee.quorum())
              .boxed()
              .collect(
                  Collectors.toMap(i -> i, i -> answer.sign(router.domain(), key("oracle " + i))));
      gas.put("question_approve_and_ask", approved + asked);
      gas.put(
          "question_deliver",
          chain.send(
              asker,
              router.deliver(jobs.id(), answer, QuorumSignatures.pack(committee, signatures))));
    }
  }

  /**
   * Measures whole jobs one at a time, from the consumer's payment to the provider's withdrawal. A
   * provider's first jobs create storage slots that all later ones reuse.
   */
  private Map<String, Long> lifeCycles(boolean countSlots) {
    Rig provider = provider("alone", false);
    Offer offer = jobs.offer(provider);
    Map<String, Long> slots = new LinkedHashMap<>();
    for (int round = 0; round < 6; round++) {
      int passedS = BUCKETS_PASSED_S[round % 2];
      Runnable job =
          () -> gas.put("whole_job_alone_with_payout", lifeCycle(provider, offer, passedS));
      if (countSlots && (round == 0 || round >= 4)) {
        String name = round == 0 ? "first_job_of_a_provider" : "whole_job_with_payout";
        slots.merge(name, chain.newSlots(job), Math::max);
      } else {
        job.run();
      }
    }
    return slots;
  }

  private long lifeCycle(Rig provider, Offer offer, int passedS) {
    Address account = provider.account();
    List<Running> job = new ArrayList<>();
    long used =
        jobs.openAccepted(provider, offer, key("c"), job) + jobs.settle(job, VerdictCode.OK);
    chain.pass(passedS);
    used += chain.send(account, contracts.settlement().claim(jobs.id(), account));
    BigInteger pay = contracts.money().credit(account);
    return used + chain.send(account, contracts.money().withdraw(jobs.id(), account, pay));
  }

  /** Measures the gas of settling a batch of jobs that each have a different provider. */
  private void distinct() {
    List<Rig> providers = new ArrayList<>();
    for (int i = 0; i < BATCH; i++) {
      providers.add(provider("p" + i, false));
    }
    for (int round = 0; round < 5; round++) {
      List<Running> running = new ArrayList<>();
      for (int i = 0; i < BATCH; i++) {
        var _ =
            jobs.openAccepted(
                providers.get(i), jobs.offer(providers.get(i)), key("c" + i), running);
      }
      String first = round == 0 ? "_first_pay_ever" : "";
      gas.put(
          "settle_per_job_in_100_distinct_pairs" + first,
          jobs.settle(running, VerdictCode.OK) / BATCH);
      chain.pass(BUCKETS_PASSED_S[round % 2]);
      for (int i = 0; i < BATCH && round < 4; i++) {
        Address account = providers.get(i).account();
        chain.send(account, contracts.settlement().claim(jobs.id(), account));
      }
    }
  }

  /** Measures prepaid jobs that a relayer opens in batches of 50 and one report settles. */
  private void batched(Rig provider) {
    Offer offer = jobs.offer(provider);
    Secp256k1.PrivateKey one = key("c prepaid");
    List<Running> prepaid = new ArrayList<>();
    var _ =
        // not measured: the first batch creates storage
        jobs.openBatch(provider, offer, i -> one, prepaid);
    var _ = jobs.settle(prepaid, VerdictCode.OK);
    prepaid.clear();
    long opened =
        jobs.openBatch(provider, offer, i -> one, prepaid)
            + jobs.openBatch(provider, offer, i -> one, prepaid);
    gas.put("open_and_accept_prepaid_per_job_in_50_same_consumer", opened / BATCH);
    gas.put(
        "whole_prepaid_job_in_50_settled_in_100",
        (opened + jobs.settle(prepaid, VerdictCode.OK)) / BATCH);
    List<Running> distinct = new ArrayList<>();
    gas.put(
        "open_and_accept_prepaid_per_job_in_50_distinct_consumers",
        jobs.openBatch(provider, offer, i -> key("c" + i), distinct) / OPENED_AT_ONCE);
  }

  private void slashAndRefund(Rig provider, Offer offer, Secp256k1.PrivateKey consumer) {
    slash(provider, offer, consumer, "_first_ever");
    slash(provider, offer, consumer, "");
    gas.put(
        "claim",
        chain.send(
            provider.account(), contracts.settlement().claim(jobs.id(), provider.account())));
    Order order = jobs.order(consumer, 1);
    var _ = jobs.sendOpen(provider, offer, consumer, order);
    chain.pass(60);
    long jobId = JobIds.of(order.digest(at.marketDomain()), 1);
    TxIntent expire =
        contracts.market().expire(jobs.id(), jobId, jobs.card(provider, offer, order));
    gas.put("timeout_refund", chain.send(provider.account(), expire));
  }

  /** Measures a slash. The first slash also creates storage for the burned and insured totals. */
  private void slash(Rig provider, Offer offer, Secp256k1.PrivateKey consumer, String which) {
    List<Running> fraud = new ArrayList<>();
    var _ = jobs.accept(provider, offer, consumer, fraud);
    var _ = jobs.settle(fraud, VerdictCode.FRAUD);
    long challengeUntil = chain.now() + MarketParams.development().challengeWindowS();
    chain.pass(10);
    gas.put(
        "slash_after_the_window" + which,
        chain.send(provider.account(), slash(fraud.getFirst(), challengeUntil)));
  }

  private TxIntent slash(Running fraud, long challengeUntil) {
    JobOutcome outcome =
        new JobOutcome(VerdictCode.FRAUD.code(), BigInteger.ZERO, Bytes32.ZERO, challengeUntil);
    return contracts.settlement().slash(jobs.id(), fraud.jobId(), fraud.card(), outcome);
  }

  private void rotate(Address governor) {
    int n = committee.n();
    List<Address> keys = IntStream.range(0, n).mapToObj(i -> key("next " + i).address()).toList();
    List<Bytes32> pins =
        IntStream.range(0, n).mapToObj(i -> Keccak.hashUtf8("next pin " + i)).toList();
    gas.put(
        "rotate_committee",
        chain.send(governor, contracts.committee().rotate(jobs.id(), keys, pins)));
  }

  private Rig provider(String name, boolean measure) {
    Rig provider = new Rig(key("provider " + name).address(), key("device " + name));
    BigInteger stake = DOLLAR.multiply(BigInteger.valueOf(5_000));
    chain.send(provider.account(), contracts.money().faucet(jobs.id(), provider.account(), stake));
    chain.send(provider.account(), contracts.money().approve(jobs.id(), at.vault(), stake));
    long deposit = chain.send(provider.account(), contracts.money().deposit(jobs.id(), stake));
    long staked = chain.send(provider.account(), contracts.money().addStake(jobs.id(), stake));
    DeviceRegistration registration =
        new DeviceRegistration(
            provider.account(),
            provider.device().address(),
            Keccak.hashUtf8("cpu"),
            Keccak.hashUtf8("d"),
            chain.now() + 600);
    long registered =
        chain.send(
            provider.account(),
            contracts
                .devices()
                .register(
                    jobs.id(),
                    registration,
                    registration.sign(at.devicesDomain(), provider.device())));
    if (measure) {
      gas.put("register_stake_first_device_in_three", deposit + staked + registered);
      gas.put("register_device", registered);
    }
    return provider;
  }

  /** Measures registering a device and staking by token authorization in one transaction. */
  private void registerWithStake() {
    Secp256k1.PrivateKey owner = key("newcomer");
    Secp256k1.PrivateKey device = key("newcomer's device");
    BigInteger stake = DOLLAR.multiply(BigInteger.valueOf(5_000));
    chain.send(owner.address(), contracts.money().faucet(jobs.id(), owner.address(), stake));
    StakeDeposit deposit = new StakeDeposit(owner.address(), stake, 1);
    long until = chain.now() + 2_000;
    PaymentAuthorization authorization =
        new PaymentAuthorization(
            owner.address(),
            at.vault(),
            stake,
            BigInteger.ZERO,
            BigInteger.valueOf(until),
            deposit.digest(Eip712Domain.assay(at.chainId(), at.stake())));
    DeviceRegistration registration =
        new DeviceRegistration(
            owner.address(),
            device.address(),
            Keccak.hashUtf8("cpu"),
            Keccak.hashUtf8("d"),
            chain.now() + 600);
    TxIntent both =
        contracts
            .devices()
            .registerWithStake(
                jobs.id(),
                registration,
                registration.sign(at.devicesDomain(), device),
                deposit,
                new MarketCalls.Payment(0, until, authorization.sign(at.tokenDomain(), owner)));
    gas.put("register_stake_first_device", chain.send(owner.address(), both));
  }
}
