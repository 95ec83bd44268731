package network.assay.oracle.node.cli;

import java.util.List;
import java.util.concurrent.Callable;
import network.assay.contracts.service.preflight.Finding;
import network.assay.oracle.node.preflight.Preflight;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Checks a node's setup and lists its problems, before any funds are at risk. */
@Command(
    name = "check",
    mixinStandardHelpOptions = true,
    description =
        "Check the clock, endpoints, contracts, key, stake, TLS pin, peers, disk and gas "
            + "balance, and suggest fixes. Exits with 0 if the node can start.")
public final class CheckCommand implements Callable<Integer> {
  @Mixin private NodeOptions options = new NodeOptions();

  @Override
  public Integer call() {
    List<Finding> found = Preflight.all(options.read());
    options.print(found, out -> found.forEach(one -> out.println(one.text())));
    return found.stream().anyMatch(Finding::stops) ? 1 : 0;
  }
}
