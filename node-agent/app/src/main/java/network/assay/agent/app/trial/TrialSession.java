package network.assay.agent.app.trial;

import com.google.protobuf.ByteString;
import java.math.BigInteger;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import network.assay.agent.app.chain.ChainTransactions;
import network.assay.agent.execute.PortException;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.AssayErrors;
import network.assay.contracts.client.assay.InferenceParams;
import network.assay.contracts.client.assay.MarketCalls;
import network.assay.contracts.client.governance.Units;
import network.assay.contracts.client.rpc.CallRequest;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.rpc.RpcException;
import network.assay.contracts.client.send.Fees;
import network.assay.contracts.client.send.SenderConfig;
import network.assay.contracts.client.send.Tips;
import network.assay.contracts.client.send.TransactionSender;
import network.assay.contracts.client.send.TxIntent;
import network.assay.contracts.client.sign.KeySigner;
import network.assay.contracts.client.store.SqliteStore;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.TypedStruct;
import network.assay.contracts.protocol.inference.InferenceRequest;
import network.assay.contracts.protocol.inference.InferenceResponse;
import network.assay.contracts.protocol.inference.InferenceRules;
import network.assay.contracts.protocol.inference.InferenceSession;
import network.assay.contracts.protocol.inference.Payload;
import network.assay.contracts.protocol.inference.SessionClose;
import network.assay.contracts.protocol.inference.SessionFinal;
import network.assay.contracts.protocol.inference.SignedMessage;
import network.assay.contracts.protocol.inference.Surcharge;
import network.assay.contracts.protocol.inference.TokenPrices;
import network.assay.contracts.protocol.payment.PaymentAuthorization;
import network.assay.contracts.protocol.payment.PaymentMethods;
import network.assay.contracts.service.KeyFiles;
import network.assay.contracts.wire.ResponseOpening;
import network.assay.contracts.wire.SignedStruct;
import network.assay.contracts.wire.WindowEntry;
import network.assay.oracle.inference.catalog.ListedModel;
import network.assay.oracle.inference.conversation.internal.SignedAnswer;
import network.assay.oracle.inference.intake.ResponseIntake;
import network.assay.oracle.inference.manifest.ModelException;
import network.assay.oracle.inference.workload.Answer;
import network.assay.oracle.inference.workload.Call;
import network.assay.oracle.inference.workload.Engine;
import network.assay.oracle.inference.workload.RequestCodec;
import network.assay.oracle.inference.workload.Usage;

/**
 * A session of the provider with its own device. The market applies a failure only to a response in
 * a committed window, and these responses never reach the agent's journal. Each request has a new
 * salt and one signed response, so none can contradict another.
 */
public final class TrialSession {
  /** Each response then has a price of one base unit. */
  private static final TokenPrices PRICES = new TokenPrices(1, 1);

  private static final Duration TRANSACTION_TIMEOUT = Duration.ofMinutes(2);

  private final SecureRandom random = new SecureRandom();

  /** Exists only in this process, so nobody else can make requests in the session. */
  private final Secp256k1.PrivateKey signer = KeyFiles.random();

  private final AssayContracts contracts;
  private final Secp256k1.PrivateKey device;
  private final Secp256k1.PrivateKey payer;
  private final Eip712Domain domain;
  private final InferenceParams params;
  private final Surcharge surcharge;
  private final InferenceSession terms;
  private final Bytes32 id;

  /** An answer that the device has not signed. */
  record Draft(InferenceRequest request, Payload payload, Answer answer) {
    Draft altered() {
      return new Draft(request, payload, Canary.alter(answer));
    }
  }

  /**
   * Sends nothing.
   *
   * @throws PortException if the payer lacks the deposit
   */
  public TrialSession(
      AssayContracts contracts,
      Secp256k1.PrivateKey device,
      Secp256k1.PrivateKey payer,
      ListedModel model)
      throws PortException {
    this.contracts = contracts;
    this.device = device;
    this.payer = payer;
    this.domain = contracts.inference().domain();
    this.params = contracts.inference().params();
    this.surcharge = model.manifest().surcharge();
    BigInteger budget =
        BigInteger.ONE
            .add(params.auditFee(BigInteger.ONE))
            .add(surcharge.on(BigInteger.ONE))
            .multiply(BigInteger.valueOf(TrialPrompt.values().length));
    this.terms =
        new InferenceSession(
            payer.address(),
            signer.address(),
            device.address(),
            model.id(),
            PRICES.input(),
            PRICES.output(),
            budget,
            paymentMethod(budget),
            contracts.rpc().heads().poll().timestampS() + params.sessionMaxS() / 2,
            random.nextLong(Long.MAX_VALUE));
    this.id = terms.digest(domain);
  }

  private int paymentMethod(BigInteger budget) throws PortException {
    if (contracts.money().tokenBalance(payer.address()).compareTo(budget) >= 0) {
      return PaymentMethods.EIP3009;
    }
    if (contracts.money().credit(payer.address()).compareTo(budget) >= 0) {
      return PaymentMethods.PRIOR_BALANCE;
    }
    throw new PortException(
        "%s lacks the trial's deposit of %s, which stake cannot pay. Send it %s of tokens."
            .formatted(
                payer.address(), Units.dollars(budget), Units.dollars(TrialCost.ADVISED_BALANCE)));
  }

  Bytes32 id() {
    return id;
  }

