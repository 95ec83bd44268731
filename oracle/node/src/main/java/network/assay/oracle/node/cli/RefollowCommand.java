package network.assay.oracle.node.cli;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import network.assay.contracts.client.HealthReading;
import network.assay.contracts.client.store.StoreException;
import network.assay.oracle.node.app.NodeResources;
import network.assay.oracle.node.chain.FollowedChain;
import network.assay.oracle.node.config.OracleConfig;
import network.assay.oracle.node.error.OracleProblem;
import org.springframework.util.FileSystemUtils;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Rebuilds a stopped node's chain state after a reorganisation too deep to roll back. */
@Command(
    name = "refollow",
    mixinStandardHelpOptions = true,
    description = {
      "Rebuild a stopped node's view of the chain. Everything that the node signed is kept.",
      "Use this only when the health check reports a reorganisation that was too deep. "
          + "Start the node afterwards."
    })
public final class RefollowCommand implements Callable<Integer> {
  private static final long POLL_MS = 500;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(names = "--config", required = true, description = "The node's JSON configuration file.")
  private Path config = Path.of("");

  @Override
  public Integer call() throws IOException, InterruptedException {
    OracleConfig settings = OracleConfig.read(config, System.getenv());
    NodeResources parts = stopped(settings);
    try {
      if (!(parts.parts().chain() instanceof FollowedChain chain)) {
        throw new OracleProblem("this node follows no chain");
      }
      FileSystemUtils.deleteRecursively(NodeResources.archiveFolder(settings));
      chain.startAgain();
      String lastPrinted = "";
      for (HealthReading now = chain.health(); !now.isUp(); now = chain.health()) {
        if (!now.reason().equals(lastPrinted)) {
          lastPrinted = now.reason();
          spec.commandLine().getErr().println("  " + lastPrinted);
        }
        Thread.sleep(POLL_MS);
      }
      spec.commandLine().getOut().println(chain.health().reason() + ": start the node again");
      return 0;
    } finally {
      parts.abandon();
    }
  }

  private static NodeResources stopped(OracleConfig config) {
    try {
      return NodeResources.open(config);
    } catch (StoreException e) {
      throw new OracleProblem("stop the node first: " + e.getMessage(), e);
    }
  }
}
