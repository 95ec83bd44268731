package network.assay.contracts.cli.wallet;

import static network.assay.contracts.service.Amounts.dollars;

import java.math.BigInteger;
import java.util.concurrent.Callable;
import network.assay.contracts.client.governance.Units;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.service.wallet.Chain;
import network.assay.contracts.service.wallet.MaxGasOption;
import network.assay.contracts.service.wallet.Operation;
import network.assay.contracts.service.wallet.Recipients;
import network.assay.contracts.service.wallet.WalletOptions;
import network.assay.contracts.service.wallet.WalletOptions.Result;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code assay wallet return}. */
@Command(
    name = "return",
    description = {
      "Send all your dollars to an address, after collecting them as wallet recover does. It needs no ETH.",
      "It stops no rental. Repeat it for the money that it lists as still held."
    })
final class ReturnCommand implements Callable<Integer> {
  @Mixin private WalletOptions options = new WalletOptions();
  @Mixin private MaxGasOption maxGas = new MaxGasOption();

  @Parameters(paramLabel = "ADDRESS", description = "The recipient, such as your browser's wallet.")
  private String address = "";

  private record Returned(
      BigInteger returned, Address to, BigInteger wallet, Recovery.Outcome recovery) {}

  @Override
  public Integer call() {
    Address to = Units.address(address);
    return options.call("return " + to, operation -> sendBack(operation, to));
  }

  private int sendBack(Operation operation, Address to) {
    Chain chain = operation.chain();
    Address recipient = Recipients.require(chain.deployment(), to);
    Recovery.Outcome outcome = new Recovery(operation, options.signer(), false).run(recipient);
    if (outcome.withdrawn().signum() > 0) {
      // The transfer can still fail, and its error would hide this.
      operation.progress(
          "Withdrew %s of credit to %s.".formatted(dollars(outcome.withdrawn()), to));
    }
    var transfer = new Transfer(operation, options.signer(), recipient, false);
    BigInteger sent =
        outcome.wallet().signum() == 0
            ? BigInteger.ZERO
            : WalletCommand.withGas(
                options, maxGas, chain, BigInteger.ONE, transfer::sendAllDollars);
    BigInteger returned = sent.add(outcome.withdrawn());
    // A refund can arrive after the transfer was signed.
    BigInteger left = chain.money().tokenBalance(operation.account());
    String text =
        "Returned %s to %s.".formatted(dollars(returned), to)
            + (left.signum() > 0
                ? " Your wallet has another %s, so repeat this command.".formatted(dollars(left))
                : "")
            + outcome.rest(chain.nowS());
    options.print(new Result(new Returned(returned, to, left, outcome), text));
    return left.signum() > 0 ? 1 : outcome.exitCode();
  }
}
