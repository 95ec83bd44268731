package network.assay.coordinator.app.chain;

import java.lang.reflect.RecordComponent;
import java.math.BigInteger;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Stream;
import network.assay.contracts.bindings.abi.Bounds;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.AssayEvent;
import network.assay.contracts.client.assay.CallbackCalls;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.assay.DeviceCalls;
import network.assay.contracts.client.assay.MarketCalls.Payment;
import network.assay.contracts.client.assay.MarketParams;
import network.assay.contracts.client.assay.RateCalls;
import network.assay.contracts.client.assay.SettlementCalls;
import network.assay.contracts.client.assay.SettlementCalls.Settled;
import network.assay.contracts.client.governance.internal.Pauses;
import network.assay.contracts.client.rpc.BlockHeader;
import network.assay.contracts.client.rpc.BlockSearch;
import network.assay.contracts.client.rpc.CallRequest;
import network.assay.contracts.client.rpc.ChainLog;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.rpc.RpcException;
import network.assay.contracts.client.rpc.RpcNode;
import network.assay.contracts.client.send.GasOutlook;
import network.assay.contracts.client.send.GasReserve;
import network.assay.contracts.client.send.RevertReasons;
import network.assay.contracts.client.send.TxIntent;
import network.assay.contracts.client.wallet.WalletCalls;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.BlockPace;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.Hex;
import network.assay.contracts.protocol.JobCard;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.JobOutcome;
import network.assay.contracts.protocol.JobState;
import network.assay.contracts.protocol.Offer;
import network.assay.contracts.protocol.Order;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.payment.AccountSignature;
import network.assay.contracts.protocol.telemetry.score.Device;
import network.assay.coordinator.app.problem.RefusedException;
import network.assay.coordinator.app.store.Call;
import network.assay.coordinator.app.store.JobEvent;
import network.assay.coordinator.app.store.StateCodes;
import network.assay.coordinator.pay.TransferAuthorization;

/** Implements {@link Chain} with the typed contract bindings. */
public final class ContractsChain implements Chain, PaymentCalls {
  private static final int TX_INPUT_BYTES_MAX = 1 << 20;

  /**
   * The share of jobs assumed to be audited: 100 %. If audits detect half of all fraud
   * (DETECTION_BPS), a provider's stake must be three times a job's price (BOND_BPS).
   */
  private static final int AUDIT_BPS = 10_000;

  private static final int DETECTION_BPS = 5_000;
  private static final int BOND_BPS = 30_000;

  private final RpcEndpoints rpc;
  private final AssayContracts contracts;
  private final RevertReasons reasons;
  private final Address self;
  private final PayerSignatures signatures;
  private final GasAllowance allowance;
  private final WalletCalls wallets;
  private final Bounds bounds;
  private final long slashBps;
  private final GasReserve gas;
  private final Supplier<Optional<GasOutlook>> outlook;
  private final Supplier<Pauses> pauses;
  private final AtomicReference<BlockPace> pace;
  private final Set<Address> contractsSeen = ConcurrentHashMap.newKeySet();

  public ContractsChain(
      RpcEndpoints rpc, AssayContracts contracts, RevertReasons reasons, Address self) {
    this(
        rpc,
        contracts,
        reasons,
        self,
        PayerSignatures.KEYS_ONLY,
        GasAllowance.UNLIMITED,
        Optional::empty);
  }

  public ContractsChain(
      RpcEndpoints rpc,
      AssayContracts contracts,
      RevertReasons reasons,
      Address self,
      PayerSignatures signatures,
      GasAllowance allowance,
      Supplier<Optional<GasOutlook>> outlook) {
    List<Address> markets =
        Stream.of(Pauses.Market.values())
            .flatMap(each -> each.address(contracts).stream())
            .toList();
    this.pauses = rpc.watch(markets, () -> Pauses.read(contracts));
    this.outlook = outlook;
    this.allowance = allowance;
    this.signatures = signatures;
    this.wallets = new WalletCalls(rpc, contracts.deployment());
    this.rpc = rpc;
    this.contracts = contracts;
    this.reasons = reasons;
    this.self = self;
    this.gas = new GasReserve(rpc, self);
    this.pace = new AtomicReference<>(ask(() -> rpc.read("the block interval", RpcNode::pace)));
    MarketParams p = ask(() -> contracts.market().params());
    this.slashBps = p.slashBps();
    this.bounds =
        new Bounds(
            p.feeBps(),
            p.bucketS(),
            p.retryGraceS(),
            p.windowMinS(),
            p.windowMaxS(),
            p.orderWindowMaxS(),
            p.attemptsMaxMax());
  }

  /** Reports a failed RPC as {@link ChainUnavailable}. */
  public static <T> T ask(Supplier<T> question) {
    try {
      return question.get();
    } catch (RpcException e) {
      throw new ChainUnavailable(String.valueOf(e.getMessage()), e);
    }
  }

