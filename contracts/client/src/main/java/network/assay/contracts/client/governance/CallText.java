package network.assay.contracts.client.governance;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import network.assay.contracts.bindings.abi.AccessManagerAbi;
import network.assay.contracts.bindings.abi.AnswerRouterAbi;
import network.assay.contracts.bindings.abi.Bounds;
import network.assay.contracts.bindings.abi.DisputeCourtAbi;
import network.assay.contracts.bindings.abi.FeeRouterAbi;
import network.assay.contracts.bindings.abi.FunctionType;
import network.assay.contracts.bindings.abi.GuardianAbi;
import network.assay.contracts.bindings.abi.InferenceMarketAbi;
import network.assay.contracts.bindings.abi.InsurancePoolAbi;
import network.assay.contracts.bindings.abi.JobMarketAbi;
import network.assay.contracts.bindings.abi.ModelCatalogAbi;
import network.assay.contracts.bindings.abi.ModelRegistryAbi;
import network.assay.contracts.bindings.abi.NetworkReportsAbi;
import network.assay.contracts.bindings.abi.OracleCommitteeAbi;
import network.assay.contracts.bindings.abi.RewardDistributorAbi;
import network.assay.contracts.bindings.abi.StakeManagerAbi;
import network.assay.contracts.bindings.abi.Structs;
import network.assay.contracts.bindings.abi.TimelockControllerAbi;
import network.assay.contracts.bindings.abi.TokenVaultAbi;
import network.assay.contracts.client.assay.CatalogCalls;
import network.assay.contracts.client.assay.ContractCall;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.assay.GovernanceRole;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.ModelNames;
import network.assay.contracts.protocol.ProtocolException;

/**
 * Decodes a proposal's calldata into a sentence. A rule applies only to the contract of the address
 * book that it names, so a call to a look-alike contract is shown as unknown.
 */
public final class CallText {
  private static final int LIST_MAX = Committee.SIZE_MAX;
  private static final FunctionType<?> VETO = RewardDistributorAbi.VetoCall.TYPE;

  private record Rule(String contract, Function<String, Optional<String>> text) {}

  private final Deployment at;
  private final List<Rule> rules = new ArrayList<>();

  public CallText(Deployment at) {
    this.at = at;
    addParameters();
    addFunds();
    addRoles();
    addCommittee();
    addModels();
    addModules();
    addMarkets();
    addTelemetry();
    addQuestions();
  }

  public String of(ContractCall outer) {
    ContractCall call = outer.forwardedBy(at.place("AccessManager")).orElse(outer);
    try {
      for (Rule rule : rules) {
        Optional<String> text =
            at.find(rule.contract())
                .filter(call.target()::equals)
                .flatMap(_ -> rule.text().apply(call.data()));
        if (text.isPresent()) {
          return text.get();
        }
      }
    } catch (ProtocolException malformed) {
      return "Malformed call to %s with the data %s".formatted(name(call.target()), call.data());
    }
    return "Unknown call to %s with the data %s".formatted(name(call.target()), call.data());
  }

  private void addParameters() {
    rule(
        "InferenceMarket",
        InferenceMarketAbi.NameCoordinatorCall.TYPE,
        c -> "Pay the default coordinator's fee to " + c.coordinator() + ".");
    rule(
        "InferenceMarket",
        InferenceMarketAbi.ResolveCall.TYPE,
        c ->
            "%s a window of %d responses of device %s."
                .formatted(c.refund() ? "Refund" : "Pay", c.terms().count(), c.terms().device()));
    rule("FeeRouter", FeeRouterAbi.SetSplitCall.TYPE, c -> split(c.split()));
    rule(
        "StakeManager",
        StakeManagerAbi.SetUnbondingDelayCall.TYPE,
        c -> set(Parameter.UNBONDING_DELAY, Units.duration(c.delayS())));
    rule(
        "TimelockController",
        TimelockControllerAbi.UpdateDelayCall.TYPE,
        c -> set(Parameter.TIMELOCK_DELAY, Units.duration(Bounds.narrow(63, c.newDelay()))));
    rule(
        "DisputeCourt",
        DisputeCourtAbi.NamePanelCall.TYPE,
        c -> set(Parameter.PANEL, Units.list(Bounds.atMost(LIST_MAX, c.members()))));
    rule(
        "Guardian",
        GuardianAbi.SetKeeperCall.TYPE,
        c -> set(Parameter.KEEPER, Units.list(List.of(c.keeper()))));
    rule(
        "RewardDistributor",
        RewardDistributorAbi.SetPublisherCall.TYPE,
        c -> set(Parameter.PUBLISHER, Units.list(List.of(c.publisher()))));
  }

