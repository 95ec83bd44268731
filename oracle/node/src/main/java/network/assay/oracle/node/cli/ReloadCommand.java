package network.assay.oracle.node.cli;

import java.util.concurrent.Callable;
import network.assay.oracle.node.config.OracleConfig;
import network.assay.oracle.node.operate.OperatorService;
import network.assay.oracle.node.peer.PeerLinks;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Sends the configured peer addresses to the running node. */
@Command(
    name = "reload",
    mixinStandardHelpOptions = true,
    description =
        "Apply changes to the configured peers without a restart. Other settings are read"
            + " only at startup.")
public final class ReloadCommand implements Callable<Integer> {
  @Mixin private NodeOptions options = new NodeOptions();

  @Override
  public Integer call() {
    OracleConfig read = options.read();
    try (NodeClient node = NodeClient.of(read)) {
      PeerLinks.Change change =
          node.post(
              "/operator/peers", new OperatorService.Peers(read.peers()), PeerLinks.Change.class);
      options.print(
          change,
          out ->
              out.printf(
                  "%d peers; links opened: %d, closed: %d; assay oracle status lists the connected peers%n",
                  change.peers(), change.opened(), change.ended()));
      return 0;
    }
  }
}
