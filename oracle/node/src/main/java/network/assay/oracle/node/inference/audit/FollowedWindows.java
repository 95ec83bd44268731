package network.assay.oracle.node.inference.audit;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.ObjLongConsumer;
import java.util.stream.Stream;
import network.assay.contracts.client.assay.InferenceState;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.service.network.AuditWait;
import network.assay.oracle.node.inference.market.AuditContext;
import network.assay.oracle.node.inference.market.Claim;
import network.assay.oracle.node.inference.market.MarketView;
import network.assay.oracle.node.inference.market.Messages;
import network.assay.oracle.node.inference.market.Openings;
import network.assay.oracle.node.store.OpeningStore.Held;
import network.assay.oracle.node.store.WindowStore;
import network.assay.oracle.node.store.WindowStore.Acknowledged;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The acknowledged windows that are not archived, and the clean-up after them. Thread-safe. */
public final class FollowedWindows {
  private static final Logger LOG = LoggerFactory.getLogger(FollowedWindows.class);

  /** After a crash, finished windows are simply followed again. */
  private static final long ARCHIVE_EVERY_S = 600;

  /** How long receipts can be looked up after a window's sessions can no longer be charged. */
  private static final long RECEIPTS_S = 86_400;

  private final WindowAudit.Tools tools;
  private final AuditContext context;
  private final Openings openings;
  private final Map<Bytes32, FollowedWindow> windows = new ConcurrentHashMap<>();
  private final Queue<Map.Entry<Address, Long>> clearances = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean cleaning = new AtomicBoolean();
  private volatile long cleanAtS;
  private volatile long archiveAtS;

  public FollowedWindows(WindowAudit.Tools tools) {
    this.tools = tools;
    this.context = tools.context();
    this.openings = tools.openings();
    for (Acknowledged window : context.store().inTransaction(WindowStore::unarchived)) {
      // The markets of an upgraded deployment share the tables.
      if (CommittedAudits.terms(CommittedAudits.proposal(context, window.id()))
          .digest(context.domain())
          .equals(window.id())) {
        follow(window, 0);
      }
    }
  }

  void follow(Acknowledged window) {
    long firstStepS = context.view().nowS() + context.view().deadlines().pollS();
    follow(window, firstStepS);
  }

  private void follow(Acknowledged window, long firstStepS) {
    // A late commit must be cleared too, although this oracle no longer follows it.
    clearances.add(Map.entry(window.provider(), window.chargeableUntilS()));
    windows.putIfAbsent(
        window.id(),
        new FollowedWindow(
            tools,
            window,
            firstStepS,
            (provider, atS) -> clearances.add(Map.entry(provider, atS))));
  }

  /** Hands over the provider of each new or newly confirmed window, and when to try clearing it. */
  public void takeClearances(ObjLongConsumer<Address> receiver) {
    for (Map.Entry<Address, Long> each; (each = clearances.poll()) != null; ) {
      receiver.accept(each.getKey(), each.getValue());
    }
  }

  public Optional<FollowedWindow> find(Bytes32 id) {
    return Optional.ofNullable(windows.get(id));
  }

  /** The window in which this oracle acknowledged this very response. */
  Optional<Bytes32> acknowledgedIn(Claim claim) {
    return context
        .store()
        .inTransaction(tx -> WindowStore.request(tx, claim.id()))
        .filter(request -> Messages.isResponse(request, claim.response()))
        .map(WindowStore.Request::window);
  }

  /** How many windows may still need this oracle's report. */
  public long awaitingReport() {
    return windows.values().stream().filter(each -> !each.isFinished() && each.mayReport()).count();
  }

  /** One element for each window and each thing that it waits for. */
  public Stream<AuditWait> waits() {
    return windows.values().stream().flatMap(window -> window.waits().stream());
  }

  long uncommitted(Address provider) {
    return windows.values().stream()
        .filter(window -> !window.isConfirmed() && !window.isFinished())
        .filter(window -> window.acknowledged().provider().equals(provider))
        .count();
  }

  /** Starts whatever is due at this chain time. Does not wait. */
  public void onBlock(long nowS) {
    windows.values().forEach(window -> window.onBlock(nowS));
    boolean due = nowS >= cleanAtS && (nowS >= archiveAtS || !openings.all().isEmpty());
    if (due && cleaning.compareAndSet(false, true)) {
      context.executor().execute(() -> clean(nowS));
    }
  }

  private void clean(long nowS) {
    try {
      cleanAtS = nowS + context.market().params().holdS() / 2;
      openings.delete(
          openings.all().stream().filter(held -> isObsolete(held, nowS)).map(Held::leaf).toList());
      if (nowS >= archiveAtS) {
        archive(nowS);
        archiveAtS = nowS + ARCHIVE_EVERY_S;
      }
    } catch (RuntimeException e) {
      LOG.debug("The clean-up of inference audits failed and will be retried: {}", e.getMessage());
    } finally {
      cleaning.set(false);
    }
  }

  /**
   * Anybody may deliver an opening under another window, so the acknowledged one must be over too.
   */
  private boolean isObsolete(Held held, long nowS) {
    Optional<Bytes32> acknowledged =
        context
            .store()
            .inTransaction(tx -> WindowStore.request(tx, held.request()))
            .map(WindowStore.Request::window);
    MarketView view = context.view();
    List<Bytes32> committed =
        Stream.concat(acknowledged.stream(), Stream.of(held.window()))
            .filter(id -> !id.isZero())
            .filter(id -> view.window(id).phase() != InferenceState.Phase.NONE)
            .toList();
    return committed.isEmpty()
        ? nowS > held.chargeableUntilS() + context.market().params().holdS()
        : committed.stream().allMatch(id -> view.isOver(id, view.window(id)));
  }

  /** Each window has its own transaction, so that a vote waits for one window at most. */
  private void archive(long nowS) {
    for (FollowedWindow window : List.copyOf(windows.values())) {
      if (window.isFinished()) {
        Bytes32 id = window.acknowledged().id();
        context
            .store()
            .inTransaction(tx -> {
              WindowStore.archive(tx, id, window.selected().keySet());
              return true;
            });
        windows.remove(id);
      }
    }
    boolean wasPruned = true;
    while (wasPruned) {
      wasPruned = context.store().inTransaction(tx -> WindowStore.pruneOne(tx, nowS - RECEIPTS_S));
    }
  }
}
