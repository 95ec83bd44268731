package network.assay.coordinator.app.figures;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import network.assay.contracts.bindings.abi.DeviceRegistryAbi;
import network.assay.contracts.bindings.abi.EventType;
import network.assay.contracts.bindings.abi.InferenceMarketAbi;
import network.assay.contracts.client.rpc.ChainLog;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.coordinator.app.store.ChangeNotifier;
import network.assay.coordinator.app.store.Transaction;

/**
 * Marks the session, receipt, device or provider that an event names, so that nothing else has to
 * be read from the chain again. A mark proves nothing: the sweep that takes it reads the state.
 */
public final class DueWork {
  /** Its notifications name a device or provider whose right to sell may have changed. */
  public static final String STANDING_TOPIC = "standing";

  /** The first indexed field of these is a device or a provider. */
  private static final List<EventType<?>> STANDING_EVENTS =
      List.of(
          DeviceRegistryAbi.DeviceDeactivated.TYPE,
          InferenceMarketAbi.CoordinatorNamed.TYPE,
          InferenceMarketAbi.ProviderJoined.TYPE,
          InferenceMarketAbi.ProviderLeft.TYPE,
          InferenceMarketAbi.ProviderSuspended.TYPE,
          InferenceMarketAbi.BondSlashed.TYPE,
          InferenceMarketAbi.DebtTakenFromBond.TYPE,
          InferenceMarketAbi.ReserveFunded.TYPE);

  /** The first indexed field of these is a session. */
  private static final List<EventType<?>> SESSION_EVENTS =
      List.of(
          InferenceMarketAbi.SessionEnded.TYPE,
          InferenceMarketAbi.SessionSettled.TYPE,
          InferenceMarketAbi.SessionClosed.TYPE);

  private static final String SESSIONS_DUE =
      "UPDATE inference_sessions SET due_s = 0 WHERE due_s IS NOT NULL AND ";

  /** The sweep writes the receipts themselves, so that the follower never waits for their locks. */
  private static final String RECEIPTS_DUE =
      "UPDATE inference_sessions SET receipts_due = true WHERE id = ";

  private final Set<Address> standings = new HashSet<>();

  void mark(Transaction tx, ChainLog log) {
    if (STANDING_EVENTS.stream().anyMatch(log::is)) {
      standings.add(Address.fromHex("0x" + log.topics().get(1).substring(26)));
    }
    if (SESSION_EVENTS.stream().anyMatch(log::is)) {
      tx.sql(SESSIONS_DUE + "id = ?", Bytes32.fromHex(log.topics().get(1))).update();
    }
    log.decode(InferenceMarketAbi.SessionCharged.TYPE).ifPresent(event -> charged(tx, event.id()));
    log.decode(InferenceMarketAbi.ResponseFailed.TYPE).ifPresent(event -> failed(tx, event));
    log.decode(InferenceMarketAbi.WindowReleased.TYPE)
        .filter(repaysDebt -> repaysDebt.burned().signum() > 0)
        .ifPresent(event -> standings.add(event.provider()));
  }

  private static void charged(Transaction tx, Bytes32 session) {
    tx.sql(RECEIPTS_DUE + "?", session).update();
  }

  private void failed(Transaction tx, InferenceMarketAbi.ResponseFailed event) {
    standings.add(event.provider());
    String session = "(SELECT session FROM inference_receipts WHERE id = ?)";
    tx.sql(RECEIPTS_DUE + session, event.request()).update();
  }

  /** Call before the events of the blocks that a reorganisation removed are deleted. */
  static void markRemoved(Transaction tx, long aboveBlock) {
    tx.sql(SESSIONS_DUE + "id IN (SELECT session FROM network_events WHERE block > ?)", aboveBlock)
        .update();
  }

  /** Call after the commit. Each replica has its own devices, so all of them are told. */
  void publish(ChangeNotifier notifier) {
    notifier.publish(STANDING_TOPIC, standings.stream().map(Address::hex).toList());
    standings.clear();
  }
}
