package network.assay.oracle.node.cli;

import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import network.assay.oracle.node.operate.OperatorService.Drained;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Lets the running node finish its jobs, and reports when it can be stopped. */
@Command(
    name = "drain",
    mixinStandardHelpOptions = true,
    description =
        "Finish current jobs and accept no more. Exits with 0 when the node can be stopped.",
    footer = {
      "",
      "A restarted node accepts jobs again. The command also lists what a stop costs "
          + "in inference sales and pay, which does not change its exit code."
    })
public final class DrainCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Mixin private NodeOptions options = new NodeOptions();

  @Option(
      names = "--patience",
      paramLabel = "SECONDS",
      defaultValue = "900",
      description =
          "Timeout. With 0, the command only notifies the node. Default: ${DEFAULT-VALUE}.")
  private int timeoutS;

  @Option(names = "--undo", description = "Accept jobs again.")
  private boolean undo;

  @Override
  public Integer call() throws InterruptedException {
    try (NodeClient node = NodeClient.of(options.read())) {
      Drained now = node.post("/operator/drain?on=" + !undo, Drained.class);
      long untilNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(Math.clamp(timeoutS, 0, 86_400));
      String lastPrinted = "";
      while (!undo && !now.safeToStop() && System.nanoTime() < untilNs) {
        if (!options.json() && !now.why().equals(lastPrinted)) {
          lastPrinted = now.why();
          spec.commandLine().getErr().println("  " + lastPrinted);
        }
        TimeUnit.MILLISECONDS.sleep(500);
        now = node.get("/operator/drain", Drained.class);
      }
      String report = undo ? "the node takes jobs again" : describe(now);
      options.print(now, out -> out.println(report));
      return undo || now.safeToStop() ? 0 : 1;
    }
  }

  static String describe(Drained now) {
    String verdict =
        now.safeToStop()
            ? (now.costs().isEmpty() ? "safe to stop: " : "drained: ") + now.why()
            : "still draining: %s (if stopped now, the node resumes from its database)"
                .formatted(now.why());
    return now.costs().isEmpty()
        ? verdict
        : verdict + "\nIf this node stops now:\n  " + String.join("\n  ", now.costs());
  }
}
