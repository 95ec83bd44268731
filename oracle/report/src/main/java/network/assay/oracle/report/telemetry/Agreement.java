package network.assay.oracle.report.telemetry;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.telemetry.Schedule;

/**
 * Runs consensus on the unreported hours and posts their reports on chain, oldest first. Only one
 * thread may call {@link #step}.
 *
 * <p>No state survives a restart. An oracle may safely sign several lists and reports for an hour,
 * because the contract accepts only the first report that extends its latest one.
 */
public final class Agreement {
  /** The number of most recent closed hours that can be reported. Older hours stay unreported. */
  public static final int WINDOW_HOURS = 24;

  /** The dependencies that all hours share. */
  public record Parts(
      Eip712Domain domain, Schedule schedule, QuorumSigner signer, Peers peers, Reporter reporter) {
    /**
     * Returns the length of one proposer's turn in seconds: 60 with the default schedule. After
     * each turn, one more member may propose a manifest.
     */
    long turnS() {
      return Math.max(2, schedule.slotS() / 5);
    }
  }

  private final Parts parts;
  private final NavigableMap<Long, HourAgreement> hours = new ConcurrentSkipListMap<>();

  public Agreement(Parts parts) {
    this.parts = parts;
  }

  /** Returns the hour statuses to announce to peers. Any thread may call it. */
  public List<HourStatus> statuses() {
    return hours.values().stream().flatMap(hour -> hour.status().stream()).toList();
  }

  /** The number of closed hours that still wait for a report. Any thread may call it. */
  public long pendingHours() {
    return hours.values().stream().filter(hour -> !hour.isSkipped()).count();
  }

  /**
   * Runs one consensus round at the given chain time. The round does not read the chain while no
   * oracle has telemetry to report.
   */
  public void step(long nowS) {
    long closedHour = parts.schedule().hourAt(nowS - parts.schedule().slotS()) - 1;
    Map<Address, List<HourStatus>> statuses = parts.peers().hours();
    NavigableSet<Long> open = candidates(statuses, closedHour);
    if (open.isEmpty()) {
      hours.clear();
      return;
    }
    Reporter.Latest latest = parts.reporter().latest();
    open.headSet(latest.hour(), true).clear();
    hours.keySet().retainAll(open);
    for (long hour : open) {
      if (!hours.containsKey(hour)) {
        hours.put(hour, new HourAgreement(parts, hour, parts.reporter().anchor(hour), nowS));
      }
    }
    statuses.forEach((peer, ofPeer) ->
        ofPeer.stream()
            .map(status -> hours.get(status.hour()))
            .filter(Objects::nonNull)
            .forEach(hour -> hour.announcedBy(peer)));
    for (long hour : open) {
      if (!advance(hour, statuses, latest, nowS)) {
        return;
      }
    }
  }

  /**
   * Returns the closed hours, among the last {@code WINDOW_HOURS}, that may need a report. Hours
   * that peers announce are included, so that an oracle that was offline still contributes its
   * batch list.
   */
  private NavigableSet<Long> candidates(Map<Address, List<HourStatus>> statuses, long closedHour) {
    long first = closedHour - WINDOW_HOURS + 1;
    NavigableSet<Long> all = new TreeSet<>(parts.reporter().hoursWithBatches(first, closedHour));
    all.addAll(hours.keySet());
    statuses.values().forEach(ofPeer -> ofPeer.forEach(status -> all.add(status.hour())));
    return new TreeSet<>(all.subSet(first, true, closedHour, true));
  }

  /**
   * Advances the consensus on one hour. Returns true if this hour is skipped or stalled, so that
   * the next hour may start. A stalled hour is still retried in later rounds.
   */
  private boolean advance(
      long hour, Map<Address, List<HourStatus>> statuses, Reporter.Latest latest, long nowS) {
    HourAgreement agreement = hours.get(hour);
    if (agreement != null && agreement.isSkipped()) {
      return true;
    }
    Reporter.Anchor anchor = parts.reporter().anchor(hour);
    if (agreement == null || !agreement.anchor().equals(anchor)) {
      agreement = new HourAgreement(parts, hour, anchor, nowS); // A reorg changed the anchor.
      hours.put(hour, agreement);
    }
    Map<Address, HourStatus> ofHour = new HashMap<>();
    statuses.forEach((peer, ofPeer) ->
        ofPeer.stream()
            .filter(status -> status.hour() == hour && anchor.committee().indexOf(peer) >= 0)
            .forEach(status -> ofHour.put(peer, status)));
    try {
      agreement.step(ofHour, latest, nowS);
    } catch (RuntimeException e) {
      if (!agreement.isStalled(nowS)) {
        throw e; // The caller logs the error. Once the hour has stalled, errors are ignored.
      }
    }
    return agreement.isSkipped() || agreement.isStalled(nowS);
  }
}
