package network.assay.coordinator.client.cli.job;

import java.math.BigInteger;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.rpc.RpcConfig;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.service.Amounts;
import network.assay.contracts.service.network.RpcOption;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.OwnTransaction;
import network.assay.coordinator.client.cli.options.ClientOptions;
import network.assay.coordinator.client.cli.options.Dollars;
import network.assay.coordinator.client.cli.options.Output;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code assay job prepay}. */
@Command(
    name = "prepay",
    mixinStandardHelpOptions = true,
    description = {
      "Raise your credit in the vault to AMOUNT, for orders with --from-credit.",
      "Your wallet pays the gas. 'job withdraw' returns what is left."
    })
final class PrepayCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();
  @Mixin private ClientOptions options = new ClientOptions();

  @Mixin private RpcOption rpc = new RpcOption();

  @Parameters(paramLabel = "AMOUNT", description = "The credit to have, in dollars, such as 20.")
  private String amount = "";

  @Override
  public Integer call() {
    BigInteger wanted = Dollars.toBaseUnits(amount);
    if (wanted.signum() <= 0) {
      throw new ConsumerException(
          "MALFORMED_AMOUNT", "The amount must be above 0, but is " + amount + ".");
    }
    List<URI> urls = options.endpoints(rpc.own(), "job prepay");
    Deployment at = options.addressBook();
    Address owner = options.signer().address();
    try (RpcEndpoints endpoints = RpcEndpoints.open(RpcConfig.of(urls, at.chainId()))) {
      AssayContracts contracts = new AssayContracts(endpoints, at);
      BigInteger owned = contracts.money().credit(owner).add(contracts.money().tokenBalance(owner));
      if (owned.compareTo(wanted) < 0) {
        throw new ConsumerException(
            "BALANCE_TOO_SMALL",
            "%s has %s in its wallet and credit, which is less than %s."
                .formatted(owner, Amounts.dollars(owned), Amounts.dollars(wanted)));
      }
      new OwnTransaction(urls, at, options.wallet(), options.journal(), "NOT_PREPAID")
          .deposit(contracts, 0, wanted);
      BigInteger credit = contracts.money().credit(owner);
      Output.print(
          spec,
          options.json(),
          Map.of("credit", credit.toString()),
          "Your credit is " + Amounts.dollars(credit) + ".");
      return 0;
    }
  }
}
