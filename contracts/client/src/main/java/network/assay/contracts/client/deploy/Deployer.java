package network.assay.contracts.client.deploy;

import java.math.BigInteger;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import network.assay.contracts.bindings.abi.ContractFactoryAbi;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.CatalogCalls;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.assay.DeploymentException;
import network.assay.contracts.client.assay.DeploymentPlan;
import network.assay.contracts.client.assay.DeploymentStep;
import network.assay.contracts.client.assay.ModelCalls;
import network.assay.contracts.client.rpc.ChainLog;
import network.assay.contracts.client.rpc.LogFilter;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.rpc.RpcException;
import network.assay.contracts.client.rpc.RpcNode;
import network.assay.contracts.client.rpc.TxReceipt;
import network.assay.contracts.client.send.GasLimits;
import network.assay.contracts.client.send.TransactionSender;
import network.assay.contracts.client.send.TxIntent;
import network.assay.contracts.client.send.TxOutcome;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Hex;
import network.assay.contracts.protocol.Keccak;

/**
 * Deploys a plan from one account. The plan determines every address, so contracts that already
 * exist are skipped, even after a crash or the loss of local files.
 *
 * <p>Another sender can neither take a contract's address nor change its code. A deployment stalls
 * if the account runs out of ETH, or if the chain lacks the deterministic deployment proxy and
 * rejects the keyless transaction that creates it.
 */
public final class Deployer {
  private static final long STEP_TIMEOUT_S = 180;

  /** Revert reasons that can mean out of gas, which ContractFactory reports as CreationFailed. */
  private static final Set<String> OUT_OF_GAS = Set.of("GasAboveCap", "CreationFailed");

  /**
   * The keyless transaction that creates {@link DeploymentSteps#DETERMINISTIC_PROXY}. The next two
   * constants are its sender and its cost (100,000 gas at 100 gwei).
   */
  private static final String PROXY_TRANSACTION =
      "0xf8a58085174876e800830186a08080b853604580600e600039806000f350fe7fffffffffffffffffffffffffffffffffffffffffff"
          + "ffffffffffffffffffffe03601600081602082378035828234f58015156039578182fd5b8082525050506014600cf31ba022222222"
          + "22222222222222222222222222222222222222222222222222222222a0222222222222222222222222222222222222222222222222"
          + "2222222222222222";

  private static final Address PROXY_SENDER =
      Address.fromHex("0x3fab184622dc19b6109349b94811493bf2a45362");
  private static final BigInteger PROXY_COST_WEI = BigInteger.TEN.pow(16);

  private final RpcEndpoints rpc;
  private final TransactionSender sender;
  private final Consumer<String> progress;
  private final DeploymentGas gas;

  public Deployer(RpcEndpoints rpc, TransactionSender sender) {
    this(rpc, sender, line -> {});
  }

  public Deployer(RpcEndpoints rpc, TransactionSender sender, Consumer<String> progress) {
    this.rpc = rpc;
    this.sender = sender;
    this.progress = progress;
    this.gas = new DeploymentGas(rpc, sender.address());
  }

  /** Creates the plan's missing contracts, and returns the address book once all exist. */
  public Deployment deploy(DeploymentPlan plan) {
    DeploymentSteps steps = DeploymentSteps.of(sender.address(), plan);
    makeFactory();
    long block = blockBefore(steps);
    return steps.book(rpc.chainId(), block, create(steps, _ -> true));
  }

  /** Returns the number of a block at which none of the plan's contracts existed yet. */
  private long blockBefore(DeploymentSteps steps) {
    long block = rpc.read("the head", node -> node.headNumber());
    CreationBlocks created = new CreationBlocks(rpc);
    for (DeploymentStep step : steps.list()) {
      if (step.maker().isEmpty() && rpc.hasCode(step.address())) {
        List<String> hashes =
            attemptIds(intentId(step, steps))
                .map(sender::status)
                .takeWhile(Optional::isPresent)
                .flatMap(status -> status.orElseThrow().hashes().stream())
                .toList();
        block = Math.min(block, created.of(step, hashes) - 1);
      }
    }
    return block;
  }

