package network.assay.contracts.client.deploy;

import java.util.Map;
import java.util.stream.Collectors;
import network.assay.contracts.bindings.abi.NetworkReportsAbi;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.assay.DeploymentStep;
import network.assay.contracts.client.assay.TelemetryParams;
import network.assay.contracts.client.reports.NetworkFeeds;
import network.assay.contracts.client.reports.ReportCalls;
import network.assay.contracts.protocol.Address;

/**
 * The constructor arguments of NetworkReports hold whole class files. Released clients read address
 * books of at most 64 KiB, so the book has only the files' hashes and no encoded arguments.
 */
public final class ReportsArguments {
  private ReportsArguments() {}

  static String encode(Address committee, Address governor, TelemetryParams telemetry) {
    return NetworkReportsAbi.constructor(
        committee,
        governor,
        telemetry.slotS(),
        telemetry.hourS(),
        NetworkFeeds.network(),
        telemetry.classes().stream().map(NetworkFeeds::spec).toList());
  }

  /** The encoded arguments of a step as the address book has them. */
  static String inBook(DeploymentStep step) {
    return step.name().equals(ReportCalls.CONTRACT) ? "" : step.constructorArguments();
  }

  /**
   * A contract's encoded arguments. Omitted ones are rebuilt with the shipped classes, so check the
   * result against the contract's init code hash.
   */
  public static String of(Deployment.Contract contract) {
    if (!contract.constructorArguments().isEmpty()) {
      return contract.constructorArguments();
    }
    Map<String, String> shown =
        contract.arguments().stream()
            .collect(
                Collectors.toMap(DeploymentStep.Argument::name, DeploymentStep.Argument::value));
    return "0x"
        + encode(
            Address.fromHex(shown.getOrDefault("committee", "")),
            Address.fromHex(shown.getOrDefault("governor", "")),
            new TelemetryParams(
                Long.parseLong(shown.getOrDefault("slotS", "")),
                Long.parseLong(shown.getOrDefault("hourS", ""))));
  }
}
