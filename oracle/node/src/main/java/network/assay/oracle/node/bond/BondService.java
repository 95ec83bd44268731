package network.assay.oracle.node.bond;

import java.math.BigInteger;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.MoneyCalls;
import network.assay.contracts.client.assay.OracleStakeCalls;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.send.TransactionSender;
import network.assay.contracts.client.send.TxIntent;
import network.assay.contracts.client.send.TxOutcome;
import network.assay.contracts.client.sign.EcdsaSigner;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.OracleRegistration;
import network.assay.oracle.node.error.OracleProblem;

/**
 * Brings an oracle's stake to a target. It reads the chain's state, sends the next transaction (a
 * step), and repeats.
 *
 * <p>A crash cannot cause a double payment. A step's id includes the operator's account nonce, so a
 * step that was not mined gets the same id again and the transaction sender recognises it. A step
 * that was mined already shows in the chain's state, which is read after the nonce.
 */
public final class BondService {
  private static final long CONSENT_S = 3_600;
  private static final int STEPS_MAX = 8;

  private final RpcEndpoints rpc;
  private final AssayContracts contracts;
  private final EcdsaSigner key;
  private final Address operator;
  private final Address recipient;

  /**
   * Creates a service for one oracle key.
   *
   * @param key the oracle's key, which signs its consent to being registered by {@code operator}
   * @param recipient the address that receives withdrawals
   */
  public BondService(
      RpcEndpoints rpc,
      AssayContracts contracts,
      EcdsaSigner key,
      Address operator,
      Address recipient) {
    this.rpc = rpc;
    this.contracts = contracts;
    this.key = key;
    this.operator = operator;
    this.recipient = recipient;
  }

  public BondState state() {
    MoneyCalls money = contracts.money();
    OracleStakeCalls stake = contracts.oracleStake();
    return new BondState(
        operator,
        key.address(),
        stake.bond(key.address()),
        stake.params(),
        money.tokenBalance(operator),
        money.allowance(operator, contracts.deployment().vault()),
        money.credit(operator),
        sits(key.address()),
        rpc.read("the head", node -> node.head()).timestampS());
  }

  /** Whether the key is listed in the current committee and has not been removed from it. */
  private boolean sits(Address who) {
    return contracts
            .committee()
            .committee(contracts.committee().currentEpoch())
            .keys()
            .contains(who)
        && !contracts.committee().isRemoved(who);
  }

  /** Whether the current committee still has a quorum of members without this oracle's key. */
  public boolean isSpared() {
    Committee committee = contracts.committee().committee(contracts.committee().currentEpoch());
    long others =
        committee.keys().stream()
            .filter(each -> !each.equals(key.address()) && !contracts.committee().isRemoved(each))
            .count();
    return others >= committee.quorum();
  }

  /**
   * Sends the transactions that reach the target, and returns the final state.
   *
   * @param progress receives a line of text for each step
   * @param timeout the time limit for each transaction
   */
  public BondState carryOut(
      BondTarget target, TransactionSender sender, Consumer<String> progress, Duration timeout) {
    for (int i = 0; i < STEPS_MAX; i++) {
      long count = rpc.read("the operator's nonce", node -> node.nonceLatest(operator.hex()));
      BondState now = state();
      Optional<BondStep> next = target.next(now);
      if (next.isEmpty()) {
        return now;
      }
      progress.accept(next.get().text());
      await(sender, fresh(sender, next.get(), count, now.nowS()), timeout);
    }
    throw new OracleProblem(
        ("The stake has not reached its target after %s transactions. Check whether another"
                + " command is changing it.")
            .formatted(STEPS_MAX));
  }

  /**
   * Builds a step's transaction. If an earlier attempt at this step has the status REFUSED, the
   * transaction gets a new id, so that it is sent again.
   */
  private TxIntent fresh(TransactionSender sender, BondStep step, long count, long nowS) {
    String id = "bond " + key.address() + " " + step.getClass().getSimpleName() + " " + count;
    TxIntent intent = intent(step, id, nowS);
    for (int again = 1; wasRefused(sender, intent.id()); again++) {
      intent = intent(step, id + " again " + again, nowS);
    }
    return intent;
  }

  private static boolean wasRefused(TransactionSender sender, String id) {
    return sender
        .status(id)
        .filter(status -> status.phase() == TransactionSender.Status.Phase.REFUSED)
        .isPresent();
  }

  private TxIntent intent(BondStep step, String id, long nowS) {
    MoneyCalls money = contracts.money();
    OracleStakeCalls stake = contracts.oracleStake();
    Address of = key.address();
    return switch (step) {
      case BondStep.Approve(var amount) ->
          money.approve(id, contracts.deployment().vault(), amount);
      case BondStep.Deposit(var amount) -> money.deposit(id, amount);
      case BondStep.Register(var amount) -> register(id, amount, nowS);
      case BondStep.Add(var amount) -> stake.addStake(id, of, amount);
      case BondStep.RequestUnbonding(var amount) -> stake.requestUnbonding(id, of, amount);
      case BondStep.CancelUnbonding() -> stake.cancelUnbonding(id, of);
      case BondStep.Withdraw() -> stake.withdraw(id, of);
      case BondStep.Collect(var amount) ->
          money.withdraw(id + " to " + recipient, recipient, amount);
      case BondStep.Resign() -> stake.resign(id, of);
    };
  }

  private TxIntent register(String id, BigInteger amount, long nowS) {
    OracleStakeCalls stake = contracts.oracleStake();
    // The key's signed consent expires on a whole hour, so that a retry within the same hour builds
    // the same transaction.
    long until = (nowS / CONSENT_S + 2) * CONSENT_S;
    OracleRegistration agreed = new OracleRegistration(operator, key.address(), until);
    return stake.register(
        id + " until " + until, agreed, amount, key.sign(agreed.digest(stake.domain())));
  }

  /** Sends a transaction and waits until it is mined. Throws {@link OracleProblem} on failure. */
  public static void await(TransactionSender sender, TxIntent intent, Duration timeout) {
    try {
      TxOutcome outcome = sender.submit(intent).get(timeout.toSeconds(), TimeUnit.SECONDS);
      var _ = outcome.requireIncluded();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new OracleProblem("The command was interrupted. Run it again to resume.", e);
    } catch (TimeoutException e) {
      throw new OracleProblem(
          "%s was not mined within %s s (%s). Run the command again to resume."
              .formatted(intent.id(), timeout.toSeconds(), sender.health().reason()),
          e);
    } catch (ExecutionException | TxOutcome.TxFailed e) {
      throw new OracleProblem(String.valueOf(e.getMessage()), e);
    }
  }
}
