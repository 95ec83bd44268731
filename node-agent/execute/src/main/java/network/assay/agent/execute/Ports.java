package network.assay.agent.execute;

import java.util.Optional;
import network.assay.agent.execute.container.Containers;
import network.assay.contracts.protocol.JobSpec;

/**
 * The external dependencies of a job. The code that starts an agent may wrap any of them.
 *
 * @param containers runs consumers' containers; empty if the agent accepts none
 */
public record Ports(
    WorkloadRuntime runtime,
    AcceptancePolicy acceptance,
    Gpu gpu,
    Tee tee,
    Clock clock,
    Journal journal,
    Chain chain,
    Oracles oracles,
    Coordinator coordinator,
    Optional<Containers> containers) {

  public boolean supports(JobSpec spec) {
    return capabilities().refusal(spec).isEmpty();
  }

  public Capabilities capabilities() {
    return new Capabilities(runtime, containers, tee);
  }

  public Ports withRuntime(WorkloadRuntime other) {
    return new Ports(
        other, acceptance, gpu, tee, clock, journal, chain, oracles, coordinator, containers);
  }

  public Ports withAcceptance(AcceptancePolicy other) {
    return new Ports(
        runtime, other, gpu, tee, clock, journal, chain, oracles, coordinator, containers);
  }

  public Ports withGpu(Gpu other) {
    return new Ports(
        runtime, acceptance, other, tee, clock, journal, chain, oracles, coordinator, containers);
  }

  public Ports withOracles(Oracles other) {
    return new Ports(
        runtime, acceptance, gpu, tee, clock, journal, chain, other, coordinator, containers);
  }

  public Ports withJournal(Journal other) {
    return new Ports(
        runtime, acceptance, gpu, tee, clock, other, chain, oracles, coordinator, containers);
  }

  public Ports withCoordinator(Coordinator other) {
    return new Ports(
        runtime, acceptance, gpu, tee, clock, journal, chain, oracles, other, containers);
  }

  public Ports withContainers(Optional<Containers> other) {
    return new Ports(
        runtime, acceptance, gpu, tee, clock, journal, chain, oracles, coordinator, other);
  }
}
