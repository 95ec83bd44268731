package network.assay.oracle.node.bond;

import java.math.BigInteger;
import network.assay.contracts.service.Amounts;

/** One transaction towards a {@link BondTarget}. Amounts are token base units. */
public sealed interface BondStep {
  /** Approves the vault to transfer tokens from the operator's wallet. */
  record Approve(BigInteger amount) implements BondStep {}

  record Deposit(BigInteger amount) implements BondStep {}

  record Register(BigInteger amount) implements BondStep {}

  record Add(BigInteger amount) implements BondStep {}

  record RequestUnbonding(BigInteger amount) implements BondStep {}

  record CancelUnbonding() implements BondStep {}

  /** Moves stake that has finished unbonding to the operator's vault credit. */
  record Withdraw() implements BondStep {}

  /** Withdraws vault credit to the wallet. */
  record Collect(BigInteger amount) implements BondStep {}

  record Resign() implements BondStep {}

  default String text() {
    return switch (this) {
      case Approve(var amount) -> "let the vault take " + Amounts.dollars(amount);
      case Deposit(var amount) -> "pay " + Amounts.dollars(amount) + " into the vault";
      case Register(var amount) -> "register the key with " + Amounts.dollars(amount);
      case Add(var amount) -> "add " + Amounts.dollars(amount) + " to the stake";
      case RequestUnbonding(var amount) -> "unbond " + Amounts.dollars(amount) + "";
      case CancelUnbonding() -> "cancel the unbonding request";
      case Withdraw() -> "withdraw the unbonded stake";
      case Collect(var amount) ->
          "withdraw " + Amounts.dollars(amount) + " of vault credit to the wallet";
      case Resign() -> "remove the key from every committee";
    };
  }
}
