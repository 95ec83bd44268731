package network.assay.contracts.cli.stake;

import static network.assay.contracts.service.Amounts.dollars;

import java.math.BigInteger;
import java.time.Instant;
import java.util.Optional;
import network.assay.contracts.bindings.abi.StakeManagerAbi;
import network.assay.contracts.client.assay.CommitteeCalls;
import network.assay.contracts.client.assay.ContractReader;
import network.assay.contracts.client.assay.DelegationCalls;
import network.assay.contracts.client.assay.DelegationCalls.Backing;
import network.assay.contracts.client.assay.DelegationCalls.Delegation;
import network.assay.contracts.client.assay.MoneyCalls;
import network.assay.contracts.client.assay.OracleStakeCalls;
import network.assay.contracts.client.governance.Units;
import network.assay.contracts.client.send.TxIntent;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.wallet.Operation;
import network.assay.contracts.service.wallet.Vault;

/** The changes to stake. Each refuses what cannot work before its first transaction. */
final class Staking {
  /** The one transaction of an operation that must not be repeated. */
  private static final String CHANGE = "change stake";

  private final Operation operation;
  private final Address account;
  private final MoneyCalls money;
  private final DelegationCalls delegations;
  private final Vault vault;

  Staking(Operation operation) {
    this.operation = operation;
    this.account = operation.account();
    this.money = operation.chain().money();
    this.delegations = operation.chain().delegations();
    this.vault = new Vault(operation);
  }

  void add(BigInteger amount) {
    if (operation.isDone(CHANGE)) {
      return;
    }
    vault.ensureCredit(amount);
    operation.send(CHANGE, "Staking " + dollars(amount) + ".", id -> money.addStake(id, amount));
  }

  /**
   * Starts the unbonding delay.
   *
   * @param requested empty for all stake that is not locked
   */
  void unbond(Optional<BigInteger> requested) {
    if (operation.isDone(CHANGE)) {
      return;
    }
    vault.claim();
    MoneyCalls.Stake stake = money.stake(account);
    BigInteger own = stake.staked().subtract(stake.unbonding());
    if (stake.staked().signum() == 0) {
      throw new ConfigProblem(
          "%s has no stake. Name the key that staked with --key, or use assay stake undelegate for delegated stake."
              .formatted(account));
    }
    BigInteger free = own.min(money.freeStake(account));
    BigInteger amount = requested.orElse(free);
    if (amount.signum() == 0 || amount.compareTo(free) > 0) {
      throw new ConfigProblem(
          "%s can unbond only %s: it has staked %s, and jobs and bonds have locked %s."
              .formatted(account, dollars(free), dollars(own), dollars(stake.locked())));
    }
    operation.send(
        CHANGE, "Unbonding " + dollars(amount) + ".", id -> money.requestUnbonding(id, amount));
  }

  void rebond() {
    if (money.stake(account).availableAt() != 0) {
      sendToManager("Cancelling the unbonding.", StakeManagerAbi.cancelUnbonding().data());
    }
  }

  /**
   * The contract takes one request at a time, and refuses a key of the current committee.
   *
   * @param resigns whether such a key first leaves every committee
   */
  OracleStakeCalls.Bond unbondOracle(Address key, boolean resigns) {
    OracleStakeCalls stake = operation.chain().contracts().oracleStake();
    OracleStakeCalls.Bond bond = stake.bond(key);
    if (!bond.operator().equals(account)) {
      throw new ConfigProblem(
          "%s has no stake for oracle %s. Use its operator's key.".formatted(account, key));
    }
    if (isSeated(key)) {
      if (!resigns) {
        throw new ConfigProblem(
            "%s is in the committee. Ask the team for a rotation, or add --resign to remove it permanently."
                .formatted(key));
      }
      operation.send("resign", "Removing the key from the committee.", id -> stake.resign(id, key));
    }
    if (!resigns) {
      operation.progress("Keep its node running until assay oracle status shows no overlap.");
    }
    if (bond.availableAt() == 0) {
      operation.send(
          CHANGE,
          "Unbonding " + dollars(bond.staked()) + ".",
          id -> stake.requestUnbonding(id, key, bond.staked()));
    }
    return stake.bond(key);
  }

  private boolean isSeated(Address key) {
    CommitteeCalls calls = operation.chain().contracts().committee();
    return calls.committee(calls.currentEpoch()).keys().contains(key) && !calls.isRemoved(key);
  }

