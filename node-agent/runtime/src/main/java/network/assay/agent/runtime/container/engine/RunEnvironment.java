package network.assay.agent.runtime.container.engine;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.SortedMap;
import java.util.TreeMap;
import network.assay.agent.execute.container.ContainerSpec;
import network.assay.agent.execute.container.NetworkRule;
import network.assay.agent.runtime.container.host.RunFolder;
import network.assay.agent.runtime.proxy.EgressPlan;
import network.assay.contracts.protocol.ContainerFeature;

/** The environment variables that every engine adds to those of the image. */
public final class RunEnvironment {
  private RunEnvironment() {}

  /**
   * The variables, secrets included.
   *
   * @param user the name of the container's user; Python and PyTorch fail without one
   */
  public static SortedMap<String, String> of(ContainerSpec spec, String user) {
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
    env.putAll(spec.env());
    env.putAll(spec.options().secretEnv());
    return env;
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
