package network.assay.oracle.node.inference.rerun;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.inference.ConversationTurn;
import network.assay.contracts.protocol.inference.InferenceRequest;
import network.assay.contracts.protocol.inference.InferenceResponse;

/**
 * Orders re-runs so that a flood of responses, which a provider can buy from itself, starves no
 * audit. Providers share the time equally. A provider's oldest committed window comes first, so
 * nothing that it sends later can overtake a sample. Within a window, accused responses come first,
 * and then those with the highest price per token. The waiting turns of a run are taken together.
 *
 * <p>Samples that were taken over come after the provider's other committed audits. They do not
 * wait for other providers, or a flood could hold an honest provider's pay for ever.
 *
 * <p>It has at most one entry for each stored opening. Thread-safe.
 */
public final class RerunQueue {
  private static final Comparator<Entry> URGENCY =
      Comparator.comparing(Entry::isOwnDuty, Comparator.reverseOrder())
          .thenComparingLong(Entry::committedAt)
          .thenComparing(Entry::cause);
  private static final Comparator<Entry> ORDER =
      URGENCY
          .thenComparing(Entry::pricePerToken, Comparator.reverseOrder())
          .thenComparing(Entry::leaf);

  /** Why a response is re-run, the most urgent first. */
  public enum Cause {
    /** Another oracle waits for this one's vote. */
    ACCUSED,
    SELECTED,
    /** It is in the sample of another certifier. */
    TAKEN_OVER
  }

  /**
   * A re-run.
   *
   * @param committedAt the chain time of its window's commit
   * @param run shared by the turns of a conversation that were sampled together
   */
  public record Entry(
      Bytes32 leaf, long committedAt, Cause cause, double pricePerToken, long tokens, Bytes32 run) {
    /** A requested audit that has no window yet. It costs nothing unless it is committed. */
    public static Entry early(InferenceResponse response) {
      return selected(response, Long.MAX_VALUE);
    }

    public static Entry selected(InferenceResponse response, long committedAt) {
      return of(response, committedAt, Cause.SELECTED);
    }

    public static Entry accused(InferenceResponse response, long committedAt) {
      return of(response, committedAt, Cause.ACCUSED);
    }

    public static Entry takenOver(InferenceResponse response, long committedAt) {
      return of(response, committedAt, Cause.TAKEN_OVER);
    }

    boolean isOwnDuty() {
      return isCommitted() && cause != Cause.TAKEN_OVER;
    }

    private Entry withTokens(long counted) {
      return new Entry(leaf, committedAt, cause, pricePerToken, counted, run);
    }

    boolean isCommitted() {
      return committedAt != Long.MAX_VALUE;
    }

    public Entry inRunOf(InferenceRequest request) {
      Bytes32 shared =
          request
              .turn()
              .map(turn ->
                  Keccak.hash(Bytes.start().raw(request.session()).u64(turn.run()).toArray()))
              .orElse(run);
      return new Entry(leaf, committedAt, cause, pricePerToken, tokens, shared);
    }

    private static Entry of(InferenceResponse response, long committedAt, Cause cause) {
      long tokens = Math.max(1, response.inputTokens() + response.outputTokens());
      Bytes32 leaf = response.leaf();
      return new Entry(
          leaf,
          committedAt,
          cause,
          response.amount().doubleValue() / (double) tokens,
          tokens,
          leaf);
    }
  }

  /**
   * The re-runs that are due. The longest is first, so that the others find their prompts cached.
   */
  public record Turn(Address provider, List<Bytes32> leaves) {}

  private static final class Backlog {
    final NavigableSet<Entry> waiting = new TreeSet<>(ORDER);
    long usedNanos;
    int running;

    /** Of the running re-runs. */
    long committedTokens;

    long uncommittedTokens;

    Backlog(long usedNanos) {
      this.usedNanos = usedNanos;
    }

    boolean isIdle() {
      return running == 0 && waiting.isEmpty();
    }
  }

  private final Map<Address, Backlog> backlogs = new LinkedHashMap<>();
  private final Map<Bytes32, Entry> unfinished = new HashMap<>();

  /** The time used by the provider whose turn came last. A new provider starts here. */
  private long levelNanos;

  /** Of the running re-runs of all providers. */
  private long uncommittedTokens;

  /** Adds a re-run, or moves a waiting one forward if it is now committed or accused. */
  public synchronized void add(Address provider, Entry entry) {
    Backlog backlog = backlogs.computeIfAbsent(provider, _ -> new Backlog(levelNanos));
    Entry known = unfinished.get(entry.leaf());
    if (known == null || (URGENCY.compare(entry, known) < 0 && backlog.waiting.remove(known))) {
      unfinished.put(entry.leaf(), entry);
      backlog.waiting.add(entry);
      notifyAll();
    }
  }

