package network.assay.oracle.tools.storage;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.List;
import network.assay.contracts.client.governance.Units;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.service.Amounts;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.measure.SponsoredFile;
import picocli.CommandLine.Option;

/** Which sponsored files a device keeps. */
public final class KeeperOptions {
  private static final long GB = 1_000_000_000;

  @Option(
      names = "--space",
      paramLabel = "GB",
      defaultValue = "10",
      description = "Gigabytes of disk for sponsored files. Default: ${DEFAULT-VALUE}.")
  private String space = "";

  @Option(
      names = "--min-reward",
      paramLabel = "DOLLARS",
      defaultValue = "0.01",
      description =
          "Keep only files whose holders share at least this much a week for each started gigabyte. Default: ${DEFAULT-VALUE}.")
  private String minReward = "";

  @Option(
      names = "--sponsor",
      paramLabel = "ADDRESS",
      split = ",",
      description = "Keep only these sponsors' files. Default: anyone's.")
  private List<String> sponsors = List.of();

  /**
   * The checked options.
   *
   * @param sponsors empty for all
   */
  public record Terms(long spaceBytes, BigInteger rewardMin, List<Address> sponsors) {
    boolean accept(SponsoredFile file) {
      return weeklyRewardPerGb(file).compareTo(rewardMin) >= 0
          && (sponsors.isEmpty() || sponsors.contains(file.sponsorship().sponsor()));
    }
  }

  public Terms terms() {
    String gigabytes = space.replaceFirst("(?i) ?GB?$", "");
    if (!gigabytes.matches("[0-9]{1,6}(\\.[0-9]{1,9})?")) {
      throw new ConfigProblem(
          "--space must be a number of gigabytes, such as 100, not " + space + ".");
    }
    return new Terms(
        new BigDecimal(gigabytes).multiply(BigDecimal.valueOf(GB)).longValue(),
        Amounts.parseDollars(minReward),
        sponsors.stream().map(Units::address).toList());
  }

  static BigInteger weeklyRewardPerGb(SponsoredFile file) {
    long gigabyteWeeks = Math.ceilDiv(file.content().bytes(), GB) * file.sponsorship().weeks();
    return file.sponsorship().budget().divide(BigInteger.valueOf(gigabyteWeeks));
  }
}