  void delegate(Address provider, BigInteger amount) {
    if (operation.isDone(CHANGE)) {
      return;
    }
    if (provider.equals(account)) {
      throw new ConfigProblem("An account cannot delegate to itself. Use assay stake add.");
    }
    Backing backing = delegations.backing(provider);
    BigInteger room = backing.capacity().subtract(backing.delegated()).max(BigInteger.ZERO);
    if (amount.compareTo(room) > 0) {
      throw new ConfigProblem(
          "%s can take only %s more in delegations, because its own stake is %s. Delegate less, or to a provider with more stake."
              .formatted(provider, dollars(room), dollars(backing.own())));
    }
    vault.ensureCredit(amount);
    operation.send(
        CHANGE,
        "Delegating " + dollars(amount) + ".",
        id -> delegations.delegate(id, provider, amount));
  }

  /**
   * Starts the unbonding delay of delegated stake.
   *
   * @param requested empty for all of it
   */
  void undelegate(Address provider, Optional<BigInteger> requested) {
    if (operation.isDone(CHANGE)) {
      return;
    }
    Delegation held = delegations.delegation(provider, account);
    BigInteger amount = requested.orElse(held.amount());
    if (amount.signum() == 0 || amount.compareTo(held.amount()) > 0) {
      throw new ConfigProblem(
          "%s has delegated only %s to %s.".formatted(account, dollars(held.amount()), provider));
    }
    BigInteger shares = held.shares().multiply(amount).divide(held.amount());
    operation.send(
        CHANGE,
        "Undelegating " + dollars(amount) + ".",
        id -> delegations.undelegate(id, provider, shares));
  }

  /**
   * Moves unbonded stake to the recipient, together with the account's other vault credit.
   *
   * @param provider to whom the stake was delegated; empty for the account's own stake
   * @return the amount that went to the recipient
   */
  BigInteger withdraw(Optional<Address> provider, Address recipient) {
    if (!operation.isDone(CHANGE)) {
      requireUnbonded(
          provider
              .map(to -> delegations.delegation(to, account).availableAt())
              .orElseGet(() -> money.stake(account).availableAt()));
      operation.send(
          CHANGE,
          "Releasing the unbonded stake.",
          id ->
              provider
                  .map(to -> delegations.withdrawUndelegated(id, to))
                  .orElseGet(() -> money.withdrawUnbonded(id)));
    }
    return vault.withdrawAll(recipient);
  }

  private void requireUnbonded(long availableAt) {
    if (availableAt == 0) {
      throw new ConfigProblem(
          "No stake is unbonding. Start with assay stake unbond, or name --provider for delegated stake.");
    }
    if (availableAt > operation.chain().nowS()) {
      throw new ConfigProblem(
          "The stake is unbonding until %s. Run this command again then."
              .formatted(Instant.ofEpochSecond(availableAt)));
    }
  }

  /** The provider's commission returns to its credit. */
  void payDelegators(BigInteger amount) {
    if (operation.isDone(CHANGE)) {
      return;
    }
    if (delegations.backing(account).delegated().signum() == 0) {
      throw new ConfigProblem("Nobody has delegated to " + account + ".");
    }
    vault.ensureCredit(amount);
    sendToManager(
        "Paying delegators " + dollars(amount) + ".",
        StakeManagerAbi.rewardDelegators(account, amount).data());
  }

  /** Returns the chain time from which the commission applies. */
  long announceCommission(int bps) {
    Address manager = operation.chain().deployment().stake();
    ContractReader reader = new ContractReader(operation.chain().rpc());
    int bpsMax = reader.read(manager, StakeManagerAbi.COMMISSION_BPS_MAX());
    if (bps > bpsMax) {
      throw new ConfigProblem("The commission can be at most " + Units.percent(bpsMax) + ".");
    }
    // Announcing the same again would restart its delay.
    var before = reader.read(manager, StakeManagerAbi.commissionOf(account));
    if (before.nextFrom() == 0 || before.nextBps() != bps) {
      sendToManager("Announcing the commission.", StakeManagerAbi.announceCommission(bps).data());
    }
    return reader.read(manager, StakeManagerAbi.commissionOf(account)).nextFrom();
  }

  private void sendToManager(String text, String call) {
    Address manager = operation.chain().deployment().stake();
    operation.send(CHANGE, text, id -> TxIntent.call(id, manager, call));
  }
}