  /** Waits for the next re-run. {@link #finish} must follow. */
  public Turn take() throws InterruptedException {
    return take(TokenLimits.NONE);
  }

  /** The same, but it passes over providers that have reached a limit. */
  synchronized Turn take(TokenLimits limits) throws InterruptedException {
    while (backlogs.values().stream().noneMatch(each -> canStart(each, limits))) {
      backlogs.values().removeIf(Backlog::isIdle);
      wait();
    }
    backlogs.values().removeIf(each -> each.isIdle() && each.usedNanos <= levelNanos);
    Map.Entry<Address, Backlog> next =
        Collections.min(
            backlogs.entrySet().stream().filter(each -> canStart(each.getValue(), limits)).toList(),
            Map.Entry.comparingByValue(
                Comparator.comparingInt((Backlog each) -> each.running)
                    .thenComparingLong(each -> each.usedNanos)));
    next.getValue().running++;
    levelNanos = next.getValue().usedNanos;
    return new Turn(next.getKey(), takeRun(next.getValue(), limits));
  }

  private boolean canStart(Backlog backlog, TokenLimits limits) {
    return next(backlog, limits).isPresent();
  }

  /** Audits without a window have their own room, so a standing backlog does not starve a trial. */
  private Optional<Entry> next(Backlog backlog, TokenLimits limits) {
    return backlog.waiting.stream().filter(entry -> hasRoom(backlog, entry, limits)).findFirst();
  }

  private boolean hasRoom(Backlog backlog, Entry entry, TokenLimits limits) {
    return entry.isCommitted()
        ? backlog.committedTokens < limits.committed()
        : backlog.uncommittedTokens < limits.uncommitted()
            && uncommittedTokens < limits.uncommittedTotal();
  }

  private List<Bytes32> takeRun(Backlog backlog, TokenLimits limits) {
    List<Entry> taken = new ArrayList<>();
    for (Entry entry : waitingRun(backlog, next(backlog, limits).orElseThrow())) {
      if (hasRoom(backlog, entry, limits)) {
        backlog.waiting.remove(entry);
        count(backlog, entry, entry.tokens());
        taken.add(entry);
      }
    }
    return taken.stream().map(Entry::leaf).toList();
  }

  /** The turns of this one's run that had no room. */
  synchronized List<Bytes32> leftOf(Turn turn) {
    return waitingRun(backlogOf(turn), running(turn.leaves().getFirst())).stream()
        .limit(ConversationTurn.RUN_TURNS_MAX - (long) turn.leaves().size())
        .map(Entry::leaf)
        .toList();
  }

  /** Adds waiting re-runs, of which the engine reads only so many further tokens. */
  synchronized Turn join(Turn turn, Map<Bytes32, Integer> tails) {
    List<Bytes32> leaves = new ArrayList<>(turn.leaves());
    tails.forEach((leaf, tokens) -> {
      Entry entry = unfinished.get(leaf);
      if (entry != null && backlogOf(turn).waiting.remove(entry)) {
        unfinished.put(leaf, entry.withTokens(tokens));
        count(backlogOf(turn), entry, tokens);
        leaves.add(leaf);
      }
    });
    return new Turn(turn.provider(), leaves);
  }

  private Backlog backlogOf(Turn turn) {
    return Objects.requireNonNull(backlogs.get(turn.provider()));
  }

  /** The longest first. */
  private static List<Entry> waitingRun(Backlog backlog, Entry first) {
    return backlog.waiting.stream()
        .filter(each -> each.committedAt() == first.committedAt())
        .filter(each -> each.run().equals(first.run()))
        .limit(ConversationTurn.RUN_TURNS_MAX)
        .sorted(Comparator.comparingLong(Entry::tokens).reversed())
        .toList();
  }

  private void count(Backlog backlog, Entry entry, long tokens) {
    if (entry.isCommitted()) {
      backlog.committedTokens += tokens;
    } else {
      backlog.uncommittedTokens += tokens;
      uncommittedTokens += tokens;
    }
  }

  /** The entry of a re-run that was taken and is not finished. */
  synchronized Entry running(Bytes32 leaf) {
    return Objects.requireNonNull(unfinished.get(leaf));
  }

  public synchronized void finish(Turn turn, long tookNanos) {
    Backlog backlog = backlogOf(turn);
    for (Bytes32 leaf : turn.leaves()) {
      Entry entry = Objects.requireNonNull(unfinished.remove(leaf));
      count(backlog, entry, -entry.tokens());
    }
    backlog.usedNanos += tookNanos;
    backlog.running--;
    notifyAll();
  }

  /** The re-runs that wait or run. */
  synchronized List<Entry> unfinished() {
    return List.copyOf(unfinished.values());
  }
}
