package network.assay.agent.runtime.container;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import network.assay.agent.execute.container.ContainerSpec;
import network.assay.contracts.protocol.cluster.internal.ClusterTerms;

/** The files with which ssh in a cluster's node logs in to the other nodes. */
final class NodeLogins {
  /** The ssh of an image includes this folder, and the lent one is given the file. */
  static final String CONFIG = "/etc/ssh/ssh_config.d/00-assay.conf";

  private NodeLogins() {}

  /**
   * Writes them, and returns the option that mounts the configuration. Host keys are not checked,
   * because Nebula has already proven which node has an address.
   */
  static String lay(ContainerSpec spec, RunFolder folder) throws IOException {
    Path key = Files.writeString(folder.access().resolve("node_key"), "");
    Disk.own(key, PodmanSetup.OWNER, "rw-------");
    Files.writeString(key, spec.options().setup().node().orElseThrow().sshKey());
    ClusterTerms terms = spec.cluster().orElseThrow();
    Stream<String> addresses = IntStream.range(0, terms.nodes()).mapToObj(ClusterTerms::address);
    String text =
        """
        Host %s
          User root
          IdentityFile %s/node_key
          StrictHostKeyChecking no
          UserKnownHostsFile /dev/null
          LogLevel ERROR
        """
            .formatted(
                Stream.concat(terms.names().stream(), addresses).collect(Collectors.joining(" ")),
                RentedMachines.ACCESS);
    Path config = Files.writeString(folder.access().resolve("ssh_config"), text);
    Disk.own(config, PodmanSetup.OWNER, "rw-r--r--");
    return "--volume=" + config + ":" + CONFIG + ":ro";
  }
}
