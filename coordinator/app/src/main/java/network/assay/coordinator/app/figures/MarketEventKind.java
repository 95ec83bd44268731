package network.assay.coordinator.app.figures;

/** The inference market's events that {@code network_events} keeps. The names are stored. */
public enum MarketEventKind {
  SESSION_OPENED,
  SPARE_ADDED,
  SPARE_MOVED,
  SESSION_CHARGED,
  SESSION_SETTLED,
  SESSION_CLOSED,
  WINDOW_COMMITTED,
  RESPONSE_FAILED,
  AUDIT_FEES_BURNED,
  CHARGE_REFUNDED,
  WINDOW_CLEARED,
  WINDOW_RELEASED,
  WINDOW_FEES,
  BOND_SLASHED,
  DEBT_TAKEN_FROM_BOND,
  ORACLE_FEES_PAID
}