  @Override
  public Deployment deployment() {
    return contracts.deployment();
  }

  @Override
  public Bounds bounds() {
    return bounds;
  }

  @Override
  public Address self() {
    return self;
  }

  @Override
  public long nowS() {
    BlockHeader head = ask(() -> rpc.heads().latest());
    pace.updateAndGet(known -> known.observe(head.number(), head.timestampS()));
    return rpc.heads().isFast() ? ask(rpc.heads()::timeS) : head.timestampS();
  }

  @Override
  public void keepAwake() {
    rpc.heads().keepAwake();
  }

  @Override
  public BlockPace pace() {
    return Objects.requireNonNull(pace.get());
  }

  @Override
  public Optional<Court> court() {
    return contracts.deployment().find("DisputeCourt").map(_ -> new Court(contracts));
  }

  @Override
  public Pauses pauses() {
    return ask(pauses).at(nowS());
  }

  @Override
  public void requireGas() {
    // First check the transaction sender's gas forecast, which includes pending transactions. The
    // forecast may use an outdated balance, so then check the balance on chain.
    Optional<String> shortfall =
        outlook
            .get()
            .filter(GasOutlook::isShort)
            .map(known -> known.health().reason())
            .or(() -> ask(gas::shortfall));
    if (shortfall.isPresent()) {
      throw RefusedException.unavailable(
          "COORDINATOR_OUT_OF_GAS",
          "Nothing was paid. This coordinator takes no orders until its operator fixes "
              + shortfall.get());
    }
  }

  @Override
  public Optional<BigInteger> jobPriceMax(Address provider) {
    if (slashBps == 0) {
      return Optional.empty();
    }
    BigInteger priceMax =
        ask(() -> contracts.money().jobPriceMax(provider, AUDIT_BPS, DETECTION_BPS));
    // priceMax assumes a fraud penalty of BOND_BPS. A lower penalty allows a higher price.
    return Optional.of(
        priceMax
            .multiply(BigInteger.valueOf(BOND_BPS))
            .divide(BigInteger.valueOf(Math.min(slashBps, BOND_BPS))));
  }

  @Override
  public JobState state(long jobId) {
    if (JobIds.isMetered(jobId)) {
      return metered().orElseThrow().job(jobId).state();
    }
    return ask(() -> contracts.market().job(jobId)).state();
  }

  @Override
  public Optional<MeteredMarket> metered() {
    return contracts
        .deployment()
        .find("RateMarket")
        .map(_ -> new ContractsMeteredMarket(contracts));
  }

  @Override
  public BigInteger volumeOf(Address device) {
    return ask(() -> contracts.market().volumeOf(device));
  }

  @Override
  public int activeJobs(Address device) {
    return ask(() -> contracts.market().activeJobs(device));
  }

  @Override
  public long nonceFloor(Address device) {
    return ask(() -> contracts.market().nonceFloor(device));
  }

  @Override
  public Device device(Address device) {
    DeviceCalls.Device known = ask(() -> contracts.devices().device(device));
    return new Device(known.provider(), known.active(), known.deviceClass());
  }

  @Override
  public boolean authorizationUsed(Address payer, Bytes32 nonce) {
    return ifKnown(() -> contracts.money().authorizationUsed(payer, nonce))
        .orElseThrow(() ->
            RefusedException.malformed(
                "UNSUPPORTED_LANE",
                "This network's token does not support EIP-3009. Pay by permit or transfer, as the Buy page does."));
  }

  @Override
  public BigInteger tokenBalance(Address account) {
    return ask(() -> contracts.money().tokenBalance(account));
  }

  @Override
  public boolean transferred(Address from, Address to, BigInteger amount, long sinceS) {
    return ask(
        () -> new TransferEvents(rpc, deployment().token()).contains(from, to, amount, sinceS));
  }

  @Override
  public BigInteger credit(Address account) {
    return ask(() -> contracts.money().credit(account));
  }

  @Override
  public boolean hasCode(Address at) {
    if (!contractsSeen.contains(at) && !code(at).equals("0x")) {
      contractsSeen.add(at);
    }
    return contractsSeen.contains(at);
  }

  private String code(Address at) {
    return ask(() -> rpc.read("an account's code", node -> node.code(at.hex())));
  }

  @Override
  public PayerSignatures signatures() {
    return signatures;
  }

  @Override
  public GasAllowance allowance() {
    return allowance;
  }

  @Override
  public boolean paysBySignature(Address account) {
    return takesKeySignature(account)
        && ifKnown(() -> contracts.money().authorizationUsed(account, Bytes32.ZERO)).isPresent();
  }

