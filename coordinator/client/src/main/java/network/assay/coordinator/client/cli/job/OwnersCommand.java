package network.assay.coordinator.client.cli.job;

import java.math.BigInteger;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import network.assay.contracts.client.governance.Units;
import network.assay.coordinator.client.CoordinatorApi;
import network.assay.coordinator.client.audit.AuditRule;
import network.assay.coordinator.client.audit.AuditedJobs;
import network.assay.coordinator.client.audit.OwnerCheck;
import network.assay.coordinator.client.audit.Standing;
import network.assay.coordinator.client.cli.options.Dollars;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code assay job owners}: lists the provider test results of {@code run --audit}. */
@Command(
    name = "owners",
    mixinStandardHelpOptions = true,
    description =
        "List the providers that 'run --audit' has tested, and how likely each is to be "
            + "tested next.")
final class OwnersCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--orders",
      paramLabel = "FOLDER",
      defaultValue = "${ASSAY_ORDERS:-.assay/orders}",
      description = "Folder with your orders. Default: ${DEFAULT-VALUE}.")
  private Path orders = Path.of(".assay/orders");

  @Option(
      names = "--max-price",
      paramLabel = "AMOUNT",
      defaultValue = "1",
      description =
          "Price of the next job in dollars, which affects the test rate. Default: "
              + "${DEFAULT-VALUE}.")
  private String price = "1";

  @Option(
      names = "--audit-share",
      paramLabel = "PERCENT",
      defaultValue = "10",
      description = "Maximum spending on tests, as in 'run --audit'. Default: ${DEFAULT-VALUE}.")
  private int sharePercent = AuditRule.SHARE_PERCENT;

  @Option(names = "--json", description = "Print the result as JSON.")
  private boolean json;

  @Override
  public Integer call() {
    BigInteger asked = Dollars.toBaseUnits(price);
    AuditedJobs.Summary summary =
        new AuditedJobs(orders, new AuditRule(sharePercent), _ -> {}, OwnerCheck.NONE)
            .summary(asked);
    spec.commandLine().getOut().println(json ? json(summary) : lines(summary));
    return 0;
  }

  private static String json(AuditedJobs.Summary summary) {
    List<Map<String, Object>> owners = new ArrayList<>();
    for (AuditedJobs.Known known : summary.owners()) {
      Standing standing = known.standing();
      Map<String, Object> one = new LinkedHashMap<>();
      one.put("owner", known.owner().hex());
      one.put("passed", standing.passed());
      one.put("failed", standing.failed());
      one.put("jobs", standing.jobs());
      one.put("paid", standing.paid().toString());
      one.put("credibility", standing.credibility());
      one.put("testedPpm", known.testedPpm());
      owners.add(one);
    }
    Map<String, Object> out = new LinkedHashMap<>();
    out.put("jobsPaid", summary.jobsPaid().toString());
    out.put("testsPaid", summary.testsPaid().toString());
    out.put("owners", owners);
    return CoordinatorApi.JSON.writerWithDefaultPrettyPrinter().writeValueAsString(out);
  }

  private static String lines(AuditedJobs.Summary summary) {
    StringBuilder out = new StringBuilder();
    for (AuditedJobs.Known known : summary.owners()) {
      Standing standing = known.standing();
      out.append(known.owner())
          .append(
              standing.isExcluded()
                  ? "  excluded: %d wrong answers%n".formatted(standing.failed())
                  : "  %d right, credibility %.3f, %d jobs for %s, tested in %.1f %% of the next%n"
                      .formatted(
                          standing.passed(),
                          standing.credibility(),
                          standing.jobs(),
                          Units.dollars(standing.paid()),
                          known.testedPpm() / 10_000.0));
    }
    return out.append("jobs cost ")
        .append(Units.dollars(summary.jobsPaid()))
        .append(", tests ")
        .append(Units.dollars(summary.testsPaid()))
        .toString();
  }
}
