package network.assay.agent.execute.container;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ContainerFeature;
import network.assay.contracts.protocol.ContainerJob;
import network.assay.contracts.protocol.ContainerNeeds;
import network.assay.contracts.protocol.JobSpec;

/**
 * The sandbox, limits and resources with which this provider runs consumers' containers.
 *
 * @param sandbox a working sandbox, already cleared of leftovers from an earlier process
 * @param most the highest limits that a container may request
 * @param keys the keys that decrypt inputs sealed to this device
 * @param cards the GPUs that containers may use
 * @param ports the host ports through which consumers reach containers; empty for none
 */
public record Containers(
    Sandbox sandbox,
    ContainerLimits most,
    InputKeys keys,
    GpuPool cards,
    Optional<PublicPorts> ports,
    PaymentTerms payment,
    Optional<Programs> programs,
    Availability availability,
    SharedCards shared) {
  private static final RunId ASKED = new RunId("asked");

  public Containers(Sandbox sandbox, ContainerLimits most) {
    this(
        sandbox,
        most,
        InputKeys.none(),
        GpuPool.none(),
        Optional.empty(),
        PaymentTerms.TRUSTING,
        Optional.empty(),
        Availability.FULL,
        SharedCards.NONE);
  }

  public Containers with(Availability tested) {
    return new Containers(sandbox, most, keys, cards, ports, payment, programs, tested, shared);
  }

  public Containers with(SharedCards models) {
    return new Containers(
        sandbox, most, keys, cards, ports, payment, programs, availability, models);
  }

  public Containers with(InputKeys other) {
    return new Containers(
        sandbox, most, other, cards, ports, payment, programs, availability, shared);
  }

  public Containers with(PaymentTerms terms) {
    return new Containers(sandbox, most, keys, cards, ports, terms, programs, availability, shared);
  }

  public Containers with(Programs sold) {
    return new Containers(
        sandbox, most, keys, cards, ports, payment, Optional.of(sold), availability, shared);
  }

  /** Returns the ids of the programs for which the agent accepts new jobs. */
  public List<Bytes32> programsOnSale() {
    return programs.stream()
        .flatMap(sold ->
            sold.manifests().keySet().stream()
                .filter(id -> sold.isReady(id) && !sold.isRevoked(id)))
        .toList();
  }

  /** Returns the GPUs offered to new jobs, without those that earn more by serving models. */
  public GpuPool offeredCards() {
    List<GpuPool.Card> usable = usableCards().cards();
    List<String> offered =
        shared.earningAtMost(
            shared.rentPerHour(), usable.stream().map(GpuPool.Card::uuid).toList());
    return new GpuPool(usable.stream().filter(card -> offered.contains(card.uuid())).toList());
  }

  /** Returns the GPUs that an accepted job may use, however much they earn by serving models. */
  public GpuPool usableCards() {
    return new GpuPool(
        cards.cards().stream()
            .filter(card -> availability.withheld(card.uuid()).isEmpty())
            .toList());
  }

  /** The optional features that a new job may use. */
  public Set<ContainerFeature> offeredFeatures() {
    return sandbox.optIns().stream().filter(availability::offers).collect(Collectors.toSet());
  }

  public Containers withCards(GpuPool pool) {
    return new Containers(
        sandbox, most, keys, pool, ports, payment, programs, availability, shared);
  }

  public Containers withPorts(Optional<PublicPorts> range) {
    return new Containers(
        sandbox, most, keys, cards, range, payment, programs, availability, shared);
  }

  /** Returns the id of a job's container run. The id is the same after an agent restart. */
  public static RunId runId(long jobId) {
    return new RunId("job-" + Long.toHexString(jobId));
  }

  /** Returns the container capabilities that this device's offers advertise. */
  public ContainerNeeds abilities() {
    ContainerSpec reaching =
        ContainerSpec.of(ASKED, new ImageDigest("sha256:" + "0".repeat(64)), most)
            .withNetwork(new NetworkRule.Egress(List.of("example.org:443")));
    return new ContainerNeeds(true, sandbox.refusal(reaching).isEmpty(), ports.isPresent(), true);
  }

  /** Returns why this device cannot run the job, or empty if it can. */
  public Optional<String> refusal(JobSpec spec) {
    if (spec.container().isEmpty()) {
      return Optional.of("The workload " + spec.workload() + " is not a container.");
    }
    ContainerJob job = spec.container().get();
    if (spec.isReplayed() && !programsOnSale().contains(spec.readiness())) {
      return Optional.of("This device does not sell that program.");
    }
    if (job.isSealed() && !keys.holds(job.sealedTo())) {
      return Optional.of(
          "The input is sealed to a key that this agent does not hold. Order again.");
    }
    try {
      Optional<List<GpuPool.Card>> some = cards.choose(job.gpus(), Set.of());
      if (some.isEmpty()) {
        return Optional.of(
            "The job requests %s GPUs, but this device has %s."
                .formatted(job.gpus(), cards.cards().size()));
      }
      int free = ports.map(PublicPorts::size).orElse(0);
      if (job.serve().size() > free) {
        return Optional.of(
            "The job requests %s served ports, but this device has %s."
                .formatted(job.serve().size(), free));
      }
      ContainerSpec container =
          of(ASKED, job).withDevices(some.get().stream().map(GpuPool.Card::device).toList());
      return over(container.limits()).or(() -> sandbox.refusal(container));
    } catch (IllegalArgumentException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    }
  }

  private Optional<String> over(ContainerLimits asked) {
    boolean within =
        asked.cpuMillis() <= most.cpuMillis()
            && asked.memoryBytes() <= most.memoryBytes()
            && asked.pidsMax() <= most.pidsMax()
            && asked.diskBytes() <= most.diskBytes()
            && asked.filesMax() <= most.filesMax()
            && asked.timeMs() <= most.timeMs()
            && asked.logBytesMax() <= most.logBytesMax();
    return within
        ? Optional.empty()
        : Optional.of(
            "The job requests " + asked + ", but this device allows at most " + most + ".");
  }

  /**
   * Converts a job to a container specification, without its inputs.
   *
   * @throws IllegalArgumentException if the job is not valid for any sandbox
   */
  public static ContainerSpec of(RunId run, ContainerJob job) {
    ContainerJob.Limits limits = job.limits();
    ContainerSpec spec =
        new ContainerSpec(
            run,
            new ImageDigest(job.image()),
            job.imageName().isEmpty() ? Optional.empty() : Optional.of(job.imageName()),
            job.argv(),
            new TreeMap<>(job.env()),
            List.of(),
            job.outputs().stream()
                .map(out -> new OutputRule(out.path(), out.filesMax(), out.bytesMax()))
                .toList(),
            new ContainerLimits(
                limits.cpuMillis(),
                limits.memoryBytes(),
                limits.pidsMax(),
                limits.diskBytes(),
                limits.filesMax(),
                limits.timeMs(),
                limits.logBytesMax()),
            job.egress().isEmpty() ? new NetworkRule.None() : new NetworkRule.Egress(job.egress()),
            List.of());
    return spec.startedIn(job.workingDirectory())
        .withOptions(new RunOptions(job.features(), Map.of()));
  }
}
