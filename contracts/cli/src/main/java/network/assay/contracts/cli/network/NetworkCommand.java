package network.assay.contracts.cli.network;

import picocli.CommandLine.Command;

/** {@code assay network}. */
@Command(
    name = "network",
    description =
        "Set up a network that you run yourself, change it, and hand its seats to others.",
    subcommands = {
      NetworkInitCommand.class,
      RpcCommand.class,
      MoveCommand.class,
      SellCommand.class,
      UpdateCommand.class,
      HandOverCommand.class,
      RetireCommand.class,
      RecoverCommand.class
    })
public final class NetworkCommand {}
