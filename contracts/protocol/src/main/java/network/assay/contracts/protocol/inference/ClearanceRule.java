package network.assay.contracts.protocol.inference;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * Decides whether the audits of one window are finished, although f of its 2f+1 certifiers may lie
 * or stay silent.
 *
 * @param reports by the signer's position in the certificate
 */
public record ClearanceRule(int f, Map<Integer, AuditReport> reports) {
  /** The samples that neither their own certifier nor f+1 certifiers have reported. */
  public List<Integer> unfinished() {
    return IntStream.rangeClosed(0, 2 * f)
        .filter(position -> !reports.containsKey(position))
        .filter(position ->
            reports.values().stream().filter(each -> each.covers(position)).count() <= f)
        .boxed()
        .toList();
  }

  /**
   * The window's usage, if it may be cleared. An honest certifier that is not finished demands its
   * sample before the hold ends. One that has not done so {@code waitS} later is skipped. The wait
   * starts no earlier than an honest report, so an outage of the whole committee does not use it
   * up.
   *
   * @param mayBeSkipped false for a demanded sample
   */
  public Optional<WindowUsage> decide(
      long holdUntilS, long waitS, long nowS, IntPredicate mayBeSkipped) {
    List<WindowUsage> usages = reports.values().stream().map(AuditReport::usage).toList();
    return usages.stream()
        .filter(usage -> Collections.frequency(usages, usage) > f)
        .findFirst()
        .filter(_ ->
            unfinished().stream()
                .allMatch(position ->
                    nowS > Math.max(holdUntilS, reportedAtS()) + waitS
                        && mayBeSkipped.test(position)));
  }

  private long reportedAtS() {
    return reports.values().stream().map(AuditReport::finishedAt).sorted().toList().get(f);
  }
}
