package network.assay.oracle.tools.rewards;

import java.math.BigInteger;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import network.assay.contracts.client.governance.Units;
import network.assay.contracts.client.reports.ReportCalls;
import network.assay.contracts.client.reports.RewardCalls;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.rewards.Sponsorship;
import network.assay.contracts.protocol.telemetry.DeviceClass;
import network.assay.contracts.service.Amounts;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.wallet.Chain;
import network.assay.contracts.service.wallet.Operation;
import network.assay.contracts.service.wallet.Vault;
import picocli.CommandLine.Option;

/** Who may earn from a new sponsorship, and the checks and the transaction that create it. */
public final class SponsorTerms {
  private static final String STEP = "sponsor";

  @Option(
      names = "--provider",
      paramLabel = "ADDRESS",
      split = ",",
      description = "A provider that may earn from it. Up to 64, or 61 for a file.")
  private String[] providers = {};

  @Option(
      names = "--open",
      description = "Admit every provider, including one that invents devices.")
  private boolean open;

  /** Checks the options, and returns the named providers. */
  public List<Address> providers(int max) {
    List<Address> named = Stream.of(providers).map(Units::address).distinct().toList();
    if (open != named.isEmpty()) {
      throw new ConfigProblem(
          "Either name the providers with --provider, or admit all with --open. Invented devices can drain an open sponsorship.");
    }
    if (named.size() > max) {
      throw new ConfigProblem("Name at most %d providers, not %d.".formatted(max, named.size()));
    }
    return named;
  }

  public static void require(BigInteger amount, int weeks, int weeksMax) {
    if (weeks < 1 || weeks > weeksMax) {
      throw new ConfigProblem(
          "--weeks must be from 1 to %d, but is %d.".formatted(weeksMax, weeks));
    }
    if (amount.compareTo(RewardCalls.SPONSORSHIP_MIN) < 0) {
      throw new ConfigProblem(
          "A sponsorship needs at least " + Amounts.dollars(RewardCalls.SPONSORSHIP_MIN) + ".");
    }
  }

  public static DeviceClass published(Chain chain, String className) {
    var _ = RewardsCommand.calls(chain);
    List<DeviceClass> classes =
        ReportCalls.of(chain.contracts()).orElseThrow().classes(Long.MAX_VALUE);
    String names = classes.stream().map(DeviceClass::name).collect(Collectors.joining(", "));
    return classes.stream()
        .filter(each -> each.name().equals(className))
        .findFirst()
        .orElseThrow(() ->
            new ConfigProblem(
                "This network has no device class \"%s\". It has: %s."
                    .formatted(className, names)));
  }

  /** Pays, unless an interrupted run of the operation did, and returns the sponsorship. */
  public static Sponsorship pay(
      Operation operation,
      String className,
      BigInteger amount,
      int weeks,
      List<Address> providers) {
    RewardCalls calls = RewardsCommand.calls(operation.chain());
    if (!operation.isDone(STEP)) {
      new Vault(operation).ensureCredit(amount);
      operation.send(
          STEP,
          "Paying " + Amounts.dollars(amount) + ".",
          id -> calls.sponsor(id, className, amount, weeks, providers));
    }
    return calls.sponsorships().reversed().stream()
        .filter(each ->
            each.sponsor().equals(operation.account()) && each.providers().equals(providers))
        .findFirst()
        .orElseThrow();
  }
}
