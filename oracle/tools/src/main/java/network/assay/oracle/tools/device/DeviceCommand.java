package network.assay.oracle.tools.device;

import network.assay.oracle.tools.device.trace.CheckCommand;
import picocli.CommandLine.Command;

/** {@code assay device}. */
@Command(
    name = "device",
    description = "Register a device, send its signed readings and see how they were scored.",
    subcommands = {
      InitCommand.class,
      SendCommand.class,
      JoinCommand.class,
      ExplainCommand.class,
      BridgeCommand.class,
      CheckCommand.class
    })
public final class DeviceCommand {}
