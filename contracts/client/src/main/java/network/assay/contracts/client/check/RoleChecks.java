package network.assay.contracts.client.check;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import network.assay.contracts.bindings.abi.AccessManagerAbi;
import network.assay.contracts.bindings.abi.Bounds;
import network.assay.contracts.bindings.abi.FunctionType;
import network.assay.contracts.bindings.abi.GovernanceAbi;
import network.assay.contracts.bindings.abi.GuardianAbi;
import network.assay.contracts.bindings.abi.OracleCommitteeAbi;
import network.assay.contracts.bindings.abi.RewardDistributorAbi;
import network.assay.contracts.bindings.abi.StakeManagerAbi;
import network.assay.contracts.bindings.abi.TokenVaultAbi;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.CheckResult;
import network.assay.contracts.client.assay.ContractReader;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.assay.GovernanceRole;
import network.assay.contracts.client.deploy.UpgradeProposals;
import network.assay.contracts.client.governance.GovernanceHistory;
import network.assay.contracts.client.governance.Proposal;
import network.assay.contracts.client.governance.Proposals;
import network.assay.contracts.client.governance.Units;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;

/**
 * Checks who holds each role and which modules exist. The timelock may change these, but not in a
 * way that lets later changes bypass it.
 */
final class RoleChecks {
  private static final int GUARDED_MARKETS_MAX = 8;

  private record Check(String name, Consumer<RoleChecks> body) {}

  private static final List<Check> CHECKS =
      List.of(
          new Check("governance", RoleChecks::governance),
          new Check("roles of the access manager", RoleChecks::manager),
          new Check("what roles may call", RoleChecks::functions),
          new Check("roles of the timelock", RoleChecks::timelock),
          new Check("pending proposals", RoleChecks::pendingProposals),
          new Check("modules of the vault", RoleChecks::vaultModules),
          new Check("modules of the stake manager", RoleChecks::stakeModules),
          new Check("markets of the guardian", RoleChecks::guardian));

  private final AssayContracts contracts;
  private final Deployment at;
  private final ContractReader reader;
  private final GovernanceHistory history;
  private final EnactedChanges enacted;
  private final Findings findings;

  RoleChecks(
      AssayContracts contracts,
      ContractReader reader,
      GovernanceHistory history,
      EnactedChanges enacted,
      Findings findings) {
    this.contracts = contracts;
    this.at = contracts.deployment();
    this.reader = reader;
    this.history = history;
    this.enacted = enacted;
    this.findings = findings;
  }

  void run() {
    CHECKS.forEach(check -> findings.guarded(check.name(), () -> check.body().accept(this)));
  }

  /** What is left out where the history cannot be read. */
  static String names() {
    return CHECKS.stream().map(Check::name).collect(Collectors.joining(", "));
  }

  private void governance() {
    Address governance = at.place("Governance");
    Address manager = reader.read(governance, GovernanceAbi.manager());
    findings.equal("Governance.manager", manager.hex(), at.place("AccessManager").hex());
    Address timelock = reader.read(governance, GovernanceAbi.timelock());
    findings.equal("Governance.timelock", timelock.hex(), at.place("TimelockController").hex());
  }

  private void manager() {
    Address timelock = at.place("TimelockController");
    Map<Bytes32, Set<Address>> got = history.holdersByRole(at.place("AccessManager"));
    fixed(
        "administrators of the access manager", take(got, GovernanceRole.MANAGER_ADMIN), timelock);
    Set<Address> rotators = take(got, GovernanceRole.ROTATOR);
    role("rotators", GovernanceRole.ROTATOR, rotators, withTimelock("rotator"));
    role(
        "emergency",
        GovernanceRole.EMERGENCY,
        take(got, GovernanceRole.EMERGENCY),
        withTimelock("emergency"));
    got.forEach((role, accounts) -> findings.equal("role " + role, text(accounts), "[]"));
    rotators.stream()
        .filter(each -> !each.equals(timelock))
        .forEach(each -> findings.add(rotationDelay(each)));
  }

