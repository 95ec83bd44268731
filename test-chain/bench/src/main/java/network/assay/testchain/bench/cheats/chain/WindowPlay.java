package network.assay.testchain.bench.cheats.chain;

import static network.assay.testchain.bench.cheats.chain.BenchChain.ID;
import static network.assay.testchain.bench.cheats.chain.ChainPlay.ANY_HASH;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import network.assay.contracts.bindings.abi.Call;
import network.assay.contracts.bindings.abi.StakeManagerAbi;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.ContractReader;
import network.assay.contracts.client.assay.InferenceCalls;
import network.assay.contracts.client.assay.InferenceParams;
import network.assay.contracts.client.assay.MarketCalls;
import network.assay.contracts.client.send.TxIntent;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Merkle;
import network.assay.contracts.protocol.QuorumSignatures;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.inference.AuditFailure;
import network.assay.contracts.protocol.inference.AuditReport;
import network.assay.contracts.protocol.inference.AuditSampling;
import network.assay.contracts.protocol.inference.ClearanceRule;
import network.assay.contracts.protocol.inference.Cleared;
import network.assay.contracts.protocol.inference.InferenceResponse;
import network.assay.contracts.protocol.inference.InferenceSession;
import network.assay.contracts.protocol.inference.InferenceWindow;
import network.assay.contracts.protocol.inference.SessionFinal;
import network.assay.contracts.protocol.inference.SignedMessage;
import network.assay.contracts.protocol.inference.WindowAck;
import network.assay.contracts.protocol.inference.WindowUsage;
import network.assay.contracts.protocol.inference.Windows;
import network.assay.contracts.protocol.payment.PaymentMethods;

/** One window of the inference market on chain, committed and with its openings demanded. */
final class WindowPlay {
  /** Also belongs to the provider. */
  static final Secp256k1.PrivateKey SECOND_WALLET = Keys.CHALLENGER;

  private final BenchChain chain;
  private final Committee committee;
  private final InferenceCalls market;
  private final InferenceParams params;
  private final InferenceSession session;
  private final List<InferenceResponse> responses = new ArrayList<>();
  private final Merkle.Tree tree;
  private final InferenceWindow window;
  private final Bytes32 id;
  private final long committedS;
  private boolean delegated;

  WindowPlay(BenchChain chain, Committee committee, InferenceLedger.Play play, BigInteger amount) {
    this.chain = chain;
    this.committee = committee;
    market = chain.contracts().inference();
    params = market.params();
    committedS = chain.nowS();
    BigInteger pay = amount.multiply(BigInteger.valueOf(play.responses()));
    session = open(Keys.CONSUMER, pay);
    for (int i = 0; i < play.responses(); i++) {
      responses.add(response(session, amount));
    }
    if (play.calls().contains(InferenceLedger.Call.REFUND_ITSELF)) {
      responses.add(response(emptied(open(Keys.PROVIDER, pay)), pay));
    }
    tree = Windows.tree(responses);
    window =
        Windows.of(
            session.device(),
            session.model(),
            committee.epoch(),
            play.attested() ? ANY_HASH : Bytes32.ZERO,
            responses);
    id = window.digest(market.domain());

    commit();
  }

  private InferenceSession open(Secp256k1.PrivateKey buyer, BigInteger budget) {
    var terms =
        new InferenceSession(
            buyer.address(),
            buyer.address(),
            Keys.DEVICE.address(),
            ANY_HASH,
            1,
            1,
            budget,
            PaymentMethods.PRIOR_BALANCE,
            committedS + 600,
            0);
    chain.send(buyer, market.open(ID, terms, new MarketCalls.Payment(0, 0, Signature.NONE)));
    return terms;
  }

  /** Gives the provider all but one base unit of its own session back, at no cost. */
  private InferenceSession emptied(InferenceSession own) {
    var total = new SessionFinal(own.digest(market.domain()), BigInteger.ONE);
    chain.send(
        Keys.PROVIDER,
        market
            .clearing()
            .settle(
                ID,
                own,
                Signature.NONE,
                new SignedMessage<>(total, total.sign(market.domain(), Keys.DEVICE))));
    return own;
  }

  private InferenceResponse response(InferenceSession payer, BigInteger amount) {
    return new InferenceResponse(
        Keccak.hashUtf8("request " + responses.size()),
        payer.digest(market.domain()),
        ANY_HASH,
        ANY_HASH,
        1,
        1,
        amount,
        BigInteger.ZERO);
  }

  private void commit() {
    WindowAck ack = new WindowAck(id, AuditSampling.seedHash(ANY_HASH));
    SortedMap<Address, SignedMessage<WindowAck>> certificate = new TreeMap<>();
    for (int i = 0; i < committee.quorum(); i++) {
      certificate.put(
          Keys.oracle(i).address(),
          new SignedMessage<>(ack, ack.sign(market.domain(), Keys.oracle(i))));
    }
    chain.send(Keys.PROVIDER, market.commit(ID, window, Windows.charges(responses), certificate));
    List<Bytes32> seedHashes = Collections.nCopies(committee.quorum(), ack.seedHash());
    chain.send(Keys.RELAYER, market.demand(ID, id, seedHashes, ANY_HASH));
  }

