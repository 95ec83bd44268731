package network.assay.contracts.client.deploy;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import network.assay.contracts.bindings.abi.DepositAddressAbi;
import network.assay.contracts.bindings.abi.TestDollarAbi;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.assay.DeploymentPlan;
import network.assay.contracts.client.assay.DeploymentStep;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;

/**
 * The contracts that a plan creates, and their addresses. Addresses depend on the deployer, the
 * plan and the bytecode, but not on nonces. An interrupted deployment therefore resumes at the same
 * addresses, plans never collide, and contracts can hold each other's addresses as immutables.
 *
 * <p>To add a contract, add a call of {@code add} here, a method in {@link Constructors}, and its
 * bytecode in {@link Bytecode}.
 */
public final class DeploymentSteps {
  public static final Address DETERMINISTIC_PROXY = CreationAddresses.DETERMINISTIC_PROXY;

  /** The deterministic deployment proxy's runtime code, for a private chain's genesis block. */
  public static final String DETERMINISTIC_PROXY_CODE =
      "0x7fffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffe03601600081602082378035828234f58015156039578182"
          + "fd5b8082525050506014600cf3";

  private final Address deployer;
  private final DeploymentPlan plan;
  private final Optional<Deployment> upgraded;
  private final Set<String> createdByUpgrade;
  private final Bytes32 fingerprint;
  private final List<DeploymentStep> steps = new ArrayList<>();

  private DeploymentSteps(
      Address deployer,
      DeploymentPlan plan,
      Optional<Deployment> upgraded,
      Set<String> createdByUpgrade) {
    this.deployer = deployer;
    this.plan = plan;
    this.upgraded = upgraded;
    this.createdByUpgrade = createdByUpgrade;
    String kind =
        upgraded.map(old -> "assay/upgrade/1|" + old.market()).orElse("assay/deployment/2");
    this.fingerprint = Keccak.hashUtf8(kind + "|" + plan + "|" + Bytecode.HASH);
    if (upgraded.isEmpty()) {
      addCore();
    }
    addMarkets();
    addServices();
    addTelemetry();
    add("AnswerRouter", Constructors::answerRouter);
    add("AnswerRouterV2", Constructors::answerRouter);
    add("SignedWithdrawals", Constructors::signedWithdrawals);
  }

  public static DeploymentSteps of(Address deployer, DeploymentPlan plan) {
    return new DeploymentSteps(deployer, plan, Optional.empty(), Set.of());
  }

  /** Returns the steps for only those contracts that an {@link Upgrade} creates. */
  static DeploymentSteps upgrading(
      Address deployer, DeploymentPlan plan, Deployment old, UpgradeScope scope) {
    return new DeploymentSteps(deployer, plan, Optional.of(old), scope.created(old));
  }

  public List<DeploymentStep> list() {
    return List.copyOf(steps);
  }

  /** Returns the hash of the plan and the bytecode, from which every salt is derived. */
  public Bytes32 fingerprint() {
    return fingerprint;
  }

  /** Returns the ContractFactory's address, which is the same for every deployer. */
  public static Address factory() {
    return CreationAddresses.factory();
  }

  public static String factoryCalldata() {
    return CreationAddresses.factoryCalldata();
  }

  private Bytes32 salt(String name) {
    return Keccak.hashUtf8(fingerprint.hex() + "|" + name);
  }

  /** Returns a contract's address. Do not use it for contracts that a constructor creates. */
  Address at(String name) {
    return isKept(name)
        ? upgraded.orElseThrow().place(name)
        : CreationAddresses.of(deployer, salt(name));
  }

  boolean isKept(String name) {
    return upgraded.isPresent() && !createdByUpgrade.contains(name);
  }

  Address deployer() {
    return deployer;
  }

  Address token() {
    return upgraded
        .map(Deployment::token)
        .or(() -> plan.token().map(DeploymentPlan.Token::address))
        .orElseGet(() -> at(plan.minter().isPresent() ? "TeamDollar" : "TestDollar"));
  }

