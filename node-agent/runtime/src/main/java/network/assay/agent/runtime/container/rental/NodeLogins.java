package network.assay.agent.runtime.container.rental;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import network.assay.agent.execute.container.ContainerSpec;
import network.assay.agent.runtime.container.host.ContainerUser;
import network.assay.agent.runtime.container.host.Disk;
import network.assay.agent.runtime.container.host.RentalTools;
import network.assay.agent.runtime.container.host.RunFolder;
import network.assay.contracts.protocol.cluster.internal.ClusterTerms;

/** The files with which ssh in a cluster's node logs in to the other nodes. */
public final class NodeLogins {
  private NodeLogins() {}

  /**
   * Writes them, and returns the option that mounts the configuration. Host keys are not checked,
   * because Nebula has already proven which node has an address.
   */
  public static String lay(ContainerSpec spec, RunFolder folder) throws IOException {
    Path key = Files.writeString(folder.access().resolve("node_key"), "");
    Disk.own(key, ContainerUser.OWNER, "rw-------");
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
    Disk.own(config, ContainerUser.OWNER, "rw-r--r--");
    return "--volume=" + config + ":" + RentalTools.SSH_CONFIG + ":ro";
  }
}
