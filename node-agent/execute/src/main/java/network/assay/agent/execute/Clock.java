package network.assay.agent.execute;

/** The host's monotonic clock and wall clock. */
public interface Clock {

  /** Nanoseconds since an arbitrary start of this process; never runs backwards. */
  long monotonicNs();

  /** The host's time in Unix milliseconds, which may be wrong or jump. */
  long wallMs();
}