  @Override
  public Optional<BigInteger> permitNonce(Address account) {
    return takesKeySignature(account)
        ? ifKnown(() -> contracts.money().permitNonce(account))
        : Optional.empty();
  }

  @Override
  public BigInteger vaultAllowance(Address account) {
    return ask(() -> contracts.money().allowance(account, deployment().vault()));
  }

  private boolean takesKeySignature(Address account) {
    return ask(() -> wallets.takesKeySignature(account));
  }

  /** Calls the token, and returns empty if it does not implement the function. */
  private static <T> Optional<T> ifKnown(Supplier<T> question) {
    return ask(() -> {
      try {
        return Optional.of(question.get());
      } catch (RpcException.ErrorAnswer answer) {
        if (answer.isRevert()) {
          return Optional.empty();
        }
        throw answer;
      } catch (ProtocolException e) {
        return Optional.empty(); // The token's fallback function ran and returned no data.
      }
    });
  }

  @Override
  public BigInteger claimable(Address account) {
    return ask(() -> contracts.settlement().claimable(account)).amount();
  }

  @Override
  public Optional<String> wouldRevert(Call call) {
    CallRequest request =
        new CallRequest(self.hex(), call.to().hex(), Hex.encode(call.data()), BigInteger.ZERO, 0);
    return ask(() ->
        rpc.read(
            "a transaction's end",
            node -> {
              try {
                node.call(request);
                return Optional.empty();
              } catch (RpcException.ErrorAnswer answer) {
                if (answer.isRevert()) {
                  return Optional.of(reasons.decode(answer).toString());
                }
                throw answer;
              }
            }));
  }

  @Override
  public Optional<Settled> settled(String txHash) {
    try {
      return inputText(txHash).map(SettlementCalls::parse);
    } catch (ProtocolException e) {
      return Optional.empty(); // The transaction is not a direct call of settle.
    }
  }

  @Override
  public Optional<byte[]> input(String txHash) {
    return inputText(txHash).map(text -> Hex.decode(text, TX_INPUT_BYTES_MAX));
  }

  private Optional<String> inputText(String txHash) {
    return transactionField(txHash, "input")
        .filter(text -> text.length() <= 2 * TX_INPUT_BYTES_MAX);
  }

  public boolean hasSent(String txHash) {
    return transactionField(txHash, "from").filter(self().hex()::equalsIgnoreCase).isPresent();
  }

  private Optional<String> transactionField(String txHash, String name) {
    return ask(() ->
        rpc.read(
            "a transaction's " + name,
            node ->
                node.callOptional(
                    "eth_getTransactionByHash",
                    List.of(txHash),
                    tx -> tx.path(name).asString(""))));
  }

  @Override
  public Committee committee(long epoch) {
    return ask(() -> contracts.committee().committee(epoch));
  }

  @Override
  public long currentEpoch() {
    return ask(() -> contracts.committee().currentEpoch());
  }

  @Override
  public boolean isRemoved(Address oracle) {
    return ask(() -> contracts.committee().isRemoved(oracle));
  }

  @Override
  public Optional<BigInteger> oracleStake(Address oracle) {
    return deployment()
        .find("OracleStake")
        .map(_ -> ask(() -> contracts.oracleStake().bond(oracle).active()));
  }

  @Override
  public Optional<Block> firstBlockFrom(long timeS) {
    return ask(() -> rpc.read("a block by its time", node -> firstBlockFrom(node, timeS)));
  }

  private static Optional<Block> firstBlockFrom(RpcNode node, long timeS) {
    BlockHeader head = node.head();
    if (head.timestampS() < timeS) {
      return Optional.empty();
    }
    BlockHeader first =
        BlockSearch.firstFrom(
            head,
            number ->
                node.header(number)
                    .orElseThrow(() ->
                        new RpcException.Unavailable(
                            node.name() + " has no block " + number + " below its head", null)),
            timeS);
    return Optional.of(new Block(Bytes32.fromHex(first.hash()), first.timestampS()));
  }

  public static Call call(TxIntent intent) {
    return new Call(intent.to().orElseThrow(), Hex.decode(intent.data(), TX_INPUT_BYTES_MAX));
  }

  @Override
  public Call open(Order order, Payment payment, Offer offer, Signature offerSignature) {
    if (offer.unit() != Offer.FIXED) {
      return openAccepted(order, payment, offer, Bytes32.ZERO, offerSignature);
    }
    return call(contracts.market().open("-", order, payment, offer, offerSignature));
  }

  @Override
  public Call openAccepted(
      Order order, Payment payment, Offer offer, Bytes32 inputRoot, Signature acceptSignature) {

    return call(
        offer.unit() == Offer.FIXED
            ? contracts
                .market()
                .openAccepted("-", order, payment, offer, inputRoot, acceptSignature)
            : contracts.metered().open("-", order, payment, offer, inputRoot, acceptSignature));
  }

