package network.assay.oracle.tools.rewards;

import static network.assay.contracts.service.Amounts.dollars;

import java.math.BigInteger;
import java.util.List;
import network.assay.contracts.client.governance.Units;
import network.assay.contracts.client.reports.RewardCalls;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.rewards.Sponsorship;
import network.assay.contracts.protocol.telemetry.DeviceClass;
import network.assay.contracts.protocol.telemetry.MeasuredField;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.wallet.Operation;
import network.assay.contracts.service.wallet.WalletOptions;
import network.assay.contracts.service.wallet.WalletOptions.Result;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code assay rewards sponsor}. */
@Command(
    name = "sponsor",
    description = {
      "Fund rewards for a class of devices, from this week on.",
      "A tenth is the network's fee. Nothing is refunded: what a week leaves rolls forward."
    })
final class SponsorCommand implements Runnable {

  @Mixin private WalletOptions options = new WalletOptions();

  @Parameters(
      index = "0",
      paramLabel = "CLASS",
      description = "A published class, such as weather.")
  private String className = "";

  @Parameters(index = "1", paramLabel = "DOLLARS", description = "The amount, at least 1.")
  private String dollars = "";

  @Option(
      names = "--weeks",
      description = "Spread it over this many weeks. Default: ${DEFAULT-VALUE}.")
  private int weeks = 4;

  @Mixin private SponsorTerms terms = new SponsorTerms();

  @Override
  public void run() {
    BigInteger amount = Units.baseUnits(dollars);
    List<Address> named = terms.providers(RewardCalls.PROVIDERS_MAX);
    SponsorTerms.require(amount, weeks, RewardCalls.WEEKS_MAX);
    String command = "rewards sponsor %s %s %d %s".formatted(className, amount, weeks, named);
    options.run(command, operation -> sponsor(operation, amount, named));
  }

  private Result sponsor(Operation operation, BigInteger amount, List<Address> named) {
    DeviceClass deviceClass = SponsorTerms.published(operation.chain(), className);
    if (deviceClass.measures(MeasuredField.Quantity.FILES) && deviceClass.rewardField().isEmpty()) {
      throw new ConfigProblem(
          "Devices of " + className + " earn only for files. Sponsor one with assay storage add.");
    }
    if (deviceClass.isMeasured() && named.isEmpty()) {
      operation.progress(
          "Warning: a host with addresses in many subnets can take many shares of an open sponsorship.");
    }
    Sponsorship made = SponsorTerms.pay(operation, className, amount, weeks, named);
    return new Result(
        made,
        "Sponsorship %d pays %s to %s devices over %d week(s), after a fee of %s."
            .formatted(
                made.id(),
                dollars(made.budget()),
                className,
                weeks,
                dollars(amount.subtract(made.budget()))));
  }
}
