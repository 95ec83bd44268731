package network.assay.contracts.service.stats;

import java.util.Map;

/** Paid, unslashed jobs by their {@link WorkKind}. */
public record WorkCounts(long attested, long rerun, long accepted, long unknown) {
  public static WorkCounts of(Map<WorkKind, Long> counts) {
    return new WorkCounts(
        counts.getOrDefault(WorkKind.ATTESTED, 0L),
        counts.getOrDefault(WorkKind.RERUN, 0L),
        counts.getOrDefault(WorkKind.ACCEPTED, 0L),
        counts.getOrDefault(WorkKind.UNKNOWN, 0L));
  }
}