  private List<Address> withTimelock(String argument) {
    return Stream.of(
            at.place("TimelockController"), Address.fromHex(at.argument("Governance", argument)))
        .filter(each -> !each.isZero())
        .toList();
  }

  /** A reduction takes effect only after the difference has passed, so a longer delay is normal. */
  private CheckResult rotationDelay(Address rotator) {
    String check = "the rotator's delay, seconds";
    long gotS = contracts.governance().rotationDelayS(rotator);
    long wantS =
        enacted
            .rotationDelayS(rotator)
            .orElseGet(() -> Long.parseLong(at.argument("Governance", "rotationDelayS")));
    return gotS >= Math.max(1, wantS)
        ? new CheckResult.Accepted(check, "" + gotS)
        : new CheckResult.Rejected(check, "" + gotS, "" + Math.max(1, wantS));
  }

  /** Any other function that a role may call would bypass the timelock. */
  private void functions() {
    Map<String, String> got = new TreeMap<>();
    history
        .events(at.place("AccessManager"), AccessManagerAbi.TargetFunctionRoleUpdated.TYPE)
        .forEach(
            e -> got.put(e.target() + " " + e.selector(), GovernanceRole.idOf(e.roleId()).hex()));
    got.values().removeIf(GovernanceRole.MANAGER_ADMIN.id().hex()::equals);
    String rotator = GovernanceRole.ROTATOR.id().hex();
    String emergency = GovernanceRole.EMERGENCY.id().hex();
    Map<String, String> want = new TreeMap<>();
    want.put(function(at.committee(), OracleCommitteeAbi.RotateCall.TYPE), rotator);
    want.put(function(at.committee(), OracleCommitteeAbi.RotateSchemeCall.TYPE), rotator);
    want.put(function(at.committee(), OracleCommitteeAbi.RemoveKeyCall.TYPE), emergency);
    want.put(
        function(at.place("RewardDistributor"), RewardDistributorAbi.VetoCall.TYPE), emergency);
    // A function that only the timelock may call is safe. KnownFaults reports a missing veto.
    want.keySet().retainAll(got.keySet());
    findings.equal("what roles may call", got.toString(), want.toString());
  }

  private static String function(Address contract, FunctionType<?> function) {
    return contract + " " + function.selector();
  }

  private void timelock() {
    Address timelock = at.place("TimelockController");
    Map<Bytes32, Set<Address>> got = history.holdersByRole(timelock);
    List<Address> deployed = list("Governance", "proposers");
    fixed("administrators of the timelock", take(got, GovernanceRole.TIMELOCK_ADMIN), timelock);
    required("proposers", GovernanceRole.PROPOSER, take(got, GovernanceRole.PROPOSER), deployed);
    role("cancellers", GovernanceRole.CANCELLER, take(got, GovernanceRole.CANCELLER), deployed);
    // The zero address stands for every account.
    required(
        "executors",
        GovernanceRole.EXECUTOR,
        take(got, GovernanceRole.EXECUTOR),
        List.of(Address.ZERO));
    got.forEach((role, accounts) -> findings.equal("timelock role " + role, text(accounts), "[]"));
  }

  private static Set<Address> take(Map<Bytes32, Set<Address>> holders, GovernanceRole role) {
    return Objects.requireNonNullElse(holders.remove(role.id()), Set.of());
  }

  /** A role whose holder not even the timelock may change. */
  private void fixed(String check, Set<Address> got, Address want) {
    findings.equal(check, text(got), text(List.of(want)));
  }

  private void required(
      String check, GovernanceRole role, Set<Address> got, List<Address> deployed) {
    if (got.isEmpty()) {
      findings.add(new CheckResult.Rejected(check, "[]", "an account, or nothing can be changed"));
    } else {
      role(check, role, got, deployed);
    }
  }

