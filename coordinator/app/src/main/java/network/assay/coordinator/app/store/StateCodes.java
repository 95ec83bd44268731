package network.assay.coordinator.app.store;

import network.assay.contracts.protocol.JobState;

/** Maps job states to the numbers that the contract and tables use (docs/PROTOCOL.md section 2). */
public final class StateCodes {
  private StateCodes() {}

  /** The inverse of {@link JobState#of}. The enum's order is the contract's numbering. */
  @SuppressWarnings("EnumOrdinal")
  public static int of(JobState state) {
    return state.ordinal();
  }
}
