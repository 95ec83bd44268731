package network.assay.contracts.client.check;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import network.assay.contracts.bindings.abi.Call;
import network.assay.contracts.bindings.abi.DisputeCourtAbi;
import network.assay.contracts.bindings.abi.JobMarketAbi;
import network.assay.contracts.bindings.abi.OracleCommitteeAbi;
import network.assay.contracts.bindings.abi.SettlementAbi;
import network.assay.contracts.bindings.abi.StakeManagerAbi;
import network.assay.contracts.bindings.abi.TestDollarAbi;
import network.assay.contracts.bindings.abi.TokenVaultAbi;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.CheckResult;
import network.assay.contracts.client.assay.ContractReader;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.assay.MarketParams;
import network.assay.contracts.client.governance.GovernanceHistory;
import network.assay.contracts.client.governance.internal.Pauses;
import network.assay.contracts.client.governance.internal.TimelockDelay;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.rpc.RpcException;
import network.assay.contracts.client.rpc.RpcNode;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.Hex;
import network.assay.contracts.protocol.Keccak;

/**
 * Checks the deployment that an address book describes: its code, wiring, signing domains,
 * parameters, roles and committee. It sends no transactions, and compares two endpoints if two are
 * configured. {@link LivenessCheck} checks the network's current operation.
 */
public final class DeploymentCheck {
  /** A parsing limit, well above the 24,576 bytes that EIP-170 allows. */
  private static final int CODE_BYTES_MAX = 1 << 16;

  private final RpcEndpoints rpc;
  private final Deployment at;
  private final ContractReader reader;
  private final AssayContracts contracts;
  private final Findings findings = new Findings();

  private DeploymentCheck(RpcEndpoints rpc, Deployment at) {
    this.rpc = rpc;
    this.at = at;
    this.reader = new ContractReader(rpc);
    this.contracts = new AssayContracts(rpc, at);
  }

  /** Runs all checks. If a core contract has no code, the remaining checks are skipped. */
  public static List<CheckResult> run(RpcEndpoints rpc, Deployment at) {
    return run(rpc, at, false);
  }

  /** Runs all checks. With {@code allEvents}, reads governance logs however long that takes. */
  public static List<CheckResult> run(RpcEndpoints rpc, Deployment at, boolean allEvents) {
    DeploymentCheck check = new DeploymentCheck(rpc, at);
    check.findings.equal("chain id", Long.toString(rpc.chainId()), Long.toString(at.chainId()));
    if (check.allHaveCode()) {
      check.codeHashes();
      check.wiring();
      check.domains();
      check.governed(allEvents);
      check.bounds();
      new CommitteeChecks(check.contracts, check.reader, check.findings).able();
      new AppealChecks(check.contracts, rpc, check.findings).run();
      check.findings.ask("new jobs", check::newJobs);
      new KnownFaults(check.contracts, check.reader, check.findings).run();
    }
    return check.findings.all();
  }

  /** Checks only that the chain's contracts are those of the address book. Reads no logs. */
  public static List<CheckResult> identity(RpcEndpoints rpc, Deployment at) {
    DeploymentCheck check = new DeploymentCheck(rpc, at);
    if (check.allHaveCode()) {
      check.codeHashes();
      check.wiring();
      check.domains();
    }
    return check.findings.all();
  }

  /** Checks that parameters, roles and vault modules are as deployed, or as governance set them. */
  private void governed(boolean allEvents) {
    if (at.find("Governance").isEmpty()) {
      findings.add(
          new CheckResult.Inconclusive(
              "roles", "the address book has no Governance, so roles were not checked"));
      new ParameterChecks(reader, Optional.empty(), findings).run(at);
      return;
    }
    findings.ask("timelock delay", this::timelockDelay);
    Optional<GovernanceHistory> history = history(allEvents);
    Optional<EnactedChanges> enacted = history.map(all -> new EnactedChanges(all.executedCalls()));
    new ParameterChecks(reader, enacted, findings).run(at);
    history.ifPresent(
        all -> new RoleChecks(contracts, reader, all, enacted.orElseThrow(), findings).run());
  }

  private Optional<GovernanceHistory> history(boolean allEvents) {
    try {
      Optional<GovernanceHistory> history =
          allEvents
              ? Optional.of(GovernanceHistory.read(rpc, at, at.deployBlock()))
              : GovernanceHistory.readIfAffordable(rpc, at);
      if (history.isEmpty()) {
        findings.add(
            new CheckResult.Noted(
                "roles",
                "Roles and modules were NOT checked, because this endpoint serves too few blocks of"
                    + " events for each request. Use another, or run doctor with --all-events."
                    + " Skipped: "
                    + RoleChecks.names()
                    + "."));
      }
      return history;
    } catch (RpcException e) {
      findings.add(new CheckResult.Inconclusive("roles", String.valueOf(e.getMessage())));
      return Optional.empty();
    }
  }

  private Map<String, Address> places() {
    Map<String, Address> places = new TreeMap<>();
    places.put("token", at.token());
    places.put("devices", at.devices());
    places.put("committee", at.committee());
    places.put("vault", at.vault());
    places.put("stake", at.stake());
    places.put("market", at.market());
    places.put("settlement", at.settlement());
    return places;
  }

  private boolean allHaveCode() {
    int before = findings.all().size();
    places().forEach((name, address) -> findings.ask("code of " + name, () -> code(name, address)));
    List<CheckResult> all = findings.all();
    return all.subList(before, all.size()).stream().noneMatch(CheckResult::isBad);
  }

