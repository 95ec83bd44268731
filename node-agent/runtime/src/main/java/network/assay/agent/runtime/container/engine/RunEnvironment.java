package network.assay.agent.runtime.container.engine;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import network.assay.agent.execute.container.ContainerSpec;
import network.assay.agent.execute.container.NetworkRule;
import network.assay.agent.runtime.container.host.RunFolder;
import network.assay.agent.runtime.proxy.EgressPlan;
import network.assay.contracts.protocol.ContainerFeature;
import tools.jackson.databind.JsonNode;

/** The environment variables that every engine adds to those of the image. */
public final class RunEnvironment {
  /** OpenMP, PyTorch, OpenBLAS, MKL and nproc follow it. They would otherwise use all cores. */
  private static final String THREADS = "OMP_NUM_THREADS";

  private RunEnvironment() {}

  /**
   * The variables, secrets included.
   *
   * @param user the name of the container's user; Python and PyTorch fail without one
   * @param imageEnv the image's own, as NAME=VALUE
   */
  public static SortedMap<String, String> of(
      ContainerSpec spec, String user, List<String> imageEnv) {
    SortedMap<String, String> env = new TreeMap<>();
    if (!spec.options().has(ContainerFeature.WRITABLE_ROOT)) {
      env.put("HOME", "/tmp");
    }
    env.put("USER", user);
    env.put("ASSAY_IN", "/assay/in");
    env.put("ASSAY_OUT", "/assay/out");
    if (spec.network() instanceof NetworkRule.Egress) {
      env.putAll(EgressPlan.environment());
    }
    if (spec.options().sizesThreads()
        && imageEnv.stream().noneMatch(variable -> variable.startsWith(THREADS + "="))) {
      env.put(THREADS, Long.toString(Math.max(1, spec.limits().cpuMillis() / 1_000)));
    }
    env.putAll(spec.env());
    env.putAll(spec.options().secretEnv());
    return env;
  }

  /** The texts of an image's {@code Env}. */
  public static List<String> listed(JsonNode env) {
    return env.valueStream().map(variable -> variable.asString("")).toList();
  }

  /**
   * Writes variables for an engine to a file that only the agent can read. Every user of the host
   * can read a command line.
   */
  public static Path write(RunFolder folder, String content) throws IOException {
    Files.deleteIfExists(folder.environment());
    Files.createFile(
        folder.environment(),
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    return Files.writeString(folder.environment(), content);
  }
}
