package network.assay.contracts.client.rpc;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import network.assay.contracts.client.rpc.NodeLogs.Page;
import network.assay.contracts.client.rpc.internal.LogQuota;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads logs over any number of blocks. It narrows its range to what an endpoint accepts, prefers
 * the endpoint with the widest range, fails over for each request, and reports the progress of a
 * long scan. Results are in the chain's order. A command resumes a long scan where the last one
 * ended.
 *
 * <p>With several endpoints, a second one must confirm each answer. There are three exceptions,
 * which are logged: the others refuse log queries, their range is too narrow for the scan, or only
 * a trusted endpoint is left.
 */
public final class LogReader {
  private static final Logger LOG = LoggerFactory.getLogger(LogReader.class);

  /** A free plan answers this many requests in a few minutes. */
  private static final long AFFORDABLE_REQUESTS = 2_000;

  /** With a range at least this wide, a long scan is the chain's fault and not the endpoint's. */
  private static final int WIDE_BLOCKS = 500;

  private static final int UNCACHED_BLOCKS = 128;
  private static final int COMPARISONS_MAX = 3;
  private static final int GROWTH_MAX = 3;

  private static volatile Optional<Path> processFolder = Optional.empty();

  private final RpcEndpoints rpc;
  private final boolean compared;
  private final Optional<Path> cacheFolder;

  LogReader(RpcEndpoints rpc, boolean compared) {
    this(rpc, compared, processFolder);
  }

  private LogReader(RpcEndpoints rpc, boolean compared, Optional<Path> cacheFolder) {
    this.rpc = rpc;
    this.compared = compared;
    this.cacheFolder = cacheFolder;
  }

  /** A reader that asks one endpoint, for results that a contract or a hash verifies. */
  public LogReader uncompared() {
    return new LogReader(rpc, false, cacheFolder);
  }

  /** Sets the folder in which every reader of this process keeps its long scans. */
  public static void keepScansIn(Optional<Path> folder) {
    processFolder = folder;
  }

  /** A reader that keeps its long scans in this folder. */
  public LogReader keptIn(Path folder) {
    return new LogReader(rpc, compared, Optional.of(folder));
  }

  /**
   * Tests the endpoints, with at most eleven calls each.
   *
   * @return the widest log range among them in blocks, if it is below 500
   */
  public OptionalInt narrowRange() {
    List<OptionalInt> limits =
        rpc.usableNodes().stream().map(node -> node.logs().limitBelow(WIDE_BLOCKS)).toList();
    return limits.contains(OptionalInt.empty())
        ? OptionalInt.empty()
        : limits.stream().mapToInt(OptionalInt::getAsInt).max();
  }

  /** The logs from this block to the head. */
  public List<ChainLog> all(LogFilter filter, long from) {
    return between(filter, from, Long.MAX_VALUE);
  }

  /** Like {@link #all}, but empty if a narrow range limit would take over 2,000 requests. */
  public Optional<List<ChainLog>> allIfAffordable(LogFilter filter, long from) {
    return new Scan(filter, from, Long.MAX_VALUE, false).unless(Scan::isTooNarrow);
  }

  /** Like {@link #all}, but empty if it takes more requests than this, whatever the range limit. */
  public Optional<List<ChainLog>> allIfAffordable(LogFilter filter, long from, long requestsMax) {
    return new Scan(filter, from, Long.MAX_VALUE, false)
        .unless(scan -> scan.requests >= requestsMax);
  }

  /** Reads the logs of single blocks, with one request for each. */
  public LongFunction<List<ChainLog>> byBlock(LogFilter filter) {
    long head = head();
    return block -> new Scan(filter, block, block, false, head).until(_ -> false);
  }

  /** The logs of blocks from..to, both included. The range ends at the head at the latest. */
  public List<ChainLog> between(LogFilter filter, long from, long to) {
    return oldest(filter, from, to, _ -> false);
  }

  /** Reads forwards, and stops after the request that returns a log which is {@code enough}. */
  public List<ChainLog> oldest(LogFilter filter, long from, long to, Predicate<ChainLog> enough) {
    return new Scan(filter, from, to, false).until(enough);
  }

  /** Reads backwards from the head, and stops like {@link #oldest}. */
  public List<ChainLog> newest(LogFilter filter, long from, Predicate<ChainLog> enough) {
    return newest(filter, from, Long.MAX_VALUE, enough);
  }

  /** Reads backwards from block {@code to}, and stops like {@link #oldest}. */
  public List<ChainLog> newest(LogFilter filter, long from, long to, Predicate<ChainLog> enough) {
    return new Scan(filter, from, to, true).until(enough);
  }

  private long head() {
    return compared
        ? rpc.compareRead("the head", RpcEndpoints.Question::blockNumber)
        : rpc.read("the head", RpcNode::headNumber);
  }

  private record Answer(RpcNode node, Page page) {}

  /** One pass over a range, which shrinks from one end. */
  private final class Scan {
    private final LogFilter filter;
    private final boolean newestFirst;
    private final List<ChainLog> found = new ArrayList<>();
    private final ScanProgress progress = new ScanProgress();
    private final Optional<LogCache> cache;
    private long low;
    private long high;
    private long requests;
    private long pageBlocks = Long.MAX_VALUE;
    private boolean warned;

    Scan(LogFilter filter, long from, long to, boolean newestFirst) {
      this(filter, from, to, newestFirst, head());
    }

