package network.assay.agent.execute;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import network.assay.agent.execute.container.ContainerLimits;
import network.assay.agent.execute.container.Containers;
import network.assay.agent.execute.container.PublicPorts;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ContainerFeature;
import network.assay.contracts.protocol.ContainerJob;
import network.assay.contracts.protocol.ContainerNeeds;
import network.assay.contracts.protocol.ContainerNeeds.Attested;
import network.assay.contracts.protocol.EvidenceBundle;
import network.assay.contracts.protocol.JobSpec;
import network.assay.contracts.protocol.admission.AdmissionRules;
import network.assay.contracts.protocol.admission.Refusal;
import network.assay.contracts.protocol.admission.Resource;
import network.assay.contracts.protocol.admission.Resources;
import network.assay.contracts.protocol.internal.RentalTerms;
import network.assay.contracts.protocol.program.ProgramJob;
import network.assay.contracts.protocol.work.Passages;

/** What this agent can run: what its offers declare, and what it checks each order against. */
public record Capabilities(WorkloadRuntime runtime, Optional<Containers> containers, Tee tee) {

  /** On a machine without a TEE. */
  public Capabilities(WorkloadRuntime runtime, Optional<Containers> containers) {
    this(runtime, containers, Tee.none());
  }

  /** Empty while containers are withdrawn, too. */
  public Optional<Containers> offeredContainers() {
    return containers.filter(here -> here.availability().offersContainers());
  }

  /** What offers list as ready: the models, and the kinds of containers. */
  public List<Bytes32> ready() {
    List<Bytes32> ready = new ArrayList<>(runtime.models());
    offeredContainers()
        .ifPresent(here -> here.abilities().met().forEach(needs -> ready.add(needs.capability())));
    offeredContainers().ifPresent(here -> ready.addAll(here.programsOnSale()));
    return ready;
  }

  /** The kinds of attested containers, which offers list only while the oracles accept them. */
  public List<Bytes32> attestedContainers() {
    return offeredContainers().stream()
        .flatMap(here -> here.abilities().with(attested()).met().stream())
        .filter(needs -> needs.attested() != Attested.NONE)
        .map(ContainerNeeds::capability)
        .toList();
  }

  private Attested attested() {
    return tee.containers()
        .map(quoting -> quoting.attestsGpus() ? Attested.GPU : Attested.CPU)
        .orElse(Attested.NONE);
  }

  /** Why this device cannot attest the container as its job asks; empty if it can or need not. */
  public Optional<String> unattested(ContainerJob job) {
    if (ContainerNeeds.of(job).attested().compareTo(attested()) <= 0) {
      return Optional.empty();
    }
    return Optional.of(
        attested() == Attested.NONE
            ? "This device does not attest containers."
            : "This device does not attest its GPUs.");
  }

  /** The most that one job gets. */
  public Resources limits() {
    return containers
        .map(Capabilities::limits)
        .orElse(Resources.NONE)
        .with(Resource.PASSAGE, Passages.LONG_PASSAGE_CODE_POINTS_MAX)
        .with(Resource.RESULT, EvidenceBundle.CIPHERTEXT_BYTES_MAX);
  }

  private static Resources rentalFeatures(Containers here) {
    Resources features =
        here.offeredFeatures().contains(ContainerFeature.LOCAL_FOLDERS)
            ? Resources.NONE.with(Resource.LOCAL_EDITS, 1)
            : Resources.NONE;
    return here.payment().outageS() >= RentalTerms.FUNDED_AHEAD_S
        ? features.with(Resource.LONG_OUTAGE, 1)
        : features;
  }

  private static Resources limits(Containers here) {
    ContainerLimits most = here.most();
    Resources rentals = rentalFeatures(here);
    return here.programs()
        .filter(sold -> sold.unitsPerJob() < ProgramJob.UNITS_MAX)
        .map(sold -> rentals.with(Resource.UNITS, sold.unitsPerJob()))
        .orElse(rentals)
        .with(here.offeredFeatures())
        .with(Resource.CPU, most.cpuMillis())
        .with(Resource.MEMORY, most.memoryBytes())
        .with(Resource.PROCESSES, most.pidsMax())
        .with(Resource.DISK, most.diskBytes())
        .with(Resource.FILES, most.filesMax())
        .with(Resource.TIME, most.timeMs())
        .with(Resource.LOG, most.logBytesMax())
        .with(Resource.TRUST, here.payment().trustConsumers() ? 1 : 0)
        .with(Resource.GPUS, here.offeredCards().cards().size())
        .with(Resource.PORTS, here.ports().map(PublicPorts::size).orElse(0));
  }

  /** Why a job of this specification is not taken; empty if it is. */
  public Optional<String> refusal(JobSpec spec) {
    return AdmissionRules.check(spec, limits()).map(Refusal::message).or(() -> unsupported(spec));
  }

  private Optional<String> unsupported(JobSpec spec) {
    if (spec.container().isPresent()) {
      if (containers.isEmpty()) {
        return Optional.of("This device runs no containers.");
      }
      return offeredContainers().isPresent()
          ? unattested(spec.container().get()).or(() -> containers.get().refusal(spec))
          : Optional.of("This device has withdrawn its offer of containers.");
    }
    return runtime.supports(spec)
        ? Optional.empty()
        : Optional.of(
            "This device does not run %s with the model %s in %s."
                .formatted(spec.workload(), spec.model(), spec.precision()));
  }
}
