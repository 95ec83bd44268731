package network.assay.oracle.node.bond;

import java.math.BigInteger;
import java.time.Duration;
import java.util.Optional;
import network.assay.contracts.service.Amounts;
import network.assay.oracle.node.error.OracleProblem;

/**
 * The state that the operator wants the stake to reach. It names a state and not a change, so
 * repeating a command resumes it, or does nothing once it is complete.
 */
public sealed interface BondTarget {
  /**
   * Returns the next transaction, or empty if nothing is left to do now. Throws if the target
   * cannot be reached.
   */
  Optional<BondStep> next(BondState now);

  /** The target in which the active stake is at least {@code total}. */
  record Stake(BigInteger total) implements BondTarget {
    @Override
    public Optional<BondStep> next(BondState now) {
      requireOurs(now);
      BigInteger missing = total.subtract(now.bond().active());
      if (missing.signum() <= 0) {
        return Optional.empty();
      }
      if (total.compareTo(now.params().bondMin()) < 0) {
        throw new OracleProblem(
            "An oracle needs a stake of at least %s, but %s was requested."
                .formatted(Amounts.dollars(now.params().bondMin()), Amounts.dollars(total)));
      }
      return Optional.of(pay(now, missing));
    }

    private static BondStep pay(BondState now, BigInteger missing) {
      BigInteger deposit = missing.subtract(now.credit());
      if (deposit.signum() > 0) {
        if (now.tokens().compareTo(deposit) < 0) {
          throw new OracleProblem(
              "Operator %s has %s in the wallet and %s in the vault, but needs %s. Send it %s."
                  .formatted(
                      now.operator(),
                      Amounts.dollars(now.tokens()),
                      Amounts.dollars(now.credit()),
                      Amounts.dollars(missing),
                      Amounts.dollars(deposit.subtract(now.tokens()))));
        }
        return now.allowance().compareTo(deposit) < 0
            ? new BondStep.Approve(deposit)
            : new BondStep.Deposit(deposit);
      }
      return now.isRegistered() ? new BondStep.Add(missing) : new BondStep.Register(missing);
    }
  }

  /** The target in which at most {@code keep} of the stake is active. The rest starts unbonding. */
  record Unbond(BigInteger keep) implements BondTarget {
    @Override
    public Optional<BondStep> next(BondState now) {
      requireRegistered(now);
      BigInteger rest = now.bond().active().subtract(keep);
      if (rest.signum() <= 0) {
        return Optional.empty();
      }
      if (now.bond().availableAt() != 0) {
        throw new OracleProblem(
            ("%s is already unbonding. First withdraw it (assay oracle bond withdraw) or"
                    + " cancel the request (assay oracle bond rebond).")
                .formatted(Amounts.dollars(now.bond().unbonding())));
      }
      if (now.seated() && keep.compareTo(now.params().bondMin()) < 0) {
        throw new OracleProblem(
            ("A member of the current committee must keep at least %s staked. Wait for the"
                    + " next committee, or leave permanently (assay oracle bond resign).")
                .formatted(Amounts.dollars(now.params().bondMin())));
      }
      return Optional.of(new BondStep.RequestUnbonding(rest));
    }
  }

  /** The target in which no stake is unbonding. A pending unbonding request is cancelled. */
  record Rebond() implements BondTarget {
    @Override
    public Optional<BondStep> next(BondState now) {
      requireRegistered(now);
      return now.bond().availableAt() == 0
          ? Optional.empty()
          : Optional.of(new BondStep.CancelUnbonding());
    }
  }

  /** The target in which unbonded stake and all vault credit are in the operator's wallet. */
  record Withdraw() implements BondTarget {
    @Override
    public Optional<BondStep> next(BondState now) {
      if (now.bond().availableAt() != 0) {
        requireOurs(now);
        long leftS = now.bond().availableAt() - now.nowS();
        if (leftS > 0) {
          throw new OracleProblem(
              "%s can be withdrawn in %s, and is slashable until then."
                  .formatted(
                      Amounts.dollars(now.bond().unbonding()), text(Duration.ofSeconds(leftS))));
        }
        return Optional.of(new BondStep.Withdraw());
      }
      return now.credit().signum() == 0
          ? Optional.empty()
          : Optional.of(new BondStep.Collect(now.credit()));
    }

    private static String text(Duration left) {
      return left.toDays() > 0
          ? left.toDays() + " d " + left.toHoursPart() + " h"
          : left.toHours() + " h " + left.toMinutesPart() + " min " + left.toSecondsPart() + " s";
    }
  }

  /** The target in which the oracle key has permanently left the committee. */
  record Resign() implements BondTarget {
    @Override
    public Optional<BondStep> next(BondState now) {
      requireRegistered(now);
      return now.seated() ? Optional.of(new BondStep.Resign()) : Optional.empty();
    }
  }

  /**
   * The target in which the oracle has left the committee and all its funds are withdrawn. The
   * command does not wait for unbonding, so the operator must run it again afterwards.
   */
  record Exit() implements BondTarget {
    @Override
    public Optional<BondStep> next(BondState now) {
      if (now.isRegistered()) {
        requireOurs(now);
        if (now.seated()) {
          return Optional.of(new BondStep.Resign());
        }
        if (now.bond().availableAt() != 0) {
          return now.nowS() >= now.bond().availableAt()
              ? Optional.of(new BondStep.Withdraw())
              : Optional.empty();
        }
        return Optional.of(new BondStep.RequestUnbonding(now.bond().active()));
      }
      return now.credit().signum() == 0
          ? Optional.empty()
          : Optional.of(new BondStep.Collect(now.credit()));
    }
  }

  private static void requireRegistered(BondState now) {
    if (!now.isRegistered()) {
      throw new OracleProblem(
          "Oracle key " + now.key() + " has no stake. Add some with assay oracle bond stake.");
    }
    requireOurs(now);
  }

  private static void requireOurs(BondState now) {
    if (now.bond().punished()) {
      throw new OracleProblem(
          ("Oracle key %s is permanently banned for equivocation. Create a new key with"
                  + " assay oracle init.")
              .formatted(now.key()));
    }
    if (now.isRegistered() && !now.bond().operator().equals(now.operator())) {
      throw new OracleProblem(
          ("Oracle key %s is registered to operator %s, but the given key belongs to %s. Use"
                  + " the registered operator's key.")
              .formatted(now.key(), now.bond().operator(), now.operator()));
    }
  }
}
