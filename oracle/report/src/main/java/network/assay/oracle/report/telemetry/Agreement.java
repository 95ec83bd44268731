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
  /** Older hours stay unreported. */
  public static final int WINDOW_HOURS = 24;

  /** The dependencies that all hours share. */
  public record Parts(
      Eip712Domain domain, Schedule schedule, QuorumSigner signer, Peers peers, Reporter reporter) {
    /** The time after which the next member proposes too: a minute with the default schedule. */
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

  /** Runs one round at this chain time. It does not read the chain while no oracle has batches. */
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
   * Returns the closed hours in the window that may need a report. It includes hours that peers
   * announce, so that an oracle that was offline still contributes its list.
   */
  private NavigableSet<Long> candidates(Map<Address, List<HourStatus>> statuses, long closedHour) {
    long first = closedHour - WINDOW_HOURS + 1;
    NavigableSet<Long> all = new TreeSet<>(parts.reporter().hoursWithBatches(first, closedHour));
    all.addAll(hours.keySet());
    statuses.values().forEach(ofPeer -> ofPeer.forEach(status -> all.add(status.hour())));
    return new TreeSet<>(all.subSet(first, true, closedHour, true));
  }

  /** Returns true if the next hour may start. A stalled hour is still retried alongside it. */
  private boolean advance(
      long hour, Map<Address, List<HourStatus>> statuses, Reporter.Latest latest, long nowS) {
    HourAgreement agreement = hours.get(hour);
    if (agreement != null && agreement.isSkipped()) {
      return true;
    }
    Reporter.Anchor anchor = parts.reporter().anchor(hour);
    if (agreement == null || !agreement.anchor().equals(anchor)) {
      agreement = new HourAgreement(parts, hour, anchor, nowS); // The last block was reorganised.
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
        throw e; // The caller logs it until the hour stalls.
      }
    }
    return agreement.isSkipped() || agreement.isStalled(nowS);
  }
}
