package network.assay.oracle.tools.rewards;

import static network.assay.contracts.service.Amounts.dollars;

import java.math.BigInteger;
import java.util.List;
import network.assay.contracts.client.governance.Units;
import network.assay.contracts.client.reports.ReportCalls;
import network.assay.contracts.client.reports.RewardCalls;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.rewards.Sponsorship;
import network.assay.contracts.protocol.telemetry.DeviceClass;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.wallet.Chain;
import network.assay.contracts.service.wallet.Operation;
import network.assay.contracts.service.wallet.Vault;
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
  private static final String STEP = "sponsor";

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

  @Option(
      names = "--provider",
      paramLabel = "ADDRESS",
      split = ",",
      description = "A provider that may earn from it. Up to 64.")
  private String[] providers = {};

  @Option(
      names = "--open",
      description = "Admit every provider, including one that invents sensors.")
  private boolean open;

  @Override
  public void run() {
    BigInteger amount = Units.baseUnits(dollars);
    List<Address> named = List.of(providers).stream().map(Units::address).distinct().toList();
    validate(amount, named);
    String command = "rewards sponsor %s %s %d %s".formatted(className, amount, weeks, named);
    options.run(command, operation -> sponsor(operation, amount, named));
  }

  private void validate(BigInteger amount, List<Address> named) {
    if (open != named.isEmpty()) {
      throw new ConfigProblem(
          "Either name the providers with --provider, or admit all with --open. Invented sensors"
              + " can drain an open sponsorship.");
    }
    if (named.size() > RewardCalls.PROVIDERS_MAX) {
      throw new ConfigProblem(
          "Name at most %d providers, not %d.".formatted(RewardCalls.PROVIDERS_MAX, named.size()));
    }
    if (weeks < 1 || weeks > RewardCalls.WEEKS_MAX) {
      throw new ConfigProblem(
          "--weeks must be from 1 to %d, but is %d.".formatted(RewardCalls.WEEKS_MAX, weeks));
    }
    if (amount.compareTo(RewardCalls.SPONSORSHIP_MIN) < 0) {
      throw new ConfigProblem(
          "A sponsorship needs at least " + dollars(RewardCalls.SPONSORSHIP_MIN) + ".");
    }
  }

  private Result sponsor(Operation operation, BigInteger amount, List<Address> named) {
    RewardCalls calls = RewardsCommand.calls(operation.chain());
    if (!operation.isDone(STEP)) {
      requirePublished(operation.chain());
      new Vault(operation).ensureCredit(amount);
      operation.send(
          STEP,
          "Paying " + dollars(amount) + ".",
          id -> calls.sponsor(id, className, amount, weeks, named));
    }
    Sponsorship made =
        calls.sponsorships().reversed().stream()
            .filter(each -> each.sponsor().equals(operation.account()))
            .findFirst()
            .orElseThrow();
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

  private void requirePublished(Chain chain) {
    List<String> names =
        ReportCalls.of(chain.contracts()).orElseThrow().classes(Long.MAX_VALUE).stream()
            .map(DeviceClass::name)
            .toList();
    if (!names.contains(className)) {
      throw new ConfigProblem(
          "This network has no device class \"%s\". It has: %s."
              .formatted(className, String.join(", ", names)));
    }
  }
}
