package network.assay.contracts.client.deploy;

import java.math.BigInteger;
import java.util.List;
import network.assay.contracts.bindings.abi.AccessManagerAbi;
import network.assay.contracts.bindings.abi.AnswerRouterAbi;
import network.assay.contracts.bindings.abi.CallbackRouterAbi;
import network.assay.contracts.bindings.abi.DepositFactoryAbi;
import network.assay.contracts.bindings.abi.DeviceRegistryAbi;
import network.assay.contracts.bindings.abi.DisputeCourtAbi;
import network.assay.contracts.bindings.abi.FeeRouterAbi;
import network.assay.contracts.bindings.abi.GovernanceAbi;
import network.assay.contracts.bindings.abi.GuardianAbi;
import network.assay.contracts.bindings.abi.InferenceClearingAbi;
import network.assay.contracts.bindings.abi.InferenceMarketAbi;
import network.assay.contracts.bindings.abi.InsurancePoolAbi;
import network.assay.contracts.bindings.abi.JobExitsAbi;
import network.assay.contracts.bindings.abi.JobMarketAbi;
import network.assay.contracts.bindings.abi.LensAbi;
import network.assay.contracts.bindings.abi.ModelCatalogAbi;
import network.assay.contracts.bindings.abi.ModelRegistryAbi;
import network.assay.contracts.bindings.abi.OpeningDemandsAbi;
import network.assay.contracts.bindings.abi.OracleCommitteeAbi;
import network.assay.contracts.bindings.abi.OracleStakeAbi;
import network.assay.contracts.bindings.abi.PanelDrawAbi;
import network.assay.contracts.bindings.abi.RateExitsAbi;
import network.assay.contracts.bindings.abi.RateMarketAbi;
import network.assay.contracts.bindings.abi.RewardDistributorAbi;
import network.assay.contracts.bindings.abi.SettlementAbi;
import network.assay.contracts.bindings.abi.SignedWithdrawalsAbi;
import network.assay.contracts.bindings.abi.SponsorDistributorAbi;
import network.assay.contracts.bindings.abi.SponsorPoolAbi;
import network.assay.contracts.bindings.abi.StakeManagerAbi;
import network.assay.contracts.bindings.abi.Structs;
import network.assay.contracts.bindings.abi.TeamDollarAbi;
import network.assay.contracts.bindings.abi.TimelockControllerAbi;
import network.assay.contracts.bindings.abi.TokenVaultAbi;
import network.assay.contracts.client.assay.DeploymentPlan;
import network.assay.contracts.client.assay.TelemetryParams;
import network.assay.contracts.protocol.Address;

/** Encodes the contracts' constructor arguments. Use a new instance for each contract. */
record Constructors(DeploymentSteps steps, DeploymentPlan plan, Arguments a) {
  /** The contracts that may move vault funds, besides StakeManager, JobMarket and Settlement. */
  private static final List<String> FURTHER_MODULES =
      List.of(
          "FeeRouter",
          "InsurancePool",
          "RewardDistributor",
          "RateMarket",
          "DisputeCourt",
          "OracleStake",
          "ModelRegistry",
          "InferenceMarket",
          "SponsorPool",
          "SponsorDistributor",
          "SignedWithdrawals");

  /** The initial fees and timeout of AnswerRouter and AnswerRouterV2. */
  static final Structs.AnswerDeliveryTerms ANSWER_TERMS =
      new Structs.AnswerDeliveryTerms(10_000L, 10L, 100_000L, 30_000L, 600L);

  /** Looks up the address for the named constructor argument, records it and returns it. */
  private Address link(String argument) {
    return a.add(argument, address(argument));
  }

