package network.assay.contracts.client.check;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.CheckResult;
import network.assay.contracts.client.assay.ContractReader;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.governance.Units;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.rpc.RpcNode;
import network.assay.contracts.protocol.Address;

/**
 * Checks that a deployment is currently operating: the committee's stake and reports, the vault's
 * solvency, and the gas balances of the accounts that must send transactions.
 */
public final class LivenessCheck {
  private final RpcEndpoints rpc;
  private final Deployment at;
  private final Limits limits;
  private final AssayContracts contracts;
  private final Findings findings = new Findings();
  private final CommitteeChecks committee;

  /**
   * The required gas balance, and the accounts to check.
   *
   * @param gasMin the minimum balance in wei of an account that sends transactions
   * @param payers the accounts to check besides the oracles, such as coordinators and relayers
   */
  public record Limits(BigInteger gasMin, List<Address> payers) {
    public Limits {
      payers = List.copyOf(payers);
    }
  }

  private LivenessCheck(RpcEndpoints rpc, Deployment at, Limits limits) {
    this.rpc = rpc;
    this.at = at;
    this.limits = limits;
    this.contracts = new AssayContracts(rpc, at);
    this.committee = new CommitteeChecks(contracts, new ContractReader(rpc), findings);
  }

  /** Runs all checks. Call it only after {@link DeploymentCheck} has found the contracts' code. */
  public static List<CheckResult> run(RpcEndpoints rpc, Deployment at, Limits limits) {
    LivenessCheck check = new LivenessCheck(rpc, at, limits);
    check.findings.guarded(
        "the chain's time",
        () -> {
          long nowS = rpc.read("the head", RpcNode::head).timestampS();
          check.committee.overlap(nowS);
          check.committee.bonds(nowS, check.deployedS());
          check.committee.reports(rpc, nowS);
        });
    check.vault();
    check.gas();
    return check.findings.all();
  }

  private long deployedS() {
    // Skip block 0, because the genesis block's timestamp is arbitrary, and often 0.
    return rpc.header(Math.max(1, at.deployBlock())).timestampS();
  }

  /** Checks that the vault holds enough tokens for all burned funds and contract balances. */
  private void vault() {
    findings.ask(
        "vault's tokens",
        () -> {
          Set<Address> modules = new TreeSet<>((a, b) -> a.hex().compareTo(b.hex()));
          modules.addAll(List.of(at.stake(), at.market(), at.settlement()));
          at.contracts().values().forEach(each -> modules.add(each.address()));
          BigInteger owed = contracts.money().burned();
          for (Address module : modules) {
            owed = owed.add(contracts.money().ledger(module)).add(contracts.money().credit(module));
          }
          BigInteger has = contracts.money().tokenBalance(at.vault());
          return has.compareTo(owed) >= 0
              ? new CheckResult.Accepted(
                  "vault's tokens", has + " units, of which ledgers and burned are " + owed)
              : new CheckResult.Rejected(
                  "vault's tokens", has + " units", "at least " + owed + ": funds are missing");
        });
  }

  private void gas() {
    findings.guarded(
        "oracles' coins",
        () -> {
          List<Address> all = new ArrayList<>(committee.seated());
          all.forEach(
              key -> findings.ask("coins of oracle " + key, () -> gasBalance("oracle", key)));
        });
    limits
        .payers()
        .forEach(
            payer -> findings.ask("coins of payer " + payer, () -> gasBalance("payer", payer)));
  }

  private CheckResult gasBalance(String what, Address account) {
    BigInteger has = rpc.compareBalance(account.hex());
    String check = "coins of " + what + " " + account;
    return has.compareTo(limits.gasMin()) >= 0
        ? new CheckResult.Accepted(check, Units.eth(has))
        : new CheckResult.Rejected(
            check,
            Units.eth(has),
            "at least " + Units.eth(limits.gasMin()) + ": it will soon run out of gas");
  }
}
