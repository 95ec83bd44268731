package network.assay.testchain.bench.year;

import java.time.Duration;
import network.assay.testchain.devnet.Waiting;

/** The calls of a network without work. Its size is its rate of blocks. */
record IdleRoles(YearNetwork network, Rows rows) {
  /** Only this part needs the appeal panel. */
  static final int PANEL_NODES = 4;

  private static final Rows.Row CALLS =
      new Rows.Row("calls of ten idle roles in a day", 300_000, "calls");
  private static final Duration DAY = Duration.ofDays(1);

  /** A role polls slowly from about 30 s after its last work. */
  private static final Duration QUIET = Duration.ofSeconds(40);

  /** Long enough for a role that polls slowly to notice another pace, and to learn it. */
  private static final Duration NEW_PACE = Duration.ofSeconds(40);

  void measure() {
    rows.progress().say("Counting the idle roles' calls at five blocks a second.");
    Waiting.pause(QUIET);
    Usage usage = network.observe();
    usage
        .calls()
        .forEach(
            (role, calls) -> rows.figure("idle calls in a day, " + role, usage.per(DAY, calls)));
    rows.figure("idle searches from the deployment's block", usage.searches());
    rows.add(CALLS, Size.FULL, callsPerDay(usage));

    rows.progress().say("Counting them at a block every 2 s.");
    network.miner().every(Miner.SLOW);
    Waiting.pause(NEW_PACE);
    rows.add(CALLS, Size.TENTH, callsPerDay(network.observe()));
  }

  /**
   * The chain is still young, so each search of it counts with the queries that a year would add.
   */
  private static long callsPerDay(Usage usage) {
    long calls = usage.calls().values().stream().mapToLong(Long::longValue).sum();
    return usage.per(DAY, calls + usage.searches() * (OldChain.YEAR_BLOCKS / OldChain.LOG_RANGE));
  }
}