    Scan(LogFilter filter, long from, long to, boolean newestFirst, long head) {
      this.filter = filter;
      this.newestFirst = newestFirst;
      this.low = from;
      this.high = Math.min(to, head);
      this.cache =
          cacheFolder
              .filter(_ -> Math.min(to, head) - from > UNCACHED_BLOCKS)
              .map(folder -> new LogCache(folder, rpc, filter, compared, head));
    }

    List<ChainLog> until(Predicate<ChainLog> enough) {
      read(enough, _ -> false);
      return found;
    }

    Optional<List<ChainLog>> unless(Predicate<Scan> isTooLong) {
      read(_ -> false, isTooLong);
      return low > high ? Optional.of(found) : Optional.empty();
    }

    private void read(Predicate<ChainLog> enough, Predicate<Scan> isTooLong) {
      try {
        boolean isEnough = false;
        while (low <= high && !isEnough && !isTooLong.test(this)) {
          isEnough = next().stream().anyMatch(enough);
        }
      } finally {
        cache.ifPresent(LogCache::save);
      }
    }

    /** Every endpoint has had its turn before a scan is judged. */
    boolean isTooNarrow() {
      return requests > 2L * rpc.size() && pageBlocks < WIDE_BLOCKS && !isAffordable(pageBlocks);
    }

    private boolean isAffordable(long blocksEach) {
      return unread() / blocksEach < AFFORDABLE_REQUESTS;
    }

    private long unread() {
      return high - low + 1 - kept().stream().mapToLong(Page::blocks).sum();
    }

    private List<Page> kept() {
      return cache.map(each -> each.within(low, high)).orElse(List.of());
    }

    private List<ChainLog> next() {
      Page page = nextPage();
      found.addAll(newestFirst ? 0 : found.size(), page.logs());
      if (newestFirst) {
        high = page.from() - 1;
      } else {
        low = page.to() + 1;
      }
      return page.logs();
    }

    /** The kept page that comes next, or else blocks from the gap before it. */
    private Page nextPage() {
      List<Page> kept = kept();
      if (kept.isEmpty()) {
        return fetch(low, high);
      }
      if (newestFirst) {
        Page last = kept.getLast();
        return last.to() == high ? last : fetch(last.to() + 1, high);
      }
      Page first = kept.getFirst();
      return first.from() == low ? first : fetch(low, first.from() - 1);
    }

    private Page fetch(long from, long to) {
      Page page = compared ? confirmedPage(from, to) : request(_ -> true, from, to).page();
      requests++;
      pageBlocks = page.blocks();
      progress.advanced(pageBlocks, unread() - pageBlocks, pageBlocks < WIDE_BLOCKS);
      cache.ifPresent(each -> each.add(page));
      return page;
    }

    private Answer request(Predicate<RpcNode> eligible, long from, long to) {
      if (!LogQuota.take()) {
        throw new RpcException.Unavailable("the request needs too many log queries", null);
      }
      return rpc.readWithLogs(
          "the events of blocks " + from + " to " + to,
          eligible,
          node -> {
            node.requireBlock(to);
            return new Answer(node, node.logs().page(filter, from, to, newestFirst));
          });
    }

    /** A difference may be a reorganisation in progress, so it must persist to count. */
    private Page confirmedPage(long from, long to) {
      // What one endpoint reads beyond the other's range is wasted, so the range grows gradually.
      long blocks = Math.max(WideRange.USUAL_BLOCKS, requests == 0 ? 0 : GROWTH_MAX * pageBlocks);
      long start = newestFirst ? Math.max(from, to - blocks + 1) : from;
      long end = Math.min(to, start + blocks - 1);
      for (int attempt = 1; ; attempt++) {
        Answer first = request(_ -> true, start, end);
        Optional<Answer> second = secondAnswer(first);
        if (second.isEmpty()) {
          return unconfirmed(first, "no other endpoint answers log queries");
        }
        Page overlap = second.get().page();
        if (first.page().within(overlap).equals(overlap)) {
          boolean isFull = overlap.blocks() == first.page().blocks();
          return isFull || overlap.blocks() >= WIDE_BLOCKS || isAffordable(overlap.blocks())
              ? overlap
              : unconfirmed(first, "the range limit of " + second.get().node() + " is too narrow");
        }
        if (attempt == COMPARISONS_MAX) {
          throw new RpcException.Disagreement(
              "endpoints disagree about the events of blocks %d to %d: %s and %s"
                  .formatted(overlap.from(), overlap.to(), first.node(), second.get().node()));
        }
      }
    }

    private Optional<Answer> secondAnswer(Answer first) {
      if (rpc.answersAlone(first.node())) {
        return Optional.empty();
      }
      try {
        return Optional.of(
            request(node -> !node.equals(first.node()), first.page().from(), first.page().to()));
      } catch (RpcException.Unavailable e) {
        if (e.getCause() instanceof RpcException last
            && (last.getCause() instanceof RpcException.ErrorAnswer
                || RpcConnection.mayBeTooLarge(last))) {
          return Optional.empty();
        }
        throw e;
      }
    }

    private Page unconfirmed(Answer answer, String reason) {
      if (!warned) {
        LOG.warn("Events from {} are not fully confirmed: {}.", answer.node(), reason);
      }
      warned = true;
      return answer.page();
    }
  }
}