  void make(InferenceLedger.Call call) {
    AssayContracts contracts = chain.contracts();
    switch (call) {
      case EXIT -> chain.attempt(Keys.PROVIDER, market.leave(ID));
      case RELEASE -> chain.attempt(Keys.PROVIDER, market.release(ID, id));
      case UNBOND ->
          chain.attempt(Keys.PROVIDER, contracts.money().requestUnbonding(ID, params.bond()));
      case DEACTIVATE_DEVICE ->
          chain.attempt(Keys.PROVIDER, contracts.devices().deactivate(ID, session.device()));
      case END_SESSION -> chain.attempt(Keys.CONSUMER, market.end(ID, session, Signature.NONE));
      case CLOSE_SESSION ->
          chain.attempt(Keys.CONSUMER, market.close(ID, session.digest(market.domain())));
      case WAIT_FOR_THE_HOLD -> chain.passTo(committedS + params.holdS() + 1);
      case WAIT_FOR_TEN_DAYS -> chain.passTo(committedS + 10 * 86_400);
      case CLEAR -> clear(clearsEarly() ? committee.quorum() : committee.f());
      case SWAP_STAKE_FOR_DELEGATION -> swapStake();
      case REFUND_ITSELF -> fail(responses.size() - 1, committee.quorum());
    }
  }

  private void swapStake() {
    BigInteger most = params.bond().multiply(BigInteger.valueOf(4)).divide(BigInteger.valueOf(5));
    if (callStake(StakeManagerAbi.delegate(Keys.PROVIDER.address(), most))) {
      delegated = true;
      chain.attempt(Keys.PROVIDER, chain.contracts().money().requestUnbonding(ID, most));
      callStake(StakeManagerAbi.undelegate(Keys.PROVIDER.address(), delegatedShares()));
    }
  }

  private BigInteger delegatedShares() {
    return new ContractReader(chain.contracts().rpc())
        .read(
            chain.contracts().deployment().stake(),
            StakeManagerAbi.delegationOf(Keys.PROVIDER.address(), SECOND_WALLET.address()))
        .shares();
  }

  private boolean callStake(Call<?> call) {
    return chain.attempt(
        SECOND_WALLET, TxIntent.call(ID, chain.contracts().deployment().stake(), call.data()));
  }

  /** An oracle collects the debt, and both wallets withdraw what remains. */
  private void withdrawSwappedStake() {
    chain.attempt(Keys.RELAYER, market.clearing().collectDebt(ID, Keys.PROVIDER.address()));
    chain.passTo(chain.nowS() + 2 * BenchChain.UNBONDING_S);
    chain.attempt(Keys.PROVIDER, chain.contracts().money().withdrawUnbonded(ID));
    callStake(StakeManagerAbi.withdrawUndelegated(Keys.PROVIDER.address()));
  }

  /** The nodes' rule, if f certifiers report every sample and only one honest one is unfinished. */
  private boolean clearsEarly() {
    Map<Integer, AuditReport> reports = new HashMap<>();
    for (int i = 0; i < 2 * committee.f(); i++) {
      reports.put(
          i, new AuditReport(usage(), i < committee.f() ? 0xffffffffL : 1L << i, committedS));
    }
    return new ClearanceRule(committee.f(), reports)
        .decide(
            committedS + params.holdS(),
            params.voteS(),
            chain.nowS(),
            _ -> market.demands(id).isEmpty())
        .isPresent();
  }

  private void clear(int voters) {
    var cleared = new Cleared(List.of(usage()));
    chain.attempt(
        Keys.RELAYER,
        market
            .clearing()
            .clear(
                ID, cleared, Keys.quorum(committee, cleared.digest(market.domain()), 0, voters)));
  }

  private WindowUsage usage() {
    return new WindowUsage(id, responses.size(), responses.size(), 1);
  }

  /** Fails a response as withheld, at the earliest time that allows. */
  void fail(int index, int voters) {
    chain.passTo(committedS + params.answerS() + 1);
    InferenceResponse response = responses.get(index);
    AuditFailure failure = new AuditFailure(id, response.request(), AuditFailure.SAMPLED, 0);
    QuorumSignatures votes = Keys.quorum(committee, failure.digest(market.domain()), 0, voters);
    chain.attempt(
        Keys.RELAYER, market.fail(ID, window, response, index, tree.path(index), failure, votes));
  }

  void finish() {
    chain.passTo(committedS + params.lifeS());
    clear(committee.quorum());
    make(InferenceLedger.Call.RELEASE);
    make(InferenceLedger.Call.CLOSE_SESSION);
    if (delegated) {
      withdrawSwappedStake();
    }
    chain.passTo(chain.nowS() + params.suspensionS() + 1);
    make(InferenceLedger.Call.EXIT);
  }
}
