package network.assay.agent.app;

import java.io.PrintWriter;
import java.nio.file.Path;
import network.assay.agent.gpu.NoGpu;
import picocli.CommandLine;

/** {@code assay agent check} that ignores the GPUs which other tests add to this machine. */
public final class CheckWithoutGpu {
  private CheckWithoutGpu() {}

  /** Returns the exit code. */
  public static int run(Path config, PrintWriter out, PrintWriter err) {
    return new CommandLine(new CheckCommand(() -> new NoGpu("none in this test"), () -> false))
        .setOut(out)
        .setErr(err)
        .execute("--config=" + config);
  }
}
