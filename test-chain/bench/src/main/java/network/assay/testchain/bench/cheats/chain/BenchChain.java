package network.assay.testchain.bench.cheats.chain;

import java.math.BigInteger;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.CourtParams;
import network.assay.contracts.client.assay.DeploymentPlan;
import network.assay.contracts.client.assay.DisputeCalls;
import network.assay.contracts.client.assay.FundParams;
import network.assay.contracts.client.assay.Governors;
import network.assay.contracts.client.assay.MarketParams;
import network.assay.contracts.client.assay.MoneyCalls;
import network.assay.contracts.client.assay.OracleParams;
import network.assay.contracts.client.assay.PanelCalls;
import network.assay.contracts.client.assay.RateParams;
import network.assay.contracts.client.rpc.RpcConfig;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.send.TxIntent;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.DeviceRegistration;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.JobCard;
import network.assay.contracts.protocol.Offer;
import network.assay.contracts.protocol.Order;
import network.assay.contracts.protocol.PanelVote;
import network.assay.contracts.protocol.Secp256k1.PrivateKey;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.VerdictCode;
import network.assay.contracts.protocol.consensus.Outcome;
import network.assay.testchain.bench.gas.GasChain;
import network.assay.testchain.devnet.DevnetException;
import network.assay.testchain.devnet.TestChain;
import network.assay.testchain.devnet.Wealth;
import tools.jackson.databind.JsonNode;

/**
 * The real contracts on Anvil, with the test network's market parameters. Time moves only when a
 * play moves it, and each play is rolled back afterwards.
 */
public final class BenchChain implements AutoCloseable {
  static final String ID = "cheats";
  static final List<PrivateKey> PANEL =
      IntStream.range(0, 3).mapToObj(i -> Keys.of("panel member " + i)).toList();
  static final long UNBONDING_S = 21 * 86_400;

  private static final BigInteger FUNDS = BigInteger.valueOf(5_000_000_000L);

  /** Later than any real start of the chain, so that every run has the same timestamps. */
  private static final long START_S = 2_000_000_000L;

  private final TestChain anvil;
  private final RpcEndpoints rpc;
  private final HttpClient http = HttpClient.newHttpClient();
  private final GasChain node;
  private final AssayContracts contracts;
  private long nowS;
  private int plays;

  /** Starts Anvil, deploys the contracts, and gives every party credit. */
  public BenchChain(Path folder) {
    anvil = TestChain.startUnsaved(folder, Keys.RELAYER.address());
    rpc = RpcEndpoints.open(RpcConfig.of(List.of(anvil.rpc()), TestChain.CHAIN_ID));
    node = new GasChain(anvil.rpc(), http);
    try {
      contracts = GasChain.deploy(rpc, Keys.RELAYER, folder, plan(Keys.committee(1, 4)));
      passTo(START_S);
      node.ask("anvil_setBlockTimestampInterval", 0);
      prepareParties();
    } catch (RuntimeException e) {
      close();
      throw e;
    }
  }

  public static DeploymentPlan plan(Committee first) {
    MarketParams market = MarketParams.testnet();

    return new DeploymentPlan(
        Optional.empty(),
        Address.ZERO,
        Governors.development(Keys.RELAYER.address()),
        Address.ZERO,
        Keys.of("treasury").address(),
        first.keys(),
        first.pins(),
        PANEL.stream().map(PrivateKey::address).toList(),
        UNBONDING_S,
        market,
        RateParams.development(),
        CourtParams.development(),
        OracleParams.development(market.overlapS()),
        FundParams.standard(),
        "");
  }

  private void prepareParties() {
    MoneyCalls money = contracts.money();
    List<PrivateKey> parties = new ArrayList<>(PANEL);
    parties.addAll(List.of(Keys.PROVIDER, Keys.CONSUMER, Keys.CHALLENGER, Keys.oracle(0)));
    for (PrivateKey party : parties) {
      node.send(party.address(), money.faucet(ID, party.address(), FUNDS));
      send(party, money.approve(ID, contracts.deployment().vault(), FUNDS));
      send(party, money.deposit(ID, FUNDS));
    }
    PANEL.forEach(member -> send(member, contracts.seats().takeSeat(ID, FUNDS)));
    DeviceRegistration device =
        new DeviceRegistration(
            Keys.PROVIDER.address(),
            Keys.DEVICE.address(),
            Terms.DEVICE_CLASS,
            Terms.DEVICE_CLASS,
            nowS + 600);
    Signature signature = device.sign(contracts.deployment().devicesDomain(), Keys.DEVICE);
    send(Keys.PROVIDER, contracts.devices().register(ID, device, signature));
  }