  private void addFunds() {
    rule(
        "TokenVault",
        TokenVaultAbi.WithdrawCall.TYPE,
        c -> "Pay %s %s from the treasury.".formatted(name(c.to()), Units.dollars(c.amount())));
    rule("RewardDistributor", VETO, _ -> "Veto the pending reward root.");
    rule(
        "InsurancePool",
        InsurancePoolAbi.BurnSurplusCall.TYPE,
        _ -> "Burn the insurance pool's surplus.");
  }

  private void addTelemetry() {
    rule("SponsorPool", VETO, _ -> "Veto the pending root of sponsored rewards.");
    rule(
        "RewardDistributor",
        RewardDistributorAbi.FundCall.TYPE,
        c -> "Fund rewards with %s from the treasury.".formatted(Units.dollars(c.amount())));
    rule(
        "NetworkReports",
        NetworkReportsAbi.PublishClassCall.TYPE,
        c ->
            "Publish the device class \"%s\" with the file hash %s."
                .formatted(Units.printable(c.spec().name()), Keccak.hash(c.spec().file())));
  }

  private void addQuestions() {
    for (String router : List.of("AnswerRouter", "AnswerRouterV2")) {
      rule(
          router,
          AnswerRouterAbi.SetTermsCall.TYPE,
          c -> "Set the terms of %s: %s.".formatted(router, questionTerms(c.terms())));
    }
  }

  /** A router's fees and timeout, as a list. */
  public static String questionTerms(Structs.AnswerDeliveryTerms terms) {
    return "oracle fee %s, byte fee %s, gas fee %s, provider fee %s, timeout %s"
        .formatted(
            dollars(terms.oracleFee()),
            dollars(terms.byteFee()),
            dollars(terms.gasFee()),
            dollars(terms.providerFee()),
            Units.duration(terms.timeoutS()));
  }

  private static String dollars(long units) {
    return Units.dollars(BigInteger.valueOf(units));
  }

  private static String split(Structs.FeeRouterSplit split) {
    return "Split fees: %s to oracles, %s to insurance and %s to the treasury."
        .formatted(
            Units.percent(split.oracleBps()),
            Units.percent(split.insuranceBps()),
            Units.percent(split.treasuryBps()));
  }

  private void addRoles() {
    String timelock = "TimelockController";
    String manager = "AccessManager";
    rule(
        timelock,
        TimelockControllerAbi.GrantRoleCall.TYPE,
        c -> "Grant %s to %s.".formatted(role(timelock, c.role()), name(c.account())));
    rule(
        timelock,
        TimelockControllerAbi.RevokeRoleCall.TYPE,
        c -> "Revoke %s from %s.".formatted(role(timelock, c.role()), name(c.account())));
    rule(
        manager,
        AccessManagerAbi.GrantRoleCall.TYPE,
        c ->
            "Grant %s to %s, with a delay of %s."
                .formatted(
                    role(c.roleId()), name(c.account()), Units.duration(c.executionDelay())));
    rule(
        manager,
        AccessManagerAbi.RevokeRoleCall.TYPE,
        c -> "Revoke %s from %s.".formatted(role(c.roleId()), name(c.account())));
    rule(manager, AccessManagerAbi.SetTargetFunctionRoleCall.TYPE, this::functionRole);
  }

  private String functionRole(AccessManagerAbi.SetTargetFunctionRoleCall call) {
    List<String> selectors =
        Bounds.atMost(LIST_MAX, call.selectors()).stream()
            .map(each -> each.equals(VETO.selector()) ? "veto()" : each)
            .toList();
    return "Let %s call %s on %s without the timelock."
        .formatted(role(call.roleId()), String.join(", ", selectors), name(call.target()));
  }

  private void addCommittee() {
    String committee = "OracleCommittee";
    rule(committee, OracleCommitteeAbi.RotateCall.TYPE, CallText::rotation);
    rule(
        committee,
        OracleCommitteeAbi.RemoveKeyCall.TYPE,
        c -> "Remove the oracle key %s permanently.".formatted(c.key()));
    rule(
        committee,
        OracleCommitteeAbi.SetReporterCall.TYPE,
        c -> toggle(c.reporter(), c.may(), "the contracts that submit reports"));
    rule(
        committee,
        OracleCommitteeAbi.SetListenerCall.TYPE,
        c -> toggle(c.listener(), c.told(), "the contracts notified of rotations"));
  }