  @Override
  public Call fund(Order order, Payment payment) {
    return call(contracts.market().fund("-", order, payment));
  }

  @Override
  public Optional<Bytes32> blockHash(long block) {
    return ask(() -> rpc.read("a block's hash", node -> node.header(block)))
        .map(header -> Bytes32.fromHex(header.hash()));
  }

  @Override
  public Call join(
      Order order, int attempt, BigInteger amount, Offer offer, Signature offerSignature) {
    return call(contracts.market().join("-", order, attempt, amount, offer, offerSignature));
  }

  @Override
  public Call retry(Order order, int attempt, Bytes32 offerHash, JobCard card) {
    return call(contracts.market().retry("-", order, attempt, offerHash, card));
  }

  @Override
  public Call expire(long jobId, JobCard card) {
    return call(
        JobIds.isMetered(jobId)
            ? contracts.metered().close("-", jobId, card)
            : contracts.market().expire("-", jobId, card));
  }

  @Override
  public Call slash(long jobId, JobCard card, JobOutcome outcome) {
    return call(
        JobIds.isMetered(jobId)
            ? contracts
                .disputes()
                .slashMetered("-", ask(() -> contracts.reported(jobId)).orElseThrow())
            : contracts.settlement().slash("-", jobId, card, outcome));
  }

  @Override
  public Optional<Call> releaseLock(long jobId, JobCard card) {
    boolean metered = JobIds.isMetered(jobId);
    long liableUntil =
        ask(() ->
            metered
                ? contracts.metered().liableUntil(jobId)
                : contracts.market().liableUntil(jobId));
    return liableUntil == 0
        ? Optional.empty()
        : Optional.of(
            call(
                metered
                    ? contracts.metered().releaseLock("-", jobId, card)
                    : contracts.market().releaseLock("-", jobId, card)));
  }

  @Override
  public Call claim(Address account) {
    return call(contracts.settlement().claim("-", account));
  }

  @Override
  public Call transfer(TransferAuthorization authorization, AccountSignature signature) {
    return call(contracts.money().transferWithAuthorization("-", authorization.words(), signature));
  }

  @Override
  public Call giveBack(Bytes32 orderHash, Address payer, long refundableAt) {
    return call(contracts.money().refundDeposit("-", orderHash, payer, refundableAt));
  }

  private JobCard sessionCard(long jobId) {
    return ask(() -> contracts.metered().card(jobId));
  }

  @Override
  public Call claim(List<Owed> vouchers) {
    return call(
        contracts
            .metered()
            .claimBatch(
                "-",
                vouchers.stream()
                    .map(owed ->
                        new RateCalls.Claim(
                            owed.jobId(),
                            sessionCard(owed.jobId()),
                            owed.cumulative(),
                            owed.voucher()))
                    .toList()));
  }

  @Override
  public Call close(long jobId) {
    return call(contracts.metered().close("-", jobId, sessionCard(jobId)));
  }

  private boolean hasRouter() {
    return contracts.deployment().find("CallbackRouter").isPresent();
  }

  @Override
  public boolean isDelivered(long jobId) {
    return hasRouter() && ask(() -> contracts.callbacks().isDelivered(jobId));
  }

  @Override
  public Optional<Call> deliver(CallbackCalls.Shown shown) {
    return hasRouter() && ask(() -> contracts.callbacks().wouldDeliver(shown))
        ? Optional.of(call(contracts.callbacks().deliver("-", shown)))
        : Optional.empty();
  }

  /** Decodes a log as a job event, or returns empty if it is any other log. */
  public Optional<JobEvent> event(ChainLog log) {
    return contracts
        .events()
        .decode(log)
        .filter(AssayEvent.AboutJob.class::isInstance)
        .map(AssayEvent.AboutJob.class::cast)
        .map(event ->
            new JobEvent(
                event.getClass().getSimpleName(),
                event.jobId(),
                values(event),
                log.blockNumber(),
                log.logIndex(),
                log.blockHash(),
                log.transactionHash()));
  }

  /** Returns the event's parameters as text, keyed by their Solidity names. */
  private static Map<String, String> values(AssayEvent.AboutJob event) {
    Map<String, String> out = new LinkedHashMap<>();
    for (RecordComponent member : event.getClass().getRecordComponents()) {
      if (!member.getName().equals("jobId")) {
        out.put(member.getName(), text(event, member));
      }
    }
    return out;
  }

  private static String text(AssayEvent.AboutJob event, RecordComponent member) {
    try {
      Object value = member.getAccessor().invoke(event);
      return value instanceof JobState state
          ? String.valueOf(StateCodes.of(state))
          : String.valueOf(value);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("cannot read " + member, e);
    }
  }
}