  private void role(String check, GovernanceRole role, Set<Address> got, List<Address> deployed) {
    Set<Address> want = enacted.holders(role.contract(at), role.id(), deployed);
    if (!want.containsAll(got)) {
      findings.equal(check, text(got), text(want));
    } else if (!got.containsAll(want)) {
      findings.add(
          new CheckResult.Noted(
              check, text(got) + "; " + text(without(want, got)) + " no longer holds the role"));
    } else {
      boolean changed = !want.equals(Set.copyOf(deployed));
      findings.add(
          new CheckResult.Accepted(
              check, text(got) + (changed ? ", set through the timelock" : "")));
    }
  }

  /** Proposals never expire, so one from before a longer delay would bypass that delay. */
  private void pendingProposals() {
    long delayS = contracts.governance().timelockDelayS();
    for (Proposal each :
        new Proposals(contracts.rpc(), at).pendingWithDelayBelow(history, delayS)) {
      findings.add(
          new CheckResult.Rejected(
              "pending proposal " + each.id(),
              "a shorter delay than today's " + Units.duration(delayS),
              "its cancellation with assay governance cancel " + each.id()));
    }
  }

  private void vaultModules() {
    List<Address> deployed = new ArrayList<>(list("TokenVault", "modules"));
    deployed.addAll(List.of(at.stake(), at.firstMarket(), at.firstSettlement()));
    at.find("SignedWithdrawals").ifPresent(deployed::add);
    modules(
        "modules of the vault",
        at.vault(),
        history.events(at.vault(), TokenVaultAbi.ModuleAdded.TYPE).stream()
            .map(TokenVaultAbi.ModuleAdded::module)
            .toList(),
        withUpgrade(deployed, UpgradeProposals.VAULT_MODULES));
  }

  private void stakeModules() {
    modules(
        "modules of the stake manager",
        at.stake(),
        history.events(at.stake(), StakeManagerAbi.StakeModuleAdded.TYPE).stream()
            .map(StakeManagerAbi.StakeModuleAdded::module)
            .toList(),
        withUpgrade(list("StakeManager", "markets"), UpgradeProposals.STAKE_MODULES));
  }

  private void guardian() {
    Address guardian = at.place("Guardian");
    List<Address> got =
        Bounds.atMost(GUARDED_MARKETS_MAX, reader.read(guardian, GuardianAbi.markets()));
    modules(
        "markets of the guardian",
        guardian,
        got,
        withUpgrade(list("Guardian", "markets"), UpgradeProposals.MARKETS));
  }

  /** The address book has no code hash for a module that was added later, so it is pointed out. */
  private void modules(String check, Address registry, List<Address> got, List<Address> listed) {
    Set<Address> want = enacted.modules(registry, listed);
    Set<Address> unlisted = without(want, listed);
    if (want.equals(Set.copyOf(got)) && !unlisted.isEmpty()) {
      findings.add(
          new CheckResult.Noted(
              check,
              "The timelock added %s, which this address book does not list. Review that code."
                  .formatted(text(unlisted))));
    } else {
      findings.equal(check, text(got), text(want));
    }
  }

  /** The addresses that a constructor was given, and those that an upgrade added later. */
  private List<Address> withUpgrade(List<Address> first, List<String> addedNames) {
    List<Address> all = new ArrayList<>(first);
    all.addAll(at.allInferenceMarkets());
    if (at.isUpgraded()) {
      addedNames.forEach(name -> at.find(name).ifPresent(all::add));
    }
    return all;
  }

  private static Set<Address> without(Set<Address> all, Collection<Address> excluded) {
    Set<Address> rest = new HashSet<>(all);
    rest.removeAll(excluded);
    return rest;
  }

  private static String text(Collection<Address> accounts) {
    return accounts.stream().map(Address::hex).distinct().sorted().toList().toString();
  }

  /** An argument that the address book shows as "[0x…, 0x…]". */
  private List<Address> list(String contract, String argument) {
    return Arrays.stream(at.argument(contract, argument).split("[\\[\\], ]+"))
        .filter(each -> !each.isEmpty())
        .map(Address::fromHex)
        .filter(each -> !each.isZero())
        .toList();
  }
}
