package network.assay.agent.app.job;

import java.time.Duration;
import java.util.Optional;
import network.assay.agent.execute.Journal;
import network.assay.agent.execute.container.Containers;
import network.assay.contracts.protocol.ContainerFeature;
import network.assay.contracts.protocol.JobSpec;
import network.assay.contracts.protocol.admission.Resource;
import network.assay.contracts.protocol.admission.Resources;

/**
 * Admits interruptible rentals to idle capacity, and finds those that must yield. Everything is
 * derived from the journal, so a restart loses nothing.
 */
public record Evictions(Journal journal, Containers containers, int slots, Duration notice) {
  /** The limits to publish: without interruptible rentals while no further one has room. */
  public Resources offered(Resources limits) {
    int wantedCards = Math.min(1, containers.usableCards().cards().size());
    return limits.limit(Resource.INTERRUPTIBLE) == 0 || isIdle(wantedCards)
        ? limits
        : limits.with(Resource.INTERRUPTIBLE, 0);
  }

  /** The offer also counts the room of interruptible rentals as free, which suits only a rental. */
  public Optional<String> decline(JobSpec spec) {
    Occupancy now = occupancy();
    int wantedCards = MachineUse.gpus(spec);
    if (spec.has(ContainerFeature.INTERRUPTIBLE)) {
      return isIdle(wantedCards)
          ? Optional.empty()
          : Optional.of("this device has no idle capacity for an interruptible rental");
    }
    if (!now.hasInterruptible() || now.hasRoom(wantedCards)) {
      return Optional.empty();
    }
    if (!spec.has(ContainerFeature.RENTAL)) {
      return Optional.of("interruptible rentals use this device, and yield only to rentals");
    }
    return now.hasRoomAfterEvictions(wantedCards)
        ? Optional.empty()
        : Optional.of("other jobs use this device");
  }

  /** Present while this rental must yield. */
  public Optional<Duration> noticeFor(long jobId) {
    return Optional.of(notice)
        .filter(_ -> occupancy().withoutWaiting(this::isUnpaid).victims().contains(jobId));
  }

  private boolean isUnpaid(long jobId) {
    return journal.artifact(jobId, Journal.Artifact.MAY_EVICT).isEmpty();
  }

  public boolean mustWait(long jobId) {
    Occupancy now = occupancy();
    return now.hasInterruptible() && now.lacksRoom(jobId);
  }

  /** GPUs on which models earn more than half the rent are not idle. */
  private boolean isIdle(int wantedCards) {
    return use().occupancy(containers.shared().rentPerHour() / 2).hasRoom(wantedCards);
  }

  private Occupancy occupancy() {
    return use().occupancy(containers.shared().rentPerHour());
  }

  private MachineUse use() {
    return new MachineUse(journal, containers, slots);
  }
}
