package network.assay.coordinator.app.store;

import network.assay.contracts.protocol.Address;

/**
 * Computes a device's track record from on-chain outcomes. Only failures that a consumer cannot
 * cause count against the device: the verdicts FRAUD and NO_EVIDENCE, and a timeout after it
 * accepted the job. A failure that the device reports itself does not count, because the consumer's
 * container may be at fault.
 */
public final class DeviceRecords {
  /** Only this many of a device's latest attempts are counted. */
  private static final int ATTEMPTS_MAX = 500;

  private static final String COUNT =
      "SELECT count(*) FILTER (WHERE verdict_code IN (1, 2)),"
          + " count(*) FILTER (WHERE verdict_code IN (4, 5) OR (verdict_code = 0 AND EXISTS"
          + " (SELECT 1 FROM chain_events e WHERE e.job_id = a.job_id AND e.name = 'JobPenalised')))"
          + " FROM (SELECT job_id, verdict_code FROM attempts WHERE device = ? AND chain_state >= 6"
          + " ORDER BY chain_block DESC LIMIT "
          + ATTEMPTS_MAX
          + ") a";

  private DeviceRecords() {}

  /**
   * The counts of a device's finished attempts.
   *
   * @param good the attempts that were paid
   * @param bad the attempts that failed through the device's fault
   */
  public record Ended(long good, long bad) {
    /**
     * Returns a score below 1,000: 0 for a new device, 500 after ten good jobs, and 900 after
     * ninety. One fault has the weight of twenty good jobs.
     */
    public int reputation() {
      return (int) (1_000 * good / (good + 20 * bad + 10));
    }
  }

  public static Ended of(Transaction tx, Address device) {
    return tx.sql(COUNT, device)
        .query((row, _) -> new Ended(row.getLong(1), row.getLong(2)))
        .optional()
        .orElse(new Ended(0, 0));
  }
}
