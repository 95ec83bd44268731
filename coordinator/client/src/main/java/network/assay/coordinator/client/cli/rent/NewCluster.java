package network.assay.coordinator.client.cli.rent;

import java.io.IOException;
import java.math.BigInteger;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import network.assay.contracts.protocol.ContainerJob;
import network.assay.coordinator.client.cli.options.ClientOptions;
import network.assay.coordinator.client.cli.request.ContainerOptions;
import network.assay.coordinator.client.cluster.internal.ClusterFolder;
import network.assay.coordinator.client.cluster.internal.ClusterLedger;
import network.assay.coordinator.client.cluster.internal.ClusterPlan;
import network.assay.coordinator.client.cluster.internal.Member;
import network.assay.coordinator.client.cluster.internal.NodeScripts;
import network.assay.coordinator.client.cluster.internal.RelayOffer;
import network.assay.coordinator.client.rental.internal.MachineTemplate;
import network.assay.coordinator.client.rental.internal.RentalClient;
import network.assay.coordinator.client.rental.internal.RentalStore;

/** Checks a cluster's options, and stores everything that its orders need. Nothing is paid. */
record NewCluster(
    ClientOptions options, MachineOptions machine, ClusterOptions cluster, Consumer<String> say) {
  /** Ray's head needs about 1.5 GiB for itself. */
  private static final String RAY_MEMORY = "4Gi";

  void prepare(ClusterFolder folder, MachineOptions.Target target)
      throws IOException, InterruptedException {
    ClusterPlan plan = cluster.plan(options.coordinator(), machine, target);
    Optional<BigInteger> budget = cluster.budget();
    try (RentalClient client = RentalCommands.open(options)) {
      RelayOffer relay = RelayOffer.ask(client.api(), options.signer().address());
      relay.requireRoom();
      folder.createAuthority(relay.publicKey());
      boolean isRay = plan.program() == ClusterPlan.Program.RAY;
      MachineRequest wanted = machine.request(options, isRay ? ray(folder) : target, say);
      List<MachineTemplate> templates =
          wanted.nodeTemplates(folder.rentals().publicKey(), plan.nodes());
      ContainerJob job = templates.getFirst().job();
      say.accept(ContainerOptions.describeLimits(job).replace("The machine", "Each node"));
      if (!plan.volume().isEmpty()) {
        VolumeChecks.requireNoService(options.orders(), plan.volume(), "");
        new VolumeChecks(client, options.coordinator(), plan.volume(), say).before(job);
      }
      say.accept(
          ("Nothing on the nodes is verified, and each provider can log in to all of them, and read or spoil everything. Nodes that "
                  + "cannot connect directly share a relay of %d Mbit/s.")
              .formatted(relay.bytesPerS() / 125_000));
      long seconds = job.limits().timeS();
      BigInteger most =
          Member.price(machine.paidMax(), seconds).multiply(BigInteger.valueOf(plan.nodes()));
      folder.save(plan, templates, ClusterLedger.of(budget.orElse(most), seconds));
    }
  }

  /** Ray's token keeps web pages in the consumer's browser away from a forwarded dashboard. */
  private MachineOptions.Target ray(ClusterFolder folder) throws IOException {
    String token = RentalStore.newToken();
    RentalStore.write(folder.rayTokenFile(), token);
    machine.container().addSecret(NodeScripts.RAY_TOKEN, token);
    if (machine.hardware().toRentalWish().cards() == 0) {
      machine.container().defaultMemory(RAY_MEMORY);
    }
    return new MachineOptions.Target(Optional.empty(), NodeScripts.rayCommand());
  }
}