  /**
   * Deploys the chosen contracts that are missing, and returns address book entries for all chosen
   * contracts, including those that already existed.
   */
  Map<String, Deployment.Contract> create(DeploymentSteps steps, Predicate<DeploymentStep> chosen) {
    makeFactory();
    List<DeploymentStep> list = steps.list().stream().filter(chosen).toList();
    Map<DeploymentStep, CompletableFuture<TxOutcome>> sent = new LinkedHashMap<>();
    for (DeploymentStep step : list) {
      if (rpc.hasCode(step.address())) {
        progress.accept(step.name() + " is there: " + step.address());
      } else if (step.maker().isEmpty()) {
        sent.put(step, submit(intent(step, steps)));
      }
    }
    sent.forEach((step, outcome) -> finish(step, steps, outcome));
    Map<String, Deployment.Contract> contracts = new LinkedHashMap<>();
    for (DeploymentStep step : list) {
      requireCode(step.name(), step.address());
      contracts.put(step.name(), contract(step));
    }
    return contracts;
  }

  /**
   * Adds a model to a new deployment's official list, skipping steps that are already done.
   *
   * @return false if the initial listing period has ended, so that the model needs a proposal
   */
  public boolean listFirst(Deployment at, ModelCalls.Terms terms, byte[] manifest) {
    AssayContracts contracts = new AssayContracts(rpc, at);
    ModelCalls registry = contracts.models();
    Address governor = registry.governor();
    String model = "model " + terms.id() + " of " + governor;
    if (registry.find(governor, terms.id()).isEmpty()) {
      if (rpc.read("the head", RpcNode::head).timestampS() >= registry.foundingEndsAtS()) {
        return false;
      }
      await(model, submit(registry.registerFirst("register " + model, terms)));
    }
    CatalogCalls catalog = contracts.catalog();
    if (LongStream.range(0, catalog.count())
        .mapToObj(catalog::entry)
        .noneMatch(entry -> entry.registrar().equals(governor) && entry.id().equals(terms.id()))) {
      await(model, submit(catalog.publish("publish " + model, governor, terms.id(), manifest)));
    }
    return true;
  }

  /** Returns each contract's creation transaction hash, or none if the log search is too costly. */
  public static Map<Address, String> creations(RpcEndpoints rpc, Deployment at) {
    var deployed = ContractFactoryAbi.ContractDeployed.TYPE;
    Map<Address, String> hashes = new HashMap<>();
    for (ChainLog log :
        rpc.logs()
            .allIfAffordable(
                LogFilter.of(List.of(DeploymentSteps.factory())).events(deployed), at.deployBlock())
            .orElse(List.of())) {
      log.decode(deployed).ifPresent(event -> hashes.put(event.made(), log.transactionHash()));
    }
    return hashes;
  }

  void send(String what, TxIntent call) {
    progress.accept("Sent " + what + " in " + await(what, sender.submit(call)).transactionHash());
  }

  private static TxIntent intent(DeploymentStep step, DeploymentSteps steps) {
    String data =
        ContractFactoryAbi.deploy(step.salt(), Hex.decode(step.initCode(), 1 << 17)).data();
    return TxIntent.call(intentId(step, steps), DeploymentSteps.factory(), data);
  }

  private static String intentId(DeploymentStep step, DeploymentSteps steps) {
    return "deploy " + step.name() + " " + steps.fingerprint();
  }

  private static Stream<String> attemptIds(String id) {
    return Stream.iterate(0, n -> n + 1).map(n -> n == 0 ? id : id + " #" + n);
  }

  /**
   * Submits the transaction, or resumes a pending attempt. A retry gets a new id, because the
   * sender never resends a failed id. The factory never creates a contract twice.
   */
  private CompletableFuture<TxOutcome> submit(TxIntent intent) {
    String id = attemptIds(intent.id()).filter(each -> !hasFailed(each)).findFirst().orElseThrow();
    return sender.submit(
        new TxIntent(id, intent.to(), intent.data(), intent.valueWei(), intent.gasLimit()));
  }

  private boolean hasFailed(String intentId) {
    return sender
        .status(intentId)
        .map(status ->
            switch (status.phase()) {
              case QUEUED, SENT -> false;
              case REFUSED, DISPLACED -> true;
              case MINED, FINAL -> status.hashes().stream().anyMatch(this::hasReverted);
            })
        .orElse(false);
  }

  private boolean hasReverted(String hash) {
    return rpc.read("the receipt " + hash, node -> node.receipt(hash))
        .filter(receipt -> !receipt.succeeded())
        .isPresent();
  }