  private Address address(String argument) {
    return switch (argument) {
      case "vault" -> steps.at("TokenVault");
      case "stake" -> steps.at("StakeManager");
      case "devices" -> steps.at("DeviceRegistry");
      case "committee" -> steps.at("OracleCommittee");
      case "market" -> steps.at("JobMarket");
      case "rateMarket", "meteredMarket" -> steps.at("RateMarket");
      case "settlement" -> steps.at("Settlement");
      case "court" -> steps.at("DisputeCourt");
      case "panelDraw" -> steps.at("PanelDraw");
      case "oracleStake", "oraclePay" -> steps.at("OracleStake");
      case "feeRouter", "feeReceiver" -> steps.at("FeeRouter");
      case "registry" -> steps.at("ModelRegistry");
      case "reports" -> steps.at("NetworkReports");
      case "rewards" -> steps.at("RewardDistributor");
      case "distributor" -> steps.at("SponsorDistributor");
      case "publisher" ->
          plan.governors().publisher().isZero() ? address("reports") : plan.governors().publisher();
      case "guardian" -> steps.at("Guardian");
      // The governor is the access manager, the first contract that Governance creates.
      case "governor" -> CreationAddresses.made(steps.at("Governance"), 1);
      case "insurance" -> plan.insurance().isZero() ? steps.at("InsurancePool") : plan.insurance();
      case "treasury" -> plan.treasury().isZero() ? address("governor") : plan.treasury();
      default -> throw new IllegalArgumentException("No contract is known as " + argument + ".");
    };
  }

  private List<Address> addresses(List<String> contracts) {
    return contracts.stream().map(steps::at).toList();
  }

  /** Encodes TeamDollar's minter. No getter is recorded for checks, as the minter can change. */
  String teamDollar() {
    return TeamDollarAbi.constructor(a.withoutViews().add("minter", plan.minter().orElseThrow()));
  }

  String deviceRegistry() {
    return DeviceRegistryAbi.constructor(
        link("stake"), a.add("attester", plan.governors().attester()));
  }

  String oracleCommittee() {
    return OracleCommitteeAbi.constructor(
        link("governor"),
        a.add("keys", plan.keys(), "signing addresses of the first committee"),
        a.add("pins", plan.pins(), "SHA-256 of their TLS keys"),
        committeeWiring());
  }

  /**
   * Returns the addresses that OracleCommittee's constructor takes. Only the JobMarket is notified
   * of committee rotations, because the RateMarket reads the current epoch itself.
   */
  private Structs.OracleCommitteeWiring committeeWiring() {
    return new Structs.OracleCommitteeWiring(
        link("settlement"),
        link("oracleStake"),
        a.add("listener", steps.at("JobMarket"), "is notified of each rotation", ""),
        a.add("secondListener", Address.ZERO, "", ""),
        a.add(
            "overlapS",
            plan.params().overlapS(),
            "seconds for which a committee stays valid after its rotation"));
  }

  String tokenVault() {
    return TokenVaultAbi.constructor(
        a.add("token", steps.token()),
        link("governor"),
        a.add("permit2", plan.permit2()),
        a.add("depositFactory", steps.at("DepositFactory"), "", "deposits"),
        a.add("moduleDelayS", plan.funds().moduleDelayS(), "seconds to an announced module"),
        link("stake"),
        link("market"),
        link("settlement"),
        a.add("modules", addresses(FURTHER_MODULES), "further modules"));
  }

  String stakeManager() {
    return StakeManagerAbi.constructor(
        link("vault"),
        link("market"),
        link("settlement"),
        link("insurance"),
        a.add("unbondingDelayMinS", plan.unbondingDelayS(), "seconds"),
        link("governor"),
        a.add("challengerRewardMax", plan.funds().challengerRewardMax(), "token base units"),
        a.add("markets", addresses(List.of("RateMarket", "InferenceMarket")), "further markets"));
  }

  String jobMarket() {
    return JobMarketAbi.constructor(
        link("vault"),
        link("stake"),
        link("devices"),
        link("committee"),
        link("settlement"),
        link("governor"),
        link("guardian"),
        ParameterStructs.market(a, plan.params()),
        liabilityWindowS());
  }

