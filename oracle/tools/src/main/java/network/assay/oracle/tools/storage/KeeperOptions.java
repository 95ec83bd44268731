package network.assay.oracle.tools.storage;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import network.assay.contracts.client.governance.Units;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.service.Amounts;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.Json;
import network.assay.contracts.service.measure.SponsoredFile;
import network.assay.contracts.support.AtomicWriter;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * Which sponsored files a device keeps. A run without any of the options has those of the last run.
 */
public final class KeeperOptions {
  private static final long GB = 1_000_000_000;

  @Option(
      names = "--space",
      paramLabel = "GB",
      description =
          "Gigabytes of disk for sponsored files. Default: 10. A run without --space, --min-reward and --sponsor keeps those of the last run.")
  private @Nullable String space;

  @Option(
      names = "--min-reward",
      paramLabel = "DOLLARS",
      description =
          "Keep only files whose holders share at least this much a week for each started gigabyte. Default: 0.01.")
  private @Nullable String minReward;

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

  /** The terms of this run, which are stored in the file for the next. */
  public Terms remembered(Path file) throws IOException {
    if (space == null && minReward == null && sponsors.isEmpty() && Files.exists(file)) {
      return Json.read(Files.readAllBytes(file), Terms.class, file.toString());
    }
    Terms terms = terms();
    AtomicWriter.PRIVATE.write(file, Json.writePretty(terms).getBytes(UTF_8));
    return terms;
  }

  public Terms terms() {
    String gigabytes = Objects.requireNonNullElse(space, "10").replaceFirst("(?i) ?GB?$", "");
    if (!gigabytes.matches("[0-9]{1,6}(\\.[0-9]{1,9})?")) {
      throw new ConfigProblem(
          "--space must be a number of gigabytes, such as 100, not " + space + ".");
    }
    return new Terms(
        new BigDecimal(gigabytes).multiply(BigDecimal.valueOf(GB)).longValue(),
        Amounts.parseDollars(Objects.requireNonNullElse(minReward, "0.01")),
        sponsors.stream().map(Units::address).toList());
  }

  static BigInteger weeklyRewardPerGb(SponsoredFile file) {
    long gigabyteWeeks = Math.ceilDiv(file.content().bytes(), GB) * file.sponsorship().weeks();
    return file.sponsorship().budget().divide(BigInteger.valueOf(gigabyteWeeks));
  }
}