  private void makeFactory() {
    Address factory = DeploymentSteps.factory();
    if (rpc.hasCode(factory)) {
      return;
    }
    if (!rpc.hasCode(DeploymentSteps.DETERMINISTIC_PROXY)) {
      makeProxy();
    }
    TxIntent make =
        TxIntent.call(
            "make the contract factory " + factory,
            DeploymentSteps.DETERMINISTIC_PROXY,
            DeploymentSteps.factoryCalldata());
    await("the contract factory", submit(make));
    requireCode("the contract factory", factory);
    progress.accept("the contract factory is at " + factory);
  }

  private void makeProxy() {
    String what = "the deterministic deployment proxy";
    Optional<String> problem = gas.proxyProblem();
    if (problem.isPresent()) {
      throw new DeploymentException(problem.get(), null);
    }
    BigInteger has = rpc.read("its sender's balance", node -> node.balance(PROXY_SENDER.hex()));
    if (has.compareTo(PROXY_COST_WEI) < 0) {
      TxIntent pay = TxIntent.pay("pay for " + what, PROXY_SENDER, PROXY_COST_WEI.subtract(has));
      await("paying for " + what, sender.submit(pay));
    }
    try {
      rpc.read(what, node -> node.sendRaw(PROXY_TRANSACTION));
    } catch (RpcException.ErrorAnswer e) {
      throw new DeploymentException(
          ("This chain has no %s at %s and rejects its deployment (%s). Add it to the "
                  + "genesis block, or temporarily allow transactions without a chain id.")
              .formatted(what, DeploymentSteps.DETERMINISTIC_PROXY, e.nodeMessage()),
          e);
    }
    for (int i = 0; i < STEP_TIMEOUT_S && !rpc.hasCode(DeploymentSteps.DETERMINISTIC_PROXY); i++) {
      pause();
    }
    requireCode(what, DeploymentSteps.DETERMINISTIC_PROXY);
  }

  private static void pause() {
    try {
      Thread.sleep(1_000);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new DeploymentException("The deployment was interrupted; run it again to resume.", e);
    }
  }

  /** Waits until the step's contract is deployed. Call it only after all earlier steps finished. */
  private void finish(DeploymentStep step, DeploymentSteps steps, Future<TxOutcome> first) {
    TxOutcome outcome = outcome(step.name(), first);
    if (outcome instanceof TxOutcome.Refused) {
      // Retry: the constructor may have called an earlier contract before that one was mined.
      outcome = outcome(step.name(), submit(intent(step, steps)));
    }
    if (outcome instanceof TxOutcome.Refused refused
        && OUT_OF_GAS.contains(refused.reason().name())) {
      // Endpoints cap gas estimates (geth at 50 million), possibly below the block's limit.
      DeploymentGas.Figure bound = gas.upperBound(step, steps);
      if (bound.gas() > GasLimits.EXECUTION_GAS_MAX && bound.gas() <= bound.gasLimit()) {
        progress.accept(
            "The endpoint cannot estimate " + step.name() + ". Using the chain's prices.");
        outcome = outcome(step.name(), submit(intent(step, steps).withGas(bound.gasLimit())));
      }
    }
    TxReceipt receipt = outcome.requireIncluded();
    requireCode(step.name(), step.address());
    progress.accept(step.name() + ": " + step.address() + " by " + receipt.transactionHash());
  }

  private TxReceipt await(String what, Future<TxOutcome> outcome) {
    return outcome(what, outcome).requireIncluded();
  }

  private TxOutcome outcome(String what, Future<TxOutcome> outcome) {
    try {
      return outcome.get(STEP_TIMEOUT_S, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new DeploymentException(
          "The deployment was interrupted at " + what + "; run it again to resume.", e);
    } catch (ExecutionException e) {
      throw new DeploymentException("Deploying " + what + " failed: " + e.getMessage(), e);
    } catch (TimeoutException e) {
      throw new DeploymentException(
          "%s was not mined within %s s (%s); run it again to resume."
              .formatted(what, STEP_TIMEOUT_S, sender.health().reason()),
          e);
    }
  }

  private void requireCode(String what, Address place) {
    if (!rpc.hasCode(place)) {
      throw new DeploymentException(
          "%s is not at %s, although its transaction was mined.".formatted(what, place), null);
    }
  }

  private Deployment.Contract contract(DeploymentStep step) {
    String code = rpc.read("code of " + step.name(), node -> node.code(step.address().hex()));
    return new Deployment.Contract(
        step.address(),
        Keccak.hash(Hex.decode(code, 1 << 17)),
        step.initCodeHash(),
        ReportsArguments.inBook(step),
        step.arguments());
  }
}