  String jobExits() {
    return JobExitsAbi.constructor(
        jobWiring(), ParameterStructs.market(a, plan.params()), liabilityWindowS());
  }

  private Structs.JobBookWiring jobWiring() {
    return new Structs.JobBookWiring(
        link("vault"),
        link("stake"),
        link("devices"),
        link("committee"),
        link("settlement"),
        link("governor"),
        link("guardian"));
  }

  private long liabilityWindowS() {
    String unit = "seconds in which FRAUD is accepted after a failure or a deadline";
    return a.add("liabilityWindowS", plan.params().liabilityWindowS(), unit);
  }

  String settlement() {
    return SettlementAbi.constructor(
        link("stake"),
        link("market"),
        link("committee"),
        link("feeReceiver"),
        link("meteredMarket"),
        link("court"));
  }

  String rateMarket() {
    return RateMarketAbi.constructor(rateWiring(), ParameterStructs.metered(a, plan.rate()));
  }

  String rateExits() {
    return RateExitsAbi.constructor(rateWiring(), ParameterStructs.metered(a, plan.rate()));
  }

  private Structs.RateBookWiring rateWiring() {
    return new Structs.RateBookWiring(
        link("vault"),
        link("stake"),
        link("devices"),
        link("committee"),
        link("market"),
        link("settlement"),
        link("feeReceiver"),
        link("governor"),
        link("guardian"));
  }

  String disputeCourt() {
    return DisputeCourtAbi.constructor(
        courtWiring(),
        ParameterStructs.court(a, plan.court()),
        a.add("panel", plan.panel(), "decides appeals when no panel can be drawn"));
  }

  String openingDemands() {
    return OpeningDemandsAbi.constructor(courtWiring());
  }

  private Structs.DisputeCourtWiring courtWiring() {
    return new Structs.DisputeCourtWiring(
        link("vault"),
        link("settlement"),
        link("market"),
        link("devices"),
        link("committee"),
        link("governor"),
        link("panelDraw"));
  }

  String oracleStake() {
    return OracleStakeAbi.constructor(
        link("vault"),
        link("committee"),
        link("insurance"),
        link("panelDraw"),
        ParameterStructs.oracles(a, plan.oracles()));
  }

  String panelDraw() {
    return PanelDrawAbi.constructor(
        link("court"),
        link("settlement"),
        link("oracleStake"),
        link("committee"),
        ParameterStructs.draw(a, plan.court().draw()));
  }

  String depositFactory() {
    return DepositFactoryAbi.constructor(link("vault"));
  }

  String signedWithdrawals() {
    return SignedWithdrawalsAbi.constructor(link("vault"));
  }

  String feeRouter() {
    return FeeRouterAbi.constructor(
        link("vault"),
        link("governor"),
        link("oraclePay"),
        link("insurance"),
        link("treasury"),
        a.add("epochS", plan.funds().rewardEpochS(), "seconds"),
        ParameterStructs.split(a, plan.funds()));
  }

  String insurancePool() {
    return InsurancePoolAbi.constructor(
        link("vault"),
        link("stake"),
        link("governor"),
        link("market"),
        link("rateMarket"),
        link("settlement"),
        a.add("termS", plan.funds().coverTermS(), "seconds that a cover lasts"));
  }

  String rewardDistributor() {
    return RewardDistributorAbi.constructor(
        link("vault"),
        link("governor"),
        link("feeRouter"),
        link("publisher"),
        a.add("emissionBps", plan.funds().emissionBps(), "1/10,000 of fees"),
        a.add("rootDelayS", plan.funds().rootDelayS(), "seconds to a veto"));
  }

  String networkReports() {
    TelemetryParams telemetry = plan.telemetry();
    String words = ReportsArguments.encode(link("committee"), link("governor"), telemetry);
    var _ = a.add("slotS", telemetry.slotS(), "seconds that a batch of readings covers");
    var _ = a.add("hourS", telemetry.hourS(), "seconds that a report covers");
    var _ = a.add("classes", telemetry.classIds(), "device classes and their file hashes");
    return words;
  }