  /** Rotates to a committee of this size. */
  public Committee seat(int oracles) {
    Committee next = Keys.committee(contracts.committee().currentEpoch() + 1, oracles);
    node.send(
        contracts.governance().manager(),
        contracts.committee().rotate(ID, next.keys(), next.pins()));
    return next;
  }

  /** The number of call sequences played so far. */
  public int plays() {
    return plays;
  }

  public String version() {
    return anvil.version();
  }

  AssayContracts contracts() {
    return contracts;
  }

  /** Runs a play and restores the chain. */
  <T> T rolledBack(Supplier<T> play) {
    long beforeS = nowS;
    String snapshot = node.ask("evm_snapshot").asString();
    T result = play.get();
    node.ask("evm_revert", snapshot);
    nowS = beforeS;
    plays++;
    return result;
  }

  /** Sends a transaction that must succeed. */
  void send(PrivateKey from, TxIntent intent) {
    if (!attempt(from, intent)) {
      throw new DevnetException(
          "A call that the benchmark relies on reverted: "
              + node.ask("eth_call", transaction(from, intent), "latest"));
    }
  }

  /** Sends a transaction, and tells whether the contract accepted it. */
  boolean attempt(PrivateKey from, TxIntent intent) {
    JsonNode receipt = node.ask("eth_sendTransactionSync", transaction(from, intent));
    return receipt.get("status").asString().equals("0x1");
  }

  private static Map<String, String> transaction(PrivateKey from, TxIntent intent) {
    return Map.of(
        "from", from.address().hex(),
        "to", intent.to().orElseThrow().hex(),
        "data", intent.data(),
        "gas", "0xf00000");
  }

  /** The record that the market expects with each call about this order's job. */
  JobCard card(Order order, Offer offer, Eip712Domain domain) {
    return new JobCard(
        JobCard.termsOf(order.digest(domain), offer.digest(domain)),
        order.consumer(),
        Keys.PROVIDER.address(),
        contracts.devices().device(offer.device()).index(),
        offer.price());
  }

  /** Settles one job, signed as {@link Keys#quorum} describes. */
  TxIntent settle(Outcome outcome, JobCard card, Committee committee, int first, int genuine) {
    Bytes32 digest = outcome.report().digest(contracts.deployment().settlementDomain());
    return contracts
        .settlement()
        .settle(
            ID,
            outcome.report(),
            outcome.packedVerdicts(),
            List.of(card),
            Keys.quorum(committee, digest, first, genuine));
  }

  /** Every panel member votes, if a case is open. A paying ruling keeps the verdict's amount. */
  void rule(long jobId, Function<DisputeCalls.Shown, VerdictCode> ruling) {
    PanelCalls panel = contracts.panel();
    PanelCalls.Case open = panel.caseOf(jobId);
    if (!open.isOpen()) {
      return;
    }
    DisputeCalls.Shown shown = contracts.reported(jobId).orElseThrow();
    VerdictCode code = ruling.apply(shown);
    BigInteger paid = code == VerdictCode.OK ? shown.outcome().paid() : BigInteger.ZERO;
    PanelVote vote = new PanelVote(jobId, open.number(), code.code(), paid, ChainPlay.ANY_HASH);
    List<Address> members = panel.members(jobId, open);
    for (PrivateKey member : PANEL) {
      int seat = members.indexOf(member.address());
      attempt(member, panel.vote(ID, shown, vote, seat, vote.sign(panel.domain(), member)));
    }
  }

  long nowS() {
    return nowS;
  }

  /** Moves chain time forwards, unless it is that late already. */
  void passTo(long timeS) {
    if (timeS > nowS) {
      node.ask("evm_setNextBlockTimestamp", timeS);
      node.ask("evm_mine");
      nowS = timeS;
    }
  }

  /** All that an account owns: wallet, credit, stake and held pay. */
  BigInteger wealth(PrivateKey party) {
    return Wealth.of(contracts, party.address());
  }

  @Override
  public void close() {
    http.close();
    rpc.close();
    anvil.close();
  }
}
