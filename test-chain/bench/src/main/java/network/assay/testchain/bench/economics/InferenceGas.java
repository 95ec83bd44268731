package network.assay.testchain.bench.economics;

import java.math.BigInteger;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.InferenceCalls;
import network.assay.contracts.client.assay.InferenceParams;
import network.assay.contracts.client.assay.MarketCalls;
import network.assay.contracts.client.assay.MarketParams;
import network.assay.contracts.client.assay.MoneyCalls;
import network.assay.contracts.client.rpc.RpcConfig;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.send.TxIntent;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.DeviceRegistration;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.QuorumSignatures;
import network.assay.contracts.protocol.Secp256k1.PrivateKey;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.TypedStruct;
import network.assay.contracts.protocol.inference.AuditFailure;
import network.assay.contracts.protocol.inference.AuditSampling;
import network.assay.contracts.protocol.inference.Cleared;
import network.assay.contracts.protocol.inference.InferenceResponse;
import network.assay.contracts.protocol.inference.InferenceSession;
import network.assay.contracts.protocol.inference.InferenceWindow;
import network.assay.contracts.protocol.inference.SessionClose;
import network.assay.contracts.protocol.inference.SessionFinal;
import network.assay.contracts.protocol.inference.SignedMessage;
import network.assay.contracts.protocol.inference.WindowAck;
import network.assay.contracts.protocol.inference.WindowUsage;
import network.assay.contracts.protocol.inference.Windows;
import network.assay.contracts.protocol.payment.PaymentAuthorization;
import network.assay.contracts.protocol.payment.PaymentMethods;
import network.assay.testchain.bench.cheats.chain.BenchChain;
import network.assay.testchain.bench.cheats.chain.Keys;
import network.assay.testchain.bench.gas.GasChain;
import network.assay.testchain.devnet.TestChain;

/** Measures each transaction of the inference market, for accounts that have been used before. */
final class InferenceGas {
  private static final String ID = "economics";
  private static final BigInteger FUNDS = BigInteger.valueOf(5_000_000_000L);
  private static final BigInteger PRICE = BigInteger.valueOf(500);
  private static final Bytes32 ANY = Keccak.hashUtf8(ID);

  private final Map<String, Long> gas = new LinkedHashMap<>();
  private final GasChain node;
  private final AssayContracts contracts;
  private final InferenceCalls market;
  private final Eip712Domain domain;
  private final InferenceParams params;
  private final Committee committee;
  private long counter;

  private record Window(
      InferenceWindow terms,
      Bytes32 id,
      List<InferenceResponse> responses,
      List<Bytes32> seedHashes) {}

  private InferenceGas(GasChain node, AssayContracts contracts, Committee committee) {
    this.node = node;
    this.contracts = contracts;
    this.committee = committee;
    market = contracts.inference();
    domain = market.domain();
    params = market.params();
  }

  /** The gas by transaction, with so many sessions in each window. */
  static Map<String, Long> measure(
      BiFunction<Path, Address, TestChain> start, Path folder, int oracles, int sessions) {
    Committee committee = Keys.committee(1, oracles);
    try (TestChain chain = start.apply(folder, Keys.RELAYER.address());
        RpcEndpoints rpc =
            RpcEndpoints.open(RpcConfig.of(List.of(chain.rpc()), TestChain.CHAIN_ID));
        HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      AssayContracts contracts =
          GasChain.deploy(rpc, Keys.RELAYER, folder, BenchChain.plan(committee));
      InferenceGas bench =
          new InferenceGas(new GasChain(chain, http).stopClock(), contracts, committee);
      bench.join();
      bench.trade(1); // Creates the accounts' storage slots.
      bench.trade(sessions);
      bench.dispute();
      return bench.gas;
    }
  }

  private void join() {
    MoneyCalls money = contracts.money();
    var device =
        new DeviceRegistration(
            Keys.PROVIDER.address(), Keys.DEVICE.address(), ANY, ANY, node.now() + 600);
    Stream.of(
            money.faucet(ID, Keys.CONSUMER.address(), FUNDS),
            money.faucet(ID, Keys.PROVIDER.address(), FUNDS),
            money.approve(ID, contracts.deployment().vault(), FUNDS),
            money.deposit(ID, FUNDS),
            money.addStake(ID, params.bond().shiftLeft(1)),
            contracts
                .devices()
                .register(
                    ID, device, device.sign(contracts.deployment().devicesDomain(), Keys.DEVICE)))
        .forEach(intent -> node.send(Keys.PROVIDER.address(), intent));
    send("join", Keys.PROVIDER, market.join(ID));
    send(
        "nameCoordinator",
        Keys.DEVICE,
        market.clearing().nameCoordinator(ID, Keys.DEVICE.address(), Keys.RELAYER.address()));
  }

