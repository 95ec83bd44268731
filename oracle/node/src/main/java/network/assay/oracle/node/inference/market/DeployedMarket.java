package network.assay.oracle.node.inference.market;

import java.math.BigInteger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import network.assay.contracts.bindings.abi.InferenceMarketAbi.ProviderJoined;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.ClearingCalls;
import network.assay.contracts.client.assay.DeviceCalls;
import network.assay.contracts.client.assay.InferenceCalls;
import network.assay.contracts.client.assay.InferenceParams;
import network.assay.contracts.client.assay.InferenceState;
import network.assay.contracts.client.internal.LogArchive;
import network.assay.contracts.client.rpc.ChainLog;
import network.assay.contracts.client.rpc.LogFilter;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.send.GasOutlook;
import network.assay.contracts.client.send.TransactionSender;
import network.assay.contracts.client.send.TxIntent;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.QuorumSignatures;
import network.assay.contracts.protocol.inference.AuditFailure;
import network.assay.contracts.protocol.inference.Cleared;
import network.assay.oracle.node.chain.ChainException;
import network.assay.oracle.node.chain.GasAllowance;
import org.springframework.util.function.SingletonSupplier;

/** The InferenceMarket of a deployment. Transactions go through the node's journalled sender. */
public final class DeployedMarket implements Market {
  private static final int ATTEMPTS_MAX = 32;

  /** An endpoint that is behind can use up those attempts, so one more follows in each period. */
  private static final Duration RETRY_PERIOD = Duration.ofMinutes(5);

  /** Shares of the daily gas. The difference is for windows that are already certified. */
  public static final int SPARE_PERCENT = 60;

  private static final int SEND_PERCENT = 80;
  private static final int PLENTY_CALLS = 20;

  private final AssayContracts contracts;
  private final LogArchive archive;
  private final InferenceCalls calls;
  private final TransactionSender sender;
  private final IntFunction<GasAllowance> gasAllowance;
  private final Supplier<InferenceParams> params;

  public DeployedMarket(
      AssayContracts contracts,
      LogArchive archive,
      InferenceCalls calls,
      TransactionSender sender,
      IntFunction<GasAllowance> gasAllowance) {
    this.contracts = contracts;
    this.archive = archive;
    this.calls = calls;
    this.sender = sender;
    this.gasAllowance = gasAllowance;
    this.params = SingletonSupplier.of(calls::params)::obtain;
  }

  @Override
  public Eip712Domain domain() {
    return calls.domain();
  }

  @Override
  public InferenceParams params() {
    return params.get();
  }

  @Override
  public Optional<Address> provider(Address device) {
    return Optional.of(contracts.devices().device(device))
        .filter(DeviceCalls.Device::known)
        .map(DeviceCalls.Device::provider);
  }

  @Override
  public InferenceState.Account account(Address provider) {
    return calls.account(provider);
  }

  @Override
  public Map<Bytes32, BigInteger> charges(Bytes32 window, long committedAt) {
    return calls.charges(window, committedAt);
  }

  @Override
  public Bytes32 commitBlock(Bytes32 window, long committedAt) {
    return calls.commitBlock(window, committedAt);
  }

  @Override
  public BigInteger unsecuredDebt(Address provider) {
    BigInteger owed =
        calls.clearing().bond(provider).orElse(BigInteger.ZERO).min(account(provider).debt());
    var stake = contracts.money().stake(provider);
    return stake.staked().subtract(stake.unbonding()).compareTo(owed) < 0 ? owed : BigInteger.ZERO;
  }

  @Override
  public void collectDebt(Address provider) {
    String name = "inference-collect-" + provider.hex() + "-" + account(provider).debt();
    send(name, id -> calls.clearing().collectDebt(id, provider));
  }

  @Override
  public boolean hasGas() {
    return gasAllowance.apply(SEND_PERCENT).closed().isEmpty();
  }

