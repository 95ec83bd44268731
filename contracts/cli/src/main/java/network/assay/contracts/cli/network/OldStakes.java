package network.assay.contracts.cli.network;

import java.math.BigInteger;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import network.assay.contracts.cli.config.SignerChoice;
import network.assay.contracts.cli.network.Outcome.Wait;
import network.assay.contracts.client.assay.MoneyCalls;
import network.assay.contracts.client.assay.OracleStakeCalls;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.service.Amounts;
import network.assay.contracts.service.wallet.Operation;

/** Returns the stakes of keys without a seat to the wallet of the team's {@code operator.key}. */
record OldStakes(TeamFunds funds) {
  /** Takes the steps that are due, and returns what must wait. */
  List<Wait> takeBack(List<Address> keys) {
    Path root = funds.folder().root();
    List<Wait> waits = new ArrayList<>();
    Operation.run(
        funds.chain(),
        SignerChoice.openFile(root.resolve(TeamFolder.OPERATOR_KEY), null),
        root.resolve(".assay/wallet"),
        "take back " + keys,
        funds.progress(),
        operation -> {
          keys.forEach(key -> takeBack(operation, key).ifPresent(waits::add));
          withdrawCredit(operation);
        });
    return waits;
  }

  private static Optional<Wait> takeBack(Operation operation, Address key) {
    OracleStakeCalls stake = operation.chain().contracts().oracleStake();
    if (!stake.bond(key).operator().equals(operation.account())) {
      return Optional.empty();
    }
    long freeAtS = stake.bond(key).availableAt();
    if (freeAtS != 0 && freeAtS <= operation.chain().nowS()) {
      operation.send(
          "withdraw " + key,
          "Withdrawing the stake of " + key + ".",
          id -> stake.withdraw(id, key));
    }
    OracleStakeCalls.Bond bond = stake.bond(key);
    if (bond.availableAt() == 0 && bond.active().signum() > 0) {
      operation.send(
          "unbond " + key,
          "Unbonding the stake of " + key + ".",
          id -> stake.requestUnbonding(id, key, bond.active()));
    }
    return Optional.of(stake.bond(key).availableAt())
        .filter(atS -> atS != 0)
        .map(atS -> new Wait(atS, "to withdraw the stake of " + key));
  }

  private static void withdrawCredit(Operation operation) {
    MoneyCalls money = operation.chain().money();
    BigInteger credit = money.credit(operation.account());
    if (credit.signum() > 0) {
      operation.send(
          "credit",
          "Moving %s to the wallet of %s."
              .formatted(Amounts.dollars(credit), TeamFolder.OPERATOR_KEY),
          id -> money.withdraw(id, operation.account(), credit));
    }
  }
}
