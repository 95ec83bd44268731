package network.assay.contracts.service.measure;

import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import network.assay.contracts.client.reports.RewardCalls;
import network.assay.contracts.protocol.rewards.Sponsorship;

/** The files whose storage a sponsor pays for, as of the last refresh. Thread-safe. */
public final class SponsoredFiles {
  private final RewardCalls rewards;
  private final NavigableMap<Long, SponsoredFile> files = new ConcurrentSkipListMap<>();
  private long readOnce;
  private long readTwice;

  public SponsoredFiles(RewardCalls rewards) {
    this.rewards = rewards;
  }

  /** Reads new sponsorships. Those that were new last time are read again, in case of a reorg. */
  public synchronized void refresh() {
    List<Sponsorship> recent = rewards.sponsorshipsFrom(readTwice);
    for (Sponsorship each : recent) {
      SponsoredFile.of(each, rewards.weekS())
          .ifPresentOrElse(file -> files.put(each.id(), file), () -> files.remove(each.id()));
    }
    long count = readTwice + recent.size();
    readTwice = Math.min(readOnce, count);
    readOnce = count;
  }

  public Optional<SponsoredFile> find(long id) {
    return Optional.ofNullable(files.get(id));
  }

  /** Returns all sponsored files, oldest first. */
  public List<SponsoredFile> all() {
    return List.copyOf(files.values());
  }
}
