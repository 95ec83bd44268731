package network.assay.contracts.cli.network;

import picocli.CommandLine.Command;

/** {@code assay network}. */
@Command(
    name = "network",
    description = "Set up a network that you run yourself, and hand its seats to others.",
    subcommands = {NetworkInitCommand.class, HandOverCommand.class})
public final class NetworkCommand {}
