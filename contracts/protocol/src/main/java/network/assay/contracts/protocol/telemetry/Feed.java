package network.assay.contracts.protocol.telemetry;

/** An hourly figure of a class: the sum or the median of its devices' values of one field. */
public record Feed(String name, String field, Aggregate aggregate) {
  /** How the devices' hourly values are combined. */
  public enum Aggregate {
    SUM,
    MEDIAN
  }
}
