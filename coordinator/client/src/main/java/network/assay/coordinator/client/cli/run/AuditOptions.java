package network.assay.coordinator.client.cli.run;

import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import network.assay.contracts.service.cli.OptionHeading;
import network.assay.coordinator.client.audit.AuditRule;
import network.assay.coordinator.client.audit.AuditedJobs;
import network.assay.coordinator.client.audit.OwnerCheck;
import network.assay.coordinator.client.cli.options.ClientOptions;
import picocli.CommandLine.Option;

/** The command-line options for testing providers. */
@OptionHeading("Audits")
final class AuditOptions {
  @Option(
      names = "--audit",
      description =
          "Test container providers by repeating earlier jobs and running some jobs twice. "
              + "The program must be deterministic. With --rpc, a device's owner is read from the chain. See docs/buy/containers.md.")
  private boolean audit;

  @Option(
      names = "--audit-share",
      paramLabel = "PERCENT",
      defaultValue = "10",
      description =
          "Maximum spending on tests, as a percentage of spending on jobs. Default: "
              + "${DEFAULT-VALUE}.")
  private int sharePercent = AuditRule.SHARE_PERCENT;

  Optional<AuditedJobs> toAudit(ClientOptions options, List<URI> rpc, Consumer<String> notices) {
    if (!audit) {
      return Optional.empty();
    }
    OwnerCheck check =
        rpc.isEmpty() ? OwnerCheck.NONE : OwnerCheck.onChain(rpc, options.addressBook());
    return Optional.of(
        new AuditedJobs(options.orders(), new AuditRule(sharePercent), notices, check));
  }
}
