package network.assay.oracle.node.inference.market;

import java.sql.Connection;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Gatherers;
import network.assay.contracts.client.store.Store;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.inference.AuditRatio;
import network.assay.contracts.protocol.inference.AuditResult;
import network.assay.contracts.protocol.inference.InferenceResponse;
import network.assay.contracts.wire.AuditState;
import network.assay.contracts.wire.ResponseOpening;
import network.assay.oracle.node.store.OpeningStore;
import network.assay.oracle.node.store.OpeningStore.Held;
import network.assay.oracle.node.store.OpeningStore.Verdict;
import network.assay.oracle.node.store.WindowStore;

/** The stored openings and their verdicts, by the response's leaf. Thread-safe. */
public final class Openings {
  /** For one transaction, so that a vote waits only briefly. */
  private static final int DELETED_MAX = 100;

  private final AuditContext context;
  private final Store store;
  private final Map<Bytes32, Held> held = new ConcurrentHashMap<>();

  public Openings(AuditContext context) {
    this.context = context;
    this.store = context.store();
    // The markets of an upgraded deployment share the tables.
    store.inTransaction(OpeningStore::all).stream()
        .filter(each -> load(each.leaf()).orElseThrow().claim().isIn(context.domain()))
        .forEach(each -> held.put(each.leaf(), each));
  }

  public Optional<Held> find(Bytes32 leaf) {
    return Optional.ofNullable(held.get(leaf));
  }

  /** This oracle's signed AuditResult and AuditRatio, as far as it has them. */
  public AuditState result(InferenceResponse response) {
    return signed(response, find(response.leaf()).map(Held::verdict).orElse(Verdict.PENDING));
  }

  private AuditState signed(InferenceResponse response, Verdict verdict) {
    AuditState.Builder state = AuditState.newBuilder();
    Bytes32 request = response.request();
    if (!verdict.equals(Verdict.PENDING)) {
      state.setResult(
          context.sign(new AuditResult(request, response.transcriptHash(), verdict.outcome())));
    }
    OpeningStore.Ratio ratio = verdict.ratio();
    if (ratio.isMeasured()) {
      state.setRatio(
          context.sign(
              new AuditRatio(
                  request, response.transcriptHash(), ratio.thousandths(), ratio.tokens())));
    }
    return state.build();
  }

  public Collection<Held> all() {
    return Collections.unmodifiableCollection(held.values());
  }

  public Optional<Opening> load(Bytes32 leaf) {
    return store
        .inTransaction(tx -> OpeningStore.message(tx, leaf))
        .map(bytes -> Messages.stored(ResponseOpening.parser(), bytes))
        .map(message -> new Opening(Claim.of(message.getEntry()), message));
  }

  /** Stores the opening of a response in a committed window, or with zero in a future one. */
  public void keep(Opening opening, Bytes32 window) {
    put(opening, window, false);
  }

  /** Stores an opening that fails the exact checks. Its window may not exist yet. */
  public void keepComplaint(Opening opening) {
    put(opening, Bytes32.ZERO, true);
  }

  private void put(Opening opening, Bytes32 window, boolean complaint) {
    Claim claim = opening.claim();
    Held fresh =
        new Held(
            claim.response().leaf(),
            claim.id(),
            window,
            context.view().provider(claim.session().device()),
            complaint,
            claim.chargeableUntilS(context.market().params()),
            opening.message().getSerializedSize(),
            Verdict.PENDING);
    synchronized (this) {
      Held known = held.get(fresh.leaf());
      if (known == null) {
        write(fresh, tx -> OpeningStore.insert(tx, fresh, opening.message().toByteArray()));
      } else if (complaint && !known.complaint()) {
        write(known.asComplaint(), tx -> OpeningStore.update(tx, known.asComplaint()));
      }
    }
  }

  /** Stores a verdict, and its signed result where this oracle acknowledged the response. */
  public synchronized void decide(InferenceResponse response, Verdict verdict) {
    Held known = held.get(response.leaf());
    if (known == null) {
      return;
    }
    AuditState result = signed(response, verdict);
    write(
        known.with(verdict),
        tx -> {
          OpeningStore.update(tx, known.with(verdict));
          if (WindowStore.request(tx, response.request())
              .filter(request -> Messages.isResponse(request, response))
              .isPresent()) {
            WindowStore.putResult(tx, response.request(), result.getResult().toByteArray());
            if (result.hasRatio()) {
              WindowStore.putRatio(tx, response.request(), result.getRatio().toByteArray());
            }
          }
        });
  }

  private void write(Held changed, Consumer<Connection> change) {
    store.inTransaction(tx -> {
      change.accept(tx);
      return true;
    });
    held.put(changed.leaf(), changed);
  }

  public void delete(List<Bytes32> leaves) {
    leaves.stream().gather(Gatherers.windowFixed(DELETED_MAX)).forEach(this::deleteBatch);
  }

  private synchronized void deleteBatch(List<Bytes32> leaves) {
    store.inTransaction(tx -> {
      leaves.forEach(leaf -> OpeningStore.delete(tx, leaf));
      return true;
    });
    leaves.forEach(held::remove);
  }
}