  /** Builds the address book. None of the contracts may have existed before {@code block}. */
  public Deployment book(long chainId, long block, Map<String, Deployment.Contract> contracts) {
    Optional<DeploymentPlan.Token> known = plan.token();
    return new Deployment(
        chainId,
        block,
        token(),
        known.map(DeploymentPlan.Token::name).orElse(TestDollarFacts.NAME),
        known.map(DeploymentPlan.Token::version).orElse(TestDollarFacts.VERSION),
        at("DeviceRegistry"),
        at("OracleCommittee"),
        at("TokenVault"),
        at("StakeManager"),
        at("JobMarket"),
        at("Settlement"),
        contracts);
  }

  private void addCore() {
    if (plan.minter().isPresent()) {
      add("TeamDollar", Constructors::teamDollar);
    } else if (plan.token().isEmpty()) {
      add("TestDollar", _ -> TestDollarAbi.constructor());
    }
    add("DeviceRegistry", Constructors::deviceRegistry);
    add("OracleCommittee", Constructors::oracleCommittee);
    add("TokenVault", Constructors::tokenVault);
    add("StakeManager", Constructors::stakeManager);
  }

  private void addMarkets() {
    add("JobMarket", Constructors::jobMarket);
    addMade("JobExits", "JobMarket", 1, Constructors::jobExits);
    add("Settlement", Constructors::settlement);
    add("RateMarket", Constructors::rateMarket);
    addMade("RateExits", "RateMarket", 1, Constructors::rateExits);
    add("DisputeCourt", Constructors::disputeCourt);
    addMade("OpeningDemands", "DisputeCourt", 1, Constructors::openingDemands);
    add("OracleStake", Constructors::oracleStake);
    add("PanelDraw", Constructors::panelDraw);
  }

  private void addServices() {
    add("DepositFactory", Constructors::depositFactory);
    addMade("DepositAddress", "DepositFactory", 1, _ -> DepositAddressAbi.constructor());
    add("FeeRouter", Constructors::feeRouter);
    add("InsurancePool", Constructors::insurancePool);
    add("RewardDistributor", Constructors::rewardDistributor);
    add("ModelRegistry", Constructors::modelRegistry);
    add("CallbackRouter", Constructors::callbackRouter);
    add("Lens", Constructors::lens);
    add("ModelCatalog", Constructors::modelCatalog);
    add("InferenceMarket", Constructors::inferenceMarket);
    addMade("InferenceClearing", "InferenceMarket", 1, Constructors::inferenceClearing);
    add("Governance", Constructors::governance);
    addMade("AccessManager", "Governance", 1, Constructors::accessManager);
    addMade("TimelockController", "Governance", 2, Constructors::timelockController);
    add("Guardian", Constructors::guardian);
  }

  private void addTelemetry() {
    add("NetworkReports", Constructors::networkReports);
    addMade("ReportFeed", "NetworkReports", 1, _ -> "");
    add("SponsorPool", Constructors::sponsorPool);
    add("SponsorDistributor", Constructors::sponsorDistributor);
  }

  private void add(String name, Function<Constructors, String> constructor) {
    step(name, Optional.empty(), at(name), constructor);
  }

  /** Adds the {@code nonce}-th contract that the constructor of {@code maker} creates. */
  private void addMade(
      String name, String maker, int nonce, Function<Constructors, String> constructor) {
    step(name, Optional.of(maker), CreationAddresses.made(at(maker), nonce), constructor);
  }

  private void step(
      String name,
      Optional<String> maker,
      Address where,
      Function<Constructors, String> constructor) {
    if (isKept(name)) {
      return;
    }
    Arguments arguments = maker.isEmpty() ? new Arguments() : new Arguments().withoutViews();
    String words = constructor.apply(new Constructors(this, plan, arguments));
    steps.add(
        new DeploymentStep(
            name,
            maker,
            salt(name),
            where,
            arguments.shown(),
            Bytecode.of(name) + words,
            "0x" + words));
  }
}