  String sponsorPool() {
    return SponsorPoolAbi.constructor(
        link("vault"),
        link("governor"),
        link("feeRouter"),
        link("reports"),
        link("rewards"),
        link("distributor"));
  }

  String sponsorDistributor() {
    return SponsorDistributorAbi.constructor(
        link("vault"),
        a.add("pool", steps.at("SponsorPool"), "", "governor"),
        a.add("firstPublisher", address("reports"), "", ""),
        a.add("rootDelayS", plan.funds().rootDelayS(), "seconds to a veto"));
  }

  String modelRegistry() {
    return ModelRegistryAbi.constructor(
        link("vault"),
        link("governor"),
        a.add(
            "bond",
            plan.funds().modelBond(),
            "token base units staked on a privately registered model"),
        a.add("bondS", plan.funds().modelBondS(), "seconds for which it answers"),
        a.add("founder", steps.deployer(), "lists the first models, for one day"));
  }

  String callbackRouter() {
    return CallbackRouterAbi.constructor(link("market"));
  }

  String lens() {
    return LensAbi.constructor(
        link("vault"),
        link("stake"),
        link("devices"),
        link("market"),
        link("settlement"),
        link("committee"));
  }

  String modelCatalog() {
    return ModelCatalogAbi.constructor(link("registry"));
  }

  String inferenceMarket() {
    return InferenceMarketAbi.constructor(
        inferenceWiring(),
        ParameterStructs.inference(a, plan.inference()),
        ParameterStructs.inferenceFees(a, plan.inference().feesOrDefaults()));
  }

  String inferenceClearing() {
    return InferenceClearingAbi.constructor(inferenceWiring());
  }

  private Structs.InferenceMarketWiring inferenceWiring() {
    return new Structs.InferenceMarketWiring(
        link("vault"),
        link("stake"),
        link("devices"),
        link("committee"),
        link("feeReceiver"),
        link("oraclePay"),
        link("governor"),
        link("guardian"));
  }

  String answerRouter() {
    Arguments changeable = a.withoutViews();
    return AnswerRouterAbi.constructor(
        a.add("token", steps.token()),
        link("committee"),
        link("oracleStake"),
        link("governor"),
        new Structs.AnswerDeliveryTerms(
            changeable.add(
                "oracleFee", ANSWER_TERMS.oracleFee(), "token base units for a question"),
            changeable.add(
                "byteFee", ANSWER_TERMS.byteFee(), "token base units for each of its bytes"),
            changeable.add("gasFee", ANSWER_TERMS.gasFee(), "token base units for a million gas"),
            changeable.add(
                "providerFee", ANSWER_TERMS.providerFee(), "token base units for an answer"),
            changeable.add("timeoutS", ANSWER_TERMS.timeoutS(), "seconds until a refund")));
  }

  String governance() {
    return GovernanceAbi.constructor(
        ParameterStructs.governance(
            a, plan.governors(), address("committee"), steps.at("RewardDistributor")));
  }

  String accessManager() {
    return AccessManagerAbi.constructor(a.add("initialAdmin", steps.at("Governance")));
  }

  /** Encodes a timelock that administers itself and lets anyone execute a due proposal. */
  String timelockController() {
    BigInteger delayS = BigInteger.valueOf(plan.governors().timelockDelayS());
    return TimelockControllerAbi.constructor(
        a.add("minDelay", delayS, "seconds", "getMinDelay"),
        a.add("proposers", plan.governors().proposers()),
        a.add("executors", List.of(Address.ZERO), "anyone"),
        a.add("admin", Address.ZERO));
  }

  String guardian() {
    return GuardianAbi.constructor(
        link("governor"),
        a.add("keeper", plan.governors().keeper()),
        a.add("markets", addresses(UpgradeProposals.MARKETS), "whose new jobs it may stop"));
  }
}
