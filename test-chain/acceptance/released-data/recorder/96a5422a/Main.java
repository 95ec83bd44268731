package network.assay.testchain.devnet;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import network.assay.contracts.client.assay.DeploymentPlan;
import network.assay.coordinator.client.inference.InferenceClient;

/** Records release 0.5.0, which adds named keys, services, clusters and precision warnings. */
final class Main extends InferenceRecorder {
  private final RentalRecords rental = new RentalRecords(this);
  private final MachineRecords machines = new MachineRecords(this);
  private final WarningRecords warning = new WarningRecords(this);

  static void main() throws Exception {
    int status;
    try (NatNetwork _ = new NatNetwork(FOLDER)) {
      status = new Main().recordOnOwnDatabase();
      DevnetPrograms.removeSandbox(FOLDER.resolve("containers"));
    }
    System.exit(status);
  }

  @Override
  DeploymentPlan adjust(DeploymentPlan plan) {
    return WarningRecords.withSmallBond(super.adjust(plan));
  }

  @Override
  Devnet prepare(List<ProviderSetup> given) throws Exception {
    List<ProviderSetup> providers = new ArrayList<>(given);
    ProviderSetup honest = given.getFirst();
    providers.set(0, honest.withContainers(honest.containers().orElseThrow().renting(Map.of())));
    return super.prepare(providers);
  }

  @Override
  void startRoles() throws Exception {
    DevnetServices.enable(devnet, DevnetServices.settings());
    DevnetClusters.enable(devnet, FOLDER); // Its namespaces have no route to the internet.
    warning.configureOracles();
    super.startRoles();
    // These come first, so that their jobs and windows close while the rest is recorded.
    machines.serveAndStop();
    machines.rentClusterAndStop();
    rental.rentAndStop();
    warning.sellUntilWarned();
  }

  @Override
  void beforeLastWindows(InferenceClient client, Answers answers) throws Exception {
    new KeyRecords(this).write();
    new QuestionRecords(this).write();
    machines.write();
    rental.write();
  }

  @Override
  void finish(Answers answers) throws Exception {
    super.finish(answers);
    warning.sellReducedAndWrite();
  }
}
