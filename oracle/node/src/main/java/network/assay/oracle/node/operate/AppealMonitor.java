package network.assay.oracle.node.operate;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import network.assay.contracts.client.HealthReading;
import network.assay.contracts.client.assay.AssayEvent.VerdictChallenged;
import network.assay.contracts.client.assay.PanelCalls.Appeal;
import network.assay.contracts.protocol.JobIds;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.scheduling.annotation.Scheduled;

/** Tracks the appeals that wait for this oracle's vote, because a missed vote costs stake. */
public final class AppealMonitor {
  private static final Logger LOG = LoggerFactory.getLogger(AppealMonitor.class);

  /** After this many failed polls in a row, the list of pending appeals is reported as unknown. */
  private static final int FAILED_POLLS_MAX = 3;

  /** Polls between rechecks of decided appeals (ten minutes), as a reorg can change the panel. */
  private static final int POLLS_TO_ASK_AGAIN = 20;

  private final Supplier<List<VerdictChallenged>> challenges;
  private final Function<VerdictChallenged, Appeal> chain;
  private final Set<VerdictChallenged> decided = new HashSet<>();
  private final Set<VerdictChallenged> announced = new HashSet<>();
  private int polls;
  private int failures;
  private volatile Optional<List<VerdictChallenged>> waiting = Optional.empty();
  private volatile HealthReading health = HealthReading.up("appeals have not been checked yet");

  /**
   * @param challenges supplies the disputed verdicts on which the panel can still vote
   * @param chain reads a dispute's appeal and this oracle's role in it, and may throw
   */
  public AppealMonitor(
      Supplier<List<VerdictChallenged>> challenges, Function<VerdictChallenged, Appeal> chain) {
    this.challenges = challenges;
    this.chain = chain;
  }

  @Scheduled(fixedDelay = 30_000)
  public void poll() {
    try {
      List<VerdictChallenged> found = find();
      failures = 0;
      waiting = Optional.of(found);
      health = reading(found);
      found.stream()
          .filter(announced::add)
          .forEach(each -> LOG.warn("this node's key was {}", toDo(each)));
    } catch (RuntimeException e) {
      LOG.debug("appeals could not be checked: {}", e.getMessage());
      if (++failures >= FAILED_POLLS_MAX) {
        waiting = Optional.empty();
        health =
            HealthReading.degraded(
                "not known whether an appeal waits for this key's vote (assay oracle panel ls): "
                    + e.getMessage());
      }
    }
  }

  private List<VerdictChallenged> find() {
    List<VerdictChallenged> open = challenges.get();
    if (polls++ % POLLS_TO_ASK_AGAIN == 0) {
      decided.clear();
    }
    decided.retainAll(open);
    announced.retainAll(open);
    List<VerdictChallenged> found = new ArrayList<>();
    for (VerdictChallenged each : open) {
      if (decided.contains(each)) {
        continue;
      }
      Appeal appeal = chain.apply(each);
      if (!appeal.isUndecided()) {
        decided.add(each);
      } else if (appeal.isOurs()) {
        found.add(each);
      }
    }
    found.sort(Comparator.comparingLong(VerdictChallenged::voteUntil));
    return List.copyOf(found);
  }

  private static HealthReading reading(List<VerdictChallenged> found) {
    return found.isEmpty()
        ? HealthReading.up("no appeal waits for this key's vote")
        : HealthReading.degraded(
            toDo(found.getFirst())
                + (found.size() == 1 ? "" : "; so do " + (found.size() - 1) + " more"));
  }

  private static String toDo(VerdictChallenged challenge) {
    String job = JobIds.text(challenge.jobId());
    return ("selected for an appeal's panel: vote on job %s by %s (assay oracle panel judge %s);"
            + " not voting costs stake")
        .formatted(job, Instant.ofEpochSecond(challenge.voteUntil()), job);
  }

  /** Returns the appeals that await this key's vote, most urgent first, or empty if unknown. */
  public Optional<List<VerdictChallenged>> waiting() {
    return waiting;
  }

  public HealthReading health() {
    return health;
  }
}
