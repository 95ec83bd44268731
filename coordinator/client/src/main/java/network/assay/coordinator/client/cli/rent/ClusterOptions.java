package network.assay.coordinator.client.cli.rent;

import java.math.BigInteger;
import java.net.URI;
import java.util.Objects;
import java.util.Optional;
import network.assay.contracts.protocol.cluster.internal.ClusterTerms;
import network.assay.contracts.protocol.internal.RentalTerms;
import network.assay.contracts.service.cli.OptionHeading;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.cli.options.Dollars;
import network.assay.coordinator.client.cluster.internal.ClusterPlan;
import network.assay.coordinator.client.cluster.internal.ClusterPlan.Program;
import network.assay.coordinator.client.spec.RunnableSpec;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options with which {@code rent} orders a cluster. */
@OptionHeading("Clusters")
final class ClusterOptions {
  private static final long START_TIMEOUT_MIN_S = 30;

  /** With the slack that is signed beyond it, this is the longest first escrow. */
  private static final long START_TIMEOUT_MAX_S = 55 * 60;

  @Option(
      names = "--nodes",
      paramLabel = "N",
      description =
          "Rent 2 to 16 such machines as one cluster. --max-price is that of one node, and {rank} in an "
              + "--input is the node's number. See docs/buy/clusters.md.")
  private @Nullable Integer nodes;

  @Option(
      names = "--ray",
      description = "Start the image's Ray on all nodes. Each then has 4GiB of memory by default.")
  private boolean ray;

  @Option(names = "--different-providers", description = "Put no two nodes on one provider.")
  private boolean differentProviders;

  @Option(
      names = "--budget",
      paramLabel = "AMOUNT",
      description =
          "The most that the cluster may cost, with the replacements of lost workers. Default: all nodes at "
              + "--max-price for --time.")
  private @Nullable String budget;

  @Option(
      names = "--start-timeout",
      paramLabel = "TIME",
      description = "Stop all nodes if one has not joined by then. Default: 10m.")
  private @Nullable String startTimeout;

  @Option(names = "--exit-when-ready", description = ClusterCommands.EXIT_WHEN_READY)
  private boolean exitsWhenReady;

  /** Whether a cluster is asked for. Its other options are refused without one. */
  boolean isGiven() {
    if (nodes == null
        && (ray
            || differentProviders
            || exitsWhenReady
            || budget != null
            || startTimeout != null)) {
      throw new ConsumerException(
          "MISSING_OPTION",
          "--ray, --different-providers, --budget, --start-timeout and --exit-when-ready need --nodes.");
    }
    return nodes != null;
  }

  boolean exitsWhenReady() {
    return exitsWhenReady;
  }

  ClusterPlan plan(URI coordinator, MachineOptions machine, MachineOptions.Target target) {
    int count = Objects.requireNonNull(nodes);
    require(
        count >= 2 && count <= ClusterTerms.NODES_MAX,
        "--nodes must be from 2 to " + ClusterTerms.NODES_MAX + ".");
    require(
        target.file().isEmpty(), "A cluster takes --image, not a Compose file or an Akash SDL.");
    boolean hasCommand = !target.command().equals(RentalTerms.IDLE);
    require(!ray || !hasCommand, "--ray takes no command. Submit a job once the cluster is ready.");
    long timeoutS = RunnableSpec.timeMs(Objects.requireNonNullElse(startTimeout, "10m")) / 1_000;
    require(
        timeoutS >= START_TIMEOUT_MIN_S && timeoutS <= START_TIMEOUT_MAX_S,
        "--start-timeout must be from 30s to 55m.");
    Program own = hasCommand ? Program.COMMAND : Program.NONE;
    return new ClusterPlan(
        coordinator,
        count,
        ray ? Program.RAY : own,
        differentProviders,
        machine.offeredMax(),
        timeoutS,
        machine.volume());
  }

  Optional<BigInteger> budget() {
    return Optional.ofNullable(budget).map(Dollars::toBaseUnits);
  }

  private static void require(boolean holds, String problem) {
    if (!holds) {
      throw new ConsumerException("INVALID_CLUSTER", problem);
    }
  }
}
