package network.assay.contracts.client.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import network.assay.contracts.client.rpc.ChainLog;
import network.assay.contracts.client.rpc.LogFilter;
import network.assay.contracts.client.rpc.LogReader;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.rpc.RpcException;
import network.assay.contracts.client.rpc.ScanProgress;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.support.AtomicWriter;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/**
 * Keeps the old logs of whole-history searches in files, so that a restart reads only the newest
 * blocks. A missing or damaged file is read from the chain again, and so is everything once the
 * endpoints change, so that an endpoint's false answer does not outlive its use. Thread-safe.
 */
public final class LogArchive {
  private static final Logger LOG = LoggerFactory.getLogger(LogArchive.class);
  private static final long FILE_BLOCKS = 100_000;

  /** Deeper than any reorganisation that a follower survives. */
  private static final long FINAL_BLOCKS = 6_000;

  private record Search(LogFilter filter, long firstBlock) {}

  private final RpcEndpoints rpc;
  private final Set<Search> searches = ConcurrentHashMap.newKeySet();
  private volatile @Nullable Path folder;

  public LogArchive(RpcEndpoints rpc) {
    this.rpc = rpc;
  }

  /** Without a folder, nothing is kept. */
  public void keepIn(Path files) {
    folder = files;
  }

  /**
   * Passes on the oldest logs of these blocks, in order.
   *
   * @return the first block that is left for the caller to search
   */
  public long replay(
      LogFilter filter, long firstBlock, long lastBlock, Consumer<ChainLog> receiver) {
    Search search = new Search(filter, firstBlock);
    long next = fill(search, lastBlock);
    for (long from = firstBlock; from < next; from += FILE_BLOCKS) {
      load(search, from).forEach(receiver);
    }
    searches.add(search);
    return next;
  }

  /** For a search with few logs that is repeated anyway, which needs no {@link #keepUp}. */
  public LogReader reader() {
    Path files = folder;
    return files == null ? rpc.logs() : rpc.logs().keptIn(files);
  }

  /** Extends the earlier searches, so that a long run does not make the next start expensive. */
  public void keepUp() {
    try {
      searches.forEach(search -> fill(search, rpc.heads().latest().number()));
    } catch (RpcException e) {
      LOG.debug("Old events will be saved later: {}", e.getMessage());
    }
  }

  /** Returns the first block without a file. A narrow endpoint is spared these extra queries. */
  private long fill(Search search, long lastBlock) {
    ScanProgress progress = new ScanProgress();
    boolean isWide = false;
    long from = search.firstBlock();
    for (; folder != null && from + FILE_BLOCKS + FINAL_BLOCKS <= lastBlock; from += FILE_BLOCKS) {
      if (!Files.exists(file(search, from))) {
        isWide = isWide || rpc.logs().narrowRange().isEmpty();
        if (!isWide) {
          break;
        }
        var _ = fetch(search, from);
        progress.advanced(FILE_BLOCKS, lastBlock - from - FILE_BLOCKS, false);
      }
    }
    return from;
  }

  private List<ChainLog> load(Search search, long from) {
    try {
      return List.of(JsonMapper.shared().readValue(file(search, from), ChainLog[].class));
    } catch (JacksonException missingOrDamaged) {
      return fetch(search, from);
    }
  }

  private List<ChainLog> fetch(Search search, long from) {
    long to = from + FILE_BLOCKS - 1;
    List<ChainLog> logs = rpc.logs().between(search.filter(), from, to);
    // A search ends at the endpoint's head without saying so.
    if (rpc.compareRead("the head", RpcEndpoints.Question::blockNumber) < to) {
      throw new RpcException.Unavailable("The endpoint is behind block " + to + ".", null);
    }
    try {
      AtomicWriter.CACHE.write(file(search, from), JsonMapper.shared().writeValueAsBytes(logs));
    } catch (IOException e) {
      LOG.warn("Old events could not be saved: {}", e.getMessage());
    }
    return logs;
  }

  private Path file(Search search, long from) {
    LogFilter filter = search.filter();
    String key =
        List.of(
                rpc.chainId(),
                rpc.fingerprint(),
                new TreeSet<>(filter.addresses()),
                filter.firstTopics(),
                filter.secondTopics(),
                new TreeMap<>(filter.laterTopics()))
            .toString();
    return Objects.requireNonNull(folder)
        .resolve(Keccak.hashUtf8(key).hex().substring(2, 18))
        .resolve(from + ".json");
  }
}
