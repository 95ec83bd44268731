package network.assay.testchain.bench.cheats.work;

import java.util.List;
import network.assay.contracts.protocol.Grade;
import network.assay.contracts.protocol.JobSpec;
import network.assay.testchain.bench.cheats.profit.StrategyNames;

/** A small job of one workload and grade whose results the oracles re-run. */
public interface JobKind {
  /**
   * A way to produce a unit of work without computing it as ordered.
   *
   * @param cost its measured CPU time, as a share of the honest unit's
   * @param withinBand whether the result stays within the verifier's tolerance
   */
  record Forgery(String name, double cost, boolean withinBand) {
    Forgery(String name, double cost) {
      this(name, cost, false);
    }
  }

  String name();

  Grade grade();

  /** The workload and the grade. */
  default String market() {
    return name() + ", " + StrategyNames.of(grade());
  }

  JobSpec spec();

  byte[] input();

  /** The number of passages, segments, rounds or rows. */
  int units();

  /** How many trials one strategy gets; 1 if the verdict does not depend on the sample. */
  int trials();

  /** The measured CPU time of the honest work. */
  double honestNs();

  /** The first is the one that saves most and is hardest to detect. */
  List<Forgery> forgeries();

  /** Does the work, with its last {@code forged} units forged. */
  Work perform(long jobId, Forgery forgery, int forged);
}
