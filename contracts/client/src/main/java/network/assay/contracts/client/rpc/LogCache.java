package network.assay.contracts.client.rpc;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import network.assay.contracts.client.rpc.NodeLogs.Page;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.support.AtomicWriter;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/**
 * Keeps what a command's long search has read in a file, so that the next one reads only the other
 * blocks. A file belongs to one filter and one list of endpoints, so an endpoint's false answer
 * does not outlive its use.
 */
final class LogCache {
  /**
   * A reorganisation can replace these, and a lagging node can lack their logs. They are kept only
   * if the endpoint's range is too narrow to read them again with one query.
   */
  private static final int NEWEST_BLOCKS = 128;

  private static final int LOGS_MAX = 100_000;

  /** Fewer requests are not worth a file. */
  private static final int UNSAVED_PAGES_MIN = 3;

  /** An interrupted search loses at most this much work. */
  private static final Duration SAVE_EVERY = Duration.ofSeconds(2);

  /** The pages are valid up to the first of the anchors that the chain still has. */
  record Saved(List<BlockRef> anchors, List<Page> pages) {
    Saved {
      anchors = List.copyOf(anchors);
      pages = List.copyOf(pages);
    }
  }

  private final Path file;
  private final List<BlockRef> anchors;

  /** By their first block. Adjacent pages are joined. */
  private final TreeMap<Long, Page> pages = new TreeMap<>();

  private int unsavedPages;
  private boolean isRangeWide;
  private long savedNs = System.nanoTime();
  private boolean isWritable = true;

  /** The anchors are read before any log, so a reorganisation in between voids the file. */
  LogCache(Path folder, RpcEndpoints rpc, LogFilter filter, boolean compared, long head) {
    List<String> addresses = filter.addresses().stream().sorted().toList();
    String key = List.of(rpc.fingerprint(), compared, addresses, filter.topics()).toString();
    this.file = folder.resolve(rpc.chainId() + "-" + Keccak.hashUtf8(key).hex() + ".json");
    this.anchors =
        Stream.of(head, Math.max(0, head - NEWEST_BLOCKS))
            .flatMap(number -> block(rpc, number).stream())
            .toList();
    load(rpc);
  }

  private static Optional<BlockRef> block(RpcEndpoints rpc, long number) {
    return rpc.read("block " + number, node -> node.header(number))
        .map(header -> new BlockRef(number, header.hash()));
  }

  private void load(RpcEndpoints rpc) {
    try {
      Saved saved = JsonMapper.shared().readValue(Files.readAllBytes(file), Saved.class);
      for (BlockRef anchor : saved == null ? List.<BlockRef>of() : saved.anchors()) {
        if (block(rpc, anchor.number()).equals(Optional.of(anchor))) {
          saved.pages().stream()
              .filter(page -> page.from() <= anchor.number())
              .forEach(page -> put(page.part(0, anchor.number())));
          return;
        }
      }
    } catch (IOException | JacksonException missingOrDamaged) {
      pages.clear();
    }
  }

  /** The kept pages within these blocks, in the chain's order. */
  List<Page> within(long from, long to) {
    return pages.values().stream()
        .filter(page -> page.to() >= from && page.from() <= to)
        .map(page -> page.part(from, to))
        .toList();
  }

  /** Adds blocks that it does not have yet. */
  void add(Page page) {
    put(page);
    unsavedPages++;
    isRangeWide |= page.blocks() > NEWEST_BLOCKS;
    if (System.nanoTime() - savedNs >= SAVE_EVERY.toNanos()) {
      save();
    }
  }

  private void put(Page page) {
    Page joined = page;
    Map.Entry<Long, Page> before = pages.lowerEntry(joined.from());
    if (before != null && before.getValue().to() + 1 == joined.from()) {
      joined = join(before.getValue(), joined);
    }
    Page after = pages.remove(joined.to() + 1);
    pages.put(joined.from(), after == null ? joined : join(joined, after));
  }

  private static Page join(Page first, Page second) {
    List<ChainLog> logs = new ArrayList<>(first.logs());
    logs.addAll(second.logs());
    return new Page(first.from(), second.to(), logs);
  }

  void save() {
    int logs = pages.values().stream().mapToInt(page -> page.logs().size()).sum();
    if (!isWritable || unsavedPages < UNSAVED_PAGES_MIN) {
      return;
    }
    if (logs > LOGS_MAX) {
      ScanProgress.report("Warning: only the first " + LOGS_MAX + " events are cached.");
      isWritable = false;
      return;
    }
    List<BlockRef> kept = anchors.stream().skip(isRangeWide ? 1 : 0).toList();
    Saved saved = new Saved(kept, List.copyOf(pages.values()));
    try {
      AtomicWriter.CACHE.write(file, JsonMapper.shared().writeValueAsBytes(saved));
      unsavedPages = 0;
    } catch (IOException e) {
      ScanProgress.report("Warning: the events are not cached: " + e.getMessage());
      isWritable = false;
    }
    savedNs = System.nanoTime();
  }
}