  Draft draft(Engine engine, byte[] body, InferenceRules rules, int contextTokens) {
    byte[] salt = new byte[Bytes32.SIZE];
    random.nextBytes(salt);
    var payload = new Payload(Bytes32.of(salt), body);
    var request =
        new InferenceRequest(
            id,
            payload.hash(),
            terms.budget(),
            InferenceRequest.AUDIT | rules.flags(),
            Instant.now().getEpochSecond());
    var call = new Call(body, request.digest(domain), rules, new Call.Serving(id, contextTokens));
    return new Draft(request, payload, engine.answer(call, _ -> {}, () -> false));
  }

  /** Signs an answer, unless the oracles would refuse it before they re-run it. */
  TrialAnswer sign(TrialPrompt prompt, Draft draft, RequestCodec codec, int contextTokens) {
    InferenceResponse response = response(draft);
    Answer answer = draft.answer();
    var unsigned =
        new SignedAnswer(
            terms,
            draft.request(),
            response,
            draft.payload(),
            answer.output(),
            answer.transcript());
    ResponseIntake.check(unsigned, params, surcharge, contextTokens, codec)
        .ifPresent(fault -> {
          throw new ModelException(
              "The engine's answer was not sent, because it " + fault.problem() + ".");
        });
    WindowEntry entry =
        WindowEntry.newBuilder()
            .setSession(ByteString.copyFrom(terms.words()))
            .setRequest(signed(draft.request(), signer))
            .setResponse(signed(response, device))
            .build();
    return new TrialAnswer(
        prompt.label,
        draft.request().rules(),
        response,
        ResponseOpening.newBuilder()
            .setEntry(entry)
            .setPayload(ByteString.copyFrom(draft.payload().toBytes()))
            .setOutput(ByteString.copyFrom(answer.output()))
            .setTranscript(ByteString.copyFrom(answer.transcript()))
            .build());
  }

  private InferenceResponse response(Draft draft) {
    Usage usage = draft.answer().usage();
    BigInteger amount = PRICES.amount(usage.inputTokens(), usage.outputTokens());
    return new InferenceResponse(
        draft.request().digest(domain),
        id,
        draft.payload().commit(draft.answer().output()),
        draft.payload().commit(draft.answer().transcript()),
        usage.inputTokens(),
        usage.outputTokens(),
        amount,
        draft.request().auditFee(params.auditFactor(), surcharge, amount, amount));
  }

  private SignedStruct signed(TypedStruct message, Secp256k1.PrivateKey key) {
    return SignedStruct.newBuilder()
        .setWords(ByteString.copyFrom(message.words()))
        .setSignature(ByteString.copyFrom(message.sign(domain, key).toArray()))
        .build();
  }

  /**
   * The cost at the chain's current fees. Settling takes less gas than opening.
   *
   * @throws PortException if the market would not open the session, or the payer lacks the gas
   */
  public TrialCost quote() throws PortException {
    RpcEndpoints rpc = contracts.rpc();
    Fees fees =
        Fees.first(
            rpc.heads().poll().baseFeePerGas(),
            Tips.of(rpc),
            SenderConfig.standard().maxFeePerGasCap());
    var cost = new TrialCost(payer.address(), terms.budget(), openingGas() * 3 / 2, fees.max());
    if (rpc.compareBalance(payer.address().hex()).compareTo(cost.gasMaxWei()) < 0) {
      throw new PortException(
          "%s needs %s for the trial's gas. Send it some ETH."
              .formatted(payer.address(), Units.eth(cost.gasMaxWei())));
    }
    return cost;
  }

  private long openingGas() throws PortException {
    var call =
        new CallRequest(
            payer.address().hex(),
            domain.verifyingContract().hex(),
            opening("estimate").data(),
            BigInteger.ZERO,
            0);
    try {
      return contracts.rpc().read("the gas of a session", node -> node.estimateGas(call));
    } catch (RpcException.ErrorAnswer e) {
      throw new PortException(
          "The market would not open the trial's session: " + AssayErrors.reasons().decode(e), e);
    }
  }

  private TxIntent opening(String intent) {
    return contracts.inference().open(intent, terms, payment());
  }

  private MarketCalls.Payment payment() {
    if (terms.lane() == PaymentMethods.PRIOR_BALANCE) {
      return new MarketCalls.Payment(0, 0, terms.sign(domain, payer));
    }
    var transfer =
        new PaymentAuthorization(
            payer.address(),
            contracts.deployment().vault(),
            terms.budget(),
            BigInteger.ZERO,
            BigInteger.valueOf(terms.expiry()),
            id);
    return new MarketCalls.Payment(
        0, terms.expiry(), payer.sign(transfer.digest(contracts.deployment().tokenDomain())));
  }

  /** The payer's sender. The caller starts and closes it. */
  TransactionSender sender(SqliteStore journal, TrialCost cost) {
    return new TransactionSender(
        contracts.rpc(), KeySigner.of(payer), journal, cost.senderConfig(), AssayErrors.reasons());
  }

  void open(TransactionSender sender, TrialCost cost) throws PortException, InterruptedException {
    new ChainTransactions(sender, TRANSACTION_TIMEOUT)
        .send("trial/open/" + id, intent -> opening(intent).withGas(cost.gasLimit()));
  }

  /** Returns the whole deposit. No window can charge the session afterwards. */
  void settle(TransactionSender sender, TrialCost cost) throws PortException, InterruptedException {
    var nothing = new SessionFinal(id, BigInteger.ZERO);
    var total = new SignedMessage<>(nothing, nothing.sign(domain, device));
    Signature close = new SessionClose(id).sign(domain, signer);
    new ChainTransactions(sender, TRANSACTION_TIMEOUT)
        .send(
            "trial/settle/" + id,
            intent ->
                contracts
                    .inference()
                    .clearing()
                    .settle(intent, terms, close, total)
                    .withGas(cost.gasLimit()));
  }
}
