package network.assay.coordinator.client.cli.proxy;

import network.assay.contracts.service.cli.OptionHeading;
import picocli.CommandLine.Option;

/** The limits on the proxy's open requests. */
@OptionHeading("Load")
final class LoadOptions {
  @Option(
      names = "--queue",
      paramLabel = "N",
      description = "Requests that may wait while every device is full. Default: ${DEFAULT-VALUE}.")
  int queue = 1_024;

  @Option(
      names = "--max-requests",
      paramLabel = "N",
      description = "Open requests, waiting or not. Default: ${DEFAULT-VALUE}.")
  int requestsMax = 4_096;

  @Option(
      names = "--max-buffered",
      paramLabel = "MB",
      description = "Size of the bodies of all open requests. Default: ${DEFAULT-VALUE}.")
  int bufferedMb = 64;
}