  private static String rotation(OracleCommitteeAbi.RotateCall call) {
    List<Address> keys = Bounds.atMost(LIST_MAX, call.keys());
    List<Bytes32> pins = Bounds.atMost(LIST_MAX, call.pins());
    StringBuilder text = new StringBuilder("Rotate to a committee of " + keys.size() + ":");
    for (int i = 0; i < keys.size(); i++) {
      text.append("\n  ")
          .append(keys.get(i))
          .append(':')
          .append(i < pins.size() ? pins.get(i) : "");
    }
    return text.toString();
  }

  private void addModels() {
    rule("ModelRegistry", ModelRegistryAbi.RegisterCall.TYPE, CallText::listing);
    rule(
        "ModelRegistry",
        ModelRegistryAbi.RevokeCall.TYPE,
        c ->
            "Revoke the entry of %s for the model %s."
                .formatted(name(c.registrar()), model(c.id())));
    rule(CatalogCalls.CONTRACT, ModelCatalogAbi.PublishCall.TYPE, this::publication);
  }

  private String publication(ModelCatalogAbi.PublishCall call) {
    byte[] manifest = Bounds.atMost(CatalogCalls.MANIFEST_BYTES_MAX, call.manifest());
    return "Publish for %s the manifest of %s, named \"%s\"."
        .formatted(
            name(call.registrar()), call.id(), Units.printable(ModelDrafts.nameOf(manifest)));
  }

  private static String listing(ModelRegistryAbi.RegisterCall call) {
    byte[] precision = Bounds.atMost(Bytes32.SIZE, call.profile().getBytes(UTF_8));
    Bytes32 id =
        Keccak.hash(
            "assay/model/v1".getBytes(UTF_8),
            call.weightsHash().toArray(),
            call.tokenizerHash().toArray(),
            precision);
    return "List the model %s in %s, with a tolerance of %s and a margin of %d."
        .formatted(
            model(id),
            Units.printable(call.profile()),
            BigDecimal.valueOf(call.bandPpb(), 9).stripTrailingZeros().toPlainString(),
            call.margin());
  }

  private void addModules() {
    rule(
        "TokenVault",
        TokenVaultAbi.AddModuleCall.TYPE,
        c -> "Add %s as a vault module, which can move all credit.".formatted(name(c.module())));
    rule(
        "StakeManager",
        StakeManagerAbi.AddModuleCall.TYPE,
        c ->
            "Add %s as a stake module that can %s stake."
                .formatted(name(c.module()), c.role() == 1 ? "lock" : "slash"));
    rule(
        "TokenVault",
        TokenVaultAbi.RetireModuleCall.TYPE,
        c -> "Retire the module %s in TokenVault.".formatted(name(c.module())));
    rule(
        "StakeManager",
        StakeManagerAbi.RetireModuleCall.TYPE,
        c -> "Retire the module %s in StakeManager.".formatted(name(c.module())));
    rule(
        "Guardian",
        GuardianAbi.SetMarketCall.TYPE,
        c -> toggle(c.market(), c.known(), "the markets that the keeper can pause"));
  }

  private void addMarkets() {
    for (String market : at.contracts().keySet()) {
      if (market.endsWith("Market")) {
        rule(
            market,
            JobMarketAbi.PauseNewJobsCall.TYPE,
            _ -> "Pause new jobs in " + market + " for seven days.");
        rule(
            market, JobMarketAbi.ResumeNewJobsCall.TYPE, _ -> "Resume new jobs in " + market + ".");
      }
    }
    rule(
        "Guardian",
        GuardianAbi.StopAllCall.TYPE,
        _ -> "Pause new jobs in every market for seven days.");
  }

  private <A> void rule(String contract, FunctionType<A> function, Function<A, String> text) {
    rules.add(new Rule(contract, data -> function.decode(data).map(text)));
  }

  private static String set(Parameter parameter, String value) {
    return "Set %s to %s.".formatted(parameter.key(), value);
  }

  private String toggle(Address account, boolean added, String list) {
    return (added ? "Add %s to %s." : "Remove %s from %s.").formatted(name(account), list);
  }

  private String role(long number) {
    return role("AccessManager", GovernanceRole.idOf(number));
  }

  private String role(String contract, Bytes32 id) {
    return Arrays.stream(GovernanceRole.values())
        .filter(role -> role.id().equals(id) && role.contract(at).equals(at.place(contract)))
        .map(role -> "the " + role.name().toLowerCase(Locale.ROOT).replace('_', ' ') + " role")
        .findFirst()
        .orElse("the role " + id);
  }

  private String name(Address address) {
    return at.contracts().entrySet().stream()
        .filter(each -> each.getValue().address().equals(address))
        .map(Map.Entry::getKey)
        .findFirst()
        .orElse(address.hex());
  }

  private static String model(Bytes32 id) {
    return ModelNames.of(id).orElse(id.hex());
  }
}
