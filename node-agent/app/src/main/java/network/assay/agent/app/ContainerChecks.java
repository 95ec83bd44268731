package network.assay.agent.app;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import network.assay.agent.app.host.Failure;
import network.assay.agent.app.host.Offering;
import network.assay.agent.app.host.TestedHost;
import network.assay.agent.app.inference.ModelSelection;
import network.assay.agent.execute.Gpu;
import network.assay.agent.runtime.container.Sandboxes;
import network.assay.agent.runtime.container.host.ContainerHome;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.preflight.Finding;

/**
 * Runs the agent's self-test once. It has a sandbox of its own, so a running agent's jobs are safe.
 */
record ContainerChecks(AgentSettings settings, Gpu gpu, Optional<ModelSelection> models) {
  List<Finding> run() throws InterruptedException {
    AgentContainers.Choice choice = settings.containers().orElseThrow();
    try {
      // Below the agent's own folder, the test meets the same file system and permissions.
      Path parent =
          ContainerHome.open(choice.state(settings.dataFolder()), List.of(), 1, 1).state();
      try (FileChannel lock =
          FileChannel.open(
              parent.resolve("check.lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
        return lock.tryLock() == null
            ? List.of(Finding.stop("sandbox", "another check is running", "wait until it ends"))
            : test(choice, ContainerHome.open(parent.resolve("check"), List.of(), 1, 1));
      }
    } catch (ConfigProblem | IllegalArgumentException e) {
      return List.of(
          Finding.stop(
              "sandbox",
              String.valueOf(e.getMessage()),
              "see docs/provide/sandbox.md and docs/provide/rentals.md"));
    } catch (IOException e) {
      return List.of(
          Finding.stop(
              "sandbox",
              e.toString(),
              "run the check as root, with a writable containers.stateFolder"));
    }
  }

  private List<Finding> test(AgentContainers.Choice choice, ContainerHome home)
      throws IOException, InterruptedException {

    try (ContainerHost host =
        ContainerHost.of(
            settings,
            AgentContainers.open(choice, home.state(), Set.of(), gpu, settings.pullRules()),
            home.state(),
            gpu,
            () -> models,
            Set::of,
            Set::of)) {
      TestedHost tests = host.tests();
      tests.round();
      List<Finding> found =
          new ArrayList<>(List.of(Finding.good("sandbox", host.containers().sandbox().describe())));
      tests.sold().forEach(offering -> found.add(finding(tests, offering)));
      tests.gpus().failures().forEach(failure -> found.add(stop(failure)));
      for (String uuid : gpu.uuids()) {
        if (tests.offersContainers()
            && tests.gpus().failures().stream().map(Failure::subject).noneMatch(uuid::equals)) {
          found.add(finding(host, uuid));
        }
      }
      return found;
    } finally {
      Sandboxes.removeTraces(home);
    }
  }

  private static Finding finding(TestedHost tests, Offering offering) {
    if (tests.offers(offering)) {
      return Finding.good(offering.subject(), "the self-test passed");
    }
    return tests
        .failure(offering)
        .map(ContainerChecks::stop)
        .orElseGet(
            () -> Finding.look(offering.subject(), "not tested", "fix the failure above first"));
  }

  private Finding finding(ContainerHost host, String uuid) {
    String check = uuid.isEmpty() ? "GPU" : uuid;
    if (!settings.gpuPlan(gpu).isForContainers(uuid)) {
      return Finding.good(check, "it is not in containers.gpus");
    }
    if (settings.containers().orElseThrow().kubernetes().isPresent()) {
      return Finding.look(
          check,
          "not tested, because the cluster chooses the GPUs",
          "run a pod with assay agent try");
    }
    return host.tests()
        .withheld(uuid)
        .map(why ->
            Finding.look(
                check,
                "not offered for containers: " + why,
                "say in containers.gpus which GPUs are for containers"))
        .orElseGet(() -> Finding.good(check, "the self-test passed"));
  }

  private static Finding stop(Failure failure) {
    return Finding.stop(failure.subject(), failure.cause(), failure.remedy());
  }
}