  /** The life of sessions: a first window, a further one, and a last one after they are settled. */
  private void trade(int count) {
    List<InferenceSession> sessions = Stream.generate(this::open).limit(count).toList();
    pay(commit("commit_first", sessions));
    pay(commit("commit", sessions));
    for (InferenceSession session : sessions) {
      var total = new SessionFinal(session.digest(domain), PRICE.multiply(BigInteger.valueOf(3)));
      send(
          "settle",
          Keys.RELAYER,
          market
              .clearing()
              .settle(
                  ID,
                  session,
                  closing(session),
                  new SignedMessage<>(total, total.sign(domain, Keys.DEVICE))));
    }
    pay(commit("commit_last", sessions));
    send("payOracles", Keys.RELAYER, market.clearing().payOracles(ID, committee.epoch()));
  }

  /** The transactions that an honest day does not need. */
  private void dispute() {
    InferenceSession session = open();
    Window window = commit("commit_one_session", Collections.nCopies(1_024, session));
    InferenceResponse response = window.responses().getFirst();
    var failure = new AuditFailure(window.id(), response.request(), AuditFailure.SAMPLED, 1);
    send("demand", Keys.RELAYER, market.demand(ID, window.id(), window.seedHashes(), seed(0)));
    send(
        "fail",
        Keys.RELAYER,
        market.fail(
            ID,
            window.terms(),
            response,
            0,
            Windows.tree(window.responses()).path(0),
            failure,
            quorum(failure)));
    send("end", Keys.RELAYER, market.end(ID, session, closing(session)));
    send("fundReserve", Keys.PROVIDER, market.fundReserve(ID, params.bond()));
    InferenceResponse other = response(response.request(), session, BigInteger.ONE);
    send(
        "contradict",
        Keys.RELAYER,
        market.contradict(
            ID,
            new SignedMessage<>(response, response.sign(domain, Keys.DEVICE)),
            new SignedMessage<>(other, other.sign(domain, Keys.DEVICE))));
    node.pass(MarketParams.testnet().overlapS() + 1);
    send("close", Keys.RELAYER, market.close(ID, response.session()));
    gas.put(
        "resolve",
        node.send(contracts.governance().manager(), market.resolve(ID, window.id(), true)));
    send("exit", Keys.PROVIDER, market.leave(ID));
  }

  private InferenceSession open() {
    Address consumer = Keys.CONSUMER.address();
    long expiry = node.now() + params.sessionMaxS();
    var session =
        new InferenceSession(
            consumer,
            Keys.CHALLENGER.address(),
            Keys.DEVICE.address(),
            ANY,
            100_000,
            400_000,
            BigInteger.valueOf(2_000_000),
            PaymentMethods.EIP3009,
            expiry,
            ++counter);
    var payment =
        new PaymentAuthorization(
            consumer,
            contracts.deployment().vault(),
            session.budget(),
            BigInteger.ZERO,
            BigInteger.valueOf(expiry),
            session.digest(domain));
    send(
        "open",
        Keys.RELAYER,
        market.open(
            ID,
            session,
            new MarketCalls.Payment(
                0, expiry, payment.sign(contracts.deployment().tokenDomain(), Keys.CONSUMER))));
    return session;
  }

  private Signature closing(InferenceSession session) {
    return new SessionClose(session.digest(domain)).sign(domain, Keys.CHALLENGER);
  }

  /** One response for each entry. The gas depends only on the number of different sessions. */
  private Window commit(String name, List<InferenceSession> sessions) {
    List<InferenceResponse> responses =
        sessions.stream()
            .map(session -> response(Keccak.hashUtf8("request " + ++counter), session, PRICE))
            .toList();
    InferenceWindow terms =
        Windows.of(Keys.DEVICE.address(), ANY, committee.epoch(), Bytes32.ZERO, responses);
    SortedMap<Address, SignedMessage<WindowAck>> certificate = new TreeMap<>();
    for (int i = 0; i < committee.quorum(); i++) {
      var ack = new WindowAck(terms.digest(domain), AuditSampling.seedHash(seed(i)));
      certificate.put(
          Keys.oracle(i).address(), new SignedMessage<>(ack, ack.sign(domain, Keys.oracle(i))));
    }
    send(name, Keys.DEVICE, market.commit(ID, terms, Windows.charges(responses), certificate));
    return new Window(
        terms,
        terms.digest(domain),
        responses,
        certificate.values().stream().map(ack -> ack.message().seedHash()).toList());
  }

  private InferenceResponse response(Bytes32 request, InferenceSession session, BigInteger amount) {
    return new InferenceResponse(
        request, session.digest(domain), ANY, ANY, 1_000, 1_000, amount, BigInteger.ZERO);
  }

  private void pay(Window window) {
    var cleared = new Cleared(List.of(new WindowUsage(window.id(), 1_200_000, 1_200_000, 3_600)));
    send("clear", Keys.RELAYER, market.clearing().clear(ID, cleared, quorum(cleared)));
    node.pass(params.holdS() + 1);
    send("release", Keys.DEVICE, market.release(ID, window.id()));
  }

  private QuorumSignatures quorum(TypedStruct message) {
    return Keys.quorum(committee, message.digest(domain), 0, committee.quorum());
  }

  private static Bytes32 seed(int oracle) {
    return Keccak.hashUtf8("seed " + oracle);
  }

  private void send(String name, PrivateKey from, TxIntent intent) {
    gas.put(name, node.send(from.address(), intent));
  }
}