  private CheckResult code(String name, Address address) {
    String code = codeAt(name, address);
    return code.length() > 2
        ? new CheckResult.Accepted(
            "code of " + name, (code.length() / 2 - 1) + " bytes at " + address)
        : new CheckResult.Rejected(
            "code of " + name,
            "none at " + address,
            "a contract; is this the chain of the address book?");
  }

  private String codeAt(String name, Address address) {
    return rpc.compareRead(
        "the code of " + name, q -> q.node().code(address.hex(), q.blockNumber()));
  }

  /** Compares each contract's code hash, which covers its immutables, with the address book. */
  private void codeHashes() {
    if (at.contracts().isEmpty()) {
      findings.add(
          new CheckResult.Inconclusive(
              "code hashes", "the address book lists no contracts: nothing was compared"));
    }
    at.contracts()
        .forEach((name, each) ->
            findings.ask(
                "code hash of " + name,
                () ->
                    Findings.equality(
                        "code hash of " + name,
                        Keccak.hash(Hex.decode(codeAt(name, each.address()), CODE_BYTES_MAX)).hex(),
                        each.codeHash().hex())));
  }

  private void wiring() {
    wire("vault", at.vault(), TokenVaultAbi.token(), at.token());
    wire("vault", at.vault(), TokenVaultAbi.stake(), at.stake());
    wire("vault", at.vault(), TokenVaultAbi.market(), at.firstMarket());
    wire("vault", at.vault(), TokenVaultAbi.settlement(), at.firstSettlement());
    wire("stake", at.stake(), StakeManagerAbi.vault(), at.vault());
    wire("stake", at.stake(), StakeManagerAbi.market(), at.firstMarket());
    wire("stake", at.stake(), StakeManagerAbi.settlement(), at.firstSettlement());
    wire("market", at.market(), JobMarketAbi.vault(), at.vault());
    wire("market", at.market(), JobMarketAbi.stake(), at.stake());
    wire("market", at.market(), JobMarketAbi.devices(), at.devices());
    wire("market", at.market(), JobMarketAbi.committee(), at.committee());
    wire("market", at.market(), JobMarketAbi.settlement(), at.settlement());
    wire("settlement", at.settlement(), SettlementAbi.stake(), at.stake());
    wire("settlement", at.settlement(), SettlementAbi.market(), at.market());
    wire("settlement", at.settlement(), SettlementAbi.committee(), at.committee());
    at.find("DisputeCourt")
        .ifPresentOrElse(
            court -> wire("settlement", at.settlement(), SettlementAbi.court(), court),
            () ->
                findings.add(
                    new CheckResult.Noted(
                        "disputes",
                        "the address book has no DisputeCourt: a quorum's verdict stands once its window ends")));
  }

  private void wire(String name, Address contract, Call<Address> getter, Address want) {
    compare(name + "." + getter.function(), contract, getter, want);
  }

  /** Checks the EIP-712 domains. A wrong name or version would invalidate every signature. */
  private void domains() {
    Eip712Domain vault = Eip712Domain.assay(at.chainId(), at.vault());
    compare(
        "vault's signing domain", at.vault(), TokenVaultAbi.domainSeparator(), vault.separator());
    compare(
        "token's signing domain",
        at.token(),
        TestDollarAbi.DOMAIN_SEPARATOR(),
        at.tokenDomain().separator());
  }

  private <R> void compare(String check, Address contract, Call<R> getter, R want) {
    findings.ask(
        check, () -> Findings.equality(check, "" + reader.read(contract, getter), "" + want));
  }

  private void bounds() {
    findings.ask(
        "unbonding delay",
        () -> {
          MarketParams p = contracts.market().params();
          long unbondingS = reader.read(at.stake(), StakeManagerAbi.unbondingDelayS());
          long longestS = p.longestJobS() + disputeS();
          return unbondingS > longestS
              ? new CheckResult.Accepted(
                  "unbonding delay",
                  unbondingS + " s, a job and its dispute may take " + longestS + " s")
              : new CheckResult.Rejected(
                  "unbonding delay",
                  unbondingS + " s",
                  "more than " + longestS + " s, or stake can leave before a verdict");
        });
    findings.ask(
        "overlap of committees",
        () -> {
          long want = contracts.market().params().overlapS() - 1;
          long got = reader.read(at.committee(), OracleCommitteeAbi.overlapS());
          return got >= want
              ? new CheckResult.Accepted("overlap of committees", got + " s")
              : new CheckResult.Rejected(
                  "overlap of committees",
                  got + " s",
                  "at least " + want + " s, or a job's committee retires before its report");
        });
  }

  private long disputeS() {
    return at.find("DisputeCourt")
        .map(court -> reader.read(court, DisputeCourtAbi.params()))
        .map(court -> Math.max(court.answerWindowS(), court.voteWindowS()) + court.graceS())
        .orElse(0L);
  }

  private CheckResult newJobs() {
    return Pauses.read(contracts)
        .at(rpc.read("the head", RpcNode::head).timestampS())
        .notice()
        .<CheckResult>map(notice -> new CheckResult.Noted("new jobs", notice))
        .orElseGet(() -> new CheckResult.Accepted("new jobs", "open"));
  }

  private CheckResult timelockDelay() {
    TimelockDelay delay = new TimelockDelay(contracts.governance().timelockDelayS());
    return delay.isShort()
        ? new CheckResult.Noted("timelock delay", delay.text())
        : new CheckResult.Accepted("timelock delay", delay.text());
  }
}
