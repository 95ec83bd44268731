package network.assay.agent.runtime.container.podman;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import network.assay.agent.execute.container.ContainerSpec;
import network.assay.agent.execute.container.SandboxException;
import network.assay.agent.runtime.container.engine.EndMessages;
import network.assay.agent.runtime.container.engine.Engine;
import network.assay.agent.runtime.container.host.Commands;
import network.assay.agent.runtime.container.host.Logs;
import network.assay.agent.runtime.container.host.RunFolder;
import network.assay.agent.runtime.container.podman.store.Podman;
import network.assay.agent.runtime.container.podman.store.ServiceContainer;
import network.assay.agent.runtime.container.podman.store.VolumeSeeds;
import network.assay.agent.runtime.container.podman.store.WritableRoot;
import network.assay.agent.runtime.container.rental.RentedMachines;
import network.assay.contracts.protocol.ContainerFeature;
import network.assay.contracts.support.AtomicWriter;

/**
 * Creates the services of a job around its first container, whose network namespace, control group
 * and log they share.
 *
 * <p>Without options, the first container is the main service. With options it is a holder that
 * never starts, so that every service can wait and restart under a {@link ServiceSupervisor}.
 */
record PodmanServices(Podman podman, ContainerSpec spec, RunFolder folder, long jobPid) {
  record Image(String id, String user, List<String> env) {}

  interface Images {
    Image of(ContainerSpec spec) throws SandboxException, IOException, InterruptedException;
  }

  /** A service could not be initialized. The cause is in the log, once the run is removed. */
  static final class InitException extends Exception {
    private static final long serialVersionUID = 1;
    private final transient ServiceContainer service;
    private final transient Commands.Answer answer;

    InitException(ServiceContainer service, Commands.Answer answer) {
      this.service = service;
      this.answer = answer;
    }

    Commands.Answer answer() {
      return answer;
    }

    Engine.Launch explain(String complaint) throws SandboxException {
      if (!EndMessages.isAboutTheJob(complaint)) {
        throw new SandboxException("podman failed with " + answer.exitCode() + ": " + complaint);
      }
      boolean mayQuoteSecret =
          ServiceContainer.areSupervised(service.job()) && complaint.contains("exec: ");
      String why =
          mayQuoteSecret
              ? "its program was not found in the image, or is not executable"
              : EndMessages.notStarted(service.spec(), complaint);
      return new Engine.Launch.NotStarted(
          "the service %s cannot start: %s".formatted(service.name(), why));
    }
  }

  /** Every container is complete before the first one runs, since they share their volumes. */
  Engine.Launch start(Images images)
      throws SandboxException, IOException, InterruptedException, InitException {
    List<ServiceContainer> services = ServiceContainer.all(podman, spec, folder);
    for (ServiceContainer service : services) {
      Optional<String> failure = prepare(service, images.of(service.spec()));
      if (failure.isPresent()) {
        return new Engine.Launch.NotStarted(failure.get());
      }
    }
    String main = ServiceContainer.mainId(folder);
    if (ServiceContainer.areSupervised(spec)) {
      // A renter can log in before it starts, and a cluster's SSH daemon starts in it at once.
      services.getLast().join(jobPid);
    }
    if (spec.options().has(ContainerFeature.RENTAL)) {
      new RentedMachines(podman.setup()).admit(spec, folder, podman.pid(main));
    }
    if (ServiceContainer.areSupervised(spec)) {
      AtomicWriter.STATE.write(folder.supervised(), "");
    } else {
      for (ServiceContainer service : services) {
        service.start(jobPid);
      }
      String _ = podman.must("start", main);
    }
    return new Engine.Launch.Started();
  }

  private Optional<String> prepare(ServiceContainer service, Image image)
      throws SandboxException, IOException, InterruptedException, InitException {
    VolumeSeeds seeds = VolumeSeeds.of(folder, service.mounts(), service.options().noCopy());
    PodmanOptions options =
        new PodmanOptions(podman.setup(), service.spec(), folder, service.options());
    List<String> words = new ArrayList<>(List.of("create"));
    words.addAll(podman.identity(folder, "-" + service.number()));
    words.addAll(options.ofService(jobPid, service.idFile(), service.mounts()));
    words.addAll(options.common(image));
    String _ = podman.must(words.toArray(String[]::new));
    String id = service.id();
    WritableRoot.move(folder, podman.upper(id));
    Commands.Answer answer = service.init();
    if (!answer.ok()) {
      throw new InitException(service, answer);
    }
    Logs.drop(folder.log(), id.length() + 1);
    WritableRoot.requireLimited(folder, podman.pid(id));
    return podman.seed(seeds, id);
  }
}
