package network.assay.contracts.cli.wallet;

import java.util.List;
import java.util.Map;
import network.assay.contracts.bindings.abi.Call;
import network.assay.contracts.cli.wallet.MinterOptions.Change;
import network.assay.contracts.client.governance.Units;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.service.wallet.Chain;
import network.assay.contracts.service.wallet.Invitations;
import network.assay.contracts.service.wallet.Recipients;
import network.assay.contracts.service.wallet.WalletOptions.Result;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code assay wallet minter}. */
@Command(
    name = "minter",
    description = {
      "Show the account that mints the team's test dollars, or name its successor.",
      "The change takes effect at once, and only the successor can undo it."
    })
final class MinterCommand implements Runnable {
  @Mixin private MinterOptions options = new MinterOptions();

  @Parameters(
      arity = "0..1",
      paramLabel = "ADDRESS",
      description = "The successor, such as a Safe.")
  private @Nullable String address;

  @Override
  public void run() {
    if (address == null) {
      options.wallet.print(result(options.wallet.read(chain -> new Invitations(chain).minter())));
    } else {
      Address successor = Units.address(address);
      options.run("minter", (chain, account) -> change(chain, account, successor));
    }
  }

  private static Change change(Chain chain, Address account, Address successor) {
    Invitations token = new Invitations(chain);
    if (token.minter().equals(successor)) {
      return new Change("", List.of(), result(successor));
    }
    Call<?> call = token.setMinter(Recipients.require(chain.deployment(), successor));
    token.requireMinter(account);
    return new Change("Making " + successor + " the minter.", List.of(call), result(successor));
  }

  private static Result result(Address minter) {
    return new Result(Map.of("minter", minter), "The minter is " + minter + ".");
  }
}
