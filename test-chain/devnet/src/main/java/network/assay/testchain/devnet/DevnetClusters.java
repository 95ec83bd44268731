package network.assay.testchain.devnet;

import java.nio.file.Path;
import java.util.List;
import tools.jackson.databind.node.ObjectNode;

/**
 * Lets a prepared network run clusters. Nodes reach no private address, so the relay and the
 * providers' traffic move into a {@link NatNetwork}.
 */
public final class DevnetClusters {
  static final String HINT =
      """
        ./assay rent --nodes 3 --max-price 0.50/h --time 20m
        With --clusters, rentals are behind simulated NAT routers, and do not reach the internet.\
      """;

  private DevnetClusters() {}

  /**
   * Every provider that rents out machines opts in, and gets the next host. Call it before the
   * roles start.
   *
   * @return the network, which the caller closes after the roles
   */
  public static NatNetwork enable(Devnet devnet, Path folder) {
    List<ProviderSetup> renting =
        devnet.providers().stream()
            .filter(each ->
                each.containers()
                    .filter(setup -> setup.optIns().containsKey("openNetwork"))
                    .isPresent())
            .toList();
    NatNetwork network = new NatNetwork(folder);
    network.create(renting.size());
    DevnetServices.edit(
        devnet.layout().coordinatorConfig(),
        config ->
            config
                .putObject("clusters")
                .put("address", NatNetwork.SERVER)
                .put("namespace", network.server().toString()));
    for (int host = 0; host < renting.size(); host++) {
      String namespace = network.host(host).toString();
      DevnetServices.edit(
          devnet.layout().agentConfig(renting.get(host).name()),
          config -> {
            ObjectNode containers = config.withObject("/containers");
            containers.withObject("/rent").put("clusters", true);
            containers.putObject("openNetwork").put("namespace", namespace);
          });
    }
    return network;
  }
}