  @Override
  public boolean hasSpareGas() {
    return gasAllowance.apply(SPARE_PERCENT).closed().isEmpty();
  }

  @Override
  public boolean lacksEthUnlike(Address key) {
    return sender
        .gas()
        .filter(GasOutlook::isShort)
        .map(own -> own.maxFeeWei().multiply(BigInteger.valueOf(own.callGas() * PLENTY_CALLS)))
        .filter(plentyWei -> contracts.rpc().compareBalance(key.hex()).compareTo(plentyWei) >= 0)
        .isPresent();
  }

  @Override
  public List<Bytes32> uncleared(Address provider) {
    return calls.clearing().uncleared(provider);
  }

  @Override
  public List<Address> providers() {
    LogFilter joins =
        LogFilter.of(List.of(domain().verifyingContract())).events(ProviderJoined.TYPE);
    RpcEndpoints rpc = contracts.rpc();
    List<ChainLog> logs = new ArrayList<>();
    long first = contracts.deployment().deployBlock();
    long next = archive.replay(joins, first, rpc.heads().latest().number(), logs::add);
    logs.addAll(
        rpc.logs()
            .uncompared()
            .allIfAffordable(joins, next)
            .orElseThrow(
                () -> new ChainException("No endpoint serves logs of 500 blocks at once.")));
    return logs.stream()
        .flatMap(log -> log.decode(ProviderJoined.TYPE).stream())
        .map(ProviderJoined::provider)
        .distinct()
        .toList();
  }

  @Override
  public ClearingCalls.Certifiers certifiers(Bytes32 window) {
    return calls.clearing().certifiers(window);
  }

  @Override
  public void clear(Cleared cleared, QuorumSignatures quorum) {
    send(
        "inference-clear-" + cleared.windows().getFirst().window().hex(),
        id -> calls.clearing().clear(id, cleared, quorum));
  }

  @Override
  public InferenceState.Session session(Bytes32 session) {
    return calls.session(session);
  }

  @Override
  public InferenceState.Window window(Bytes32 window) {
    return calls.window(window);
  }

  @Override
  public List<InferenceState.Demand> demands(Bytes32 window) {
    return calls.demands(window);
  }

  @Override
  public int failure(Bytes32 request) {
    return calls.failure(request);
  }

  @Override
  public List<Bytes32> seedHashes(Bytes32 window, long committedAt) {
    return calls.seedHashes(window, committedAt);
  }

  @Override
  public void demand(Bytes32 window, List<Bytes32> seedHashes, Bytes32 seed) {
    send("inference-demand-" + window.hex(), id -> calls.demand(id, window, seedHashes, seed));
  }

  @Override
  public void fail(Proof proof, AuditFailure failure, QuorumSignatures quorum) {
    send(
        "inference-fail-" + failure.request().hex(),
        id ->
            calls.fail(
                id,
                proof.window(),
                proof.response(),
                proof.index(),
                proof.path(),
                failure,
                quorum));
  }

  /** An attempt that was refused or reverted is followed by one with another id. */
  private void send(String name, Function<String, TxIntent> intent) {
    Optional<String> closed = gasAllowance.apply(SEND_PERCENT).closed();
    if (closed.isPresent()) {
      throw new ChainException(closed.get());
    }
    long period = System.currentTimeMillis() / RETRY_PERIOD.toMillis();
    for (int attempt = 0; attempt <= ATTEMPTS_MAX; attempt++) {
      String id = name + "-" + (attempt < ATTEMPTS_MAX ? attempt : period);
      Optional<TransactionSender.Status> before = sender.status(id);
      if (before.isEmpty()) {
        sender.enqueue(intent.apply(id));
        return;
      }
      switch (before.get().phase()) {
        case QUEUED, SENT, MINED -> {
          return;
        }
        case FINAL, REFUSED, DISPLACED -> {}
      }
    }
    throw new ChainException("The chain refused " + name + " over " + ATTEMPTS_MAX + " times.");
  }
}
