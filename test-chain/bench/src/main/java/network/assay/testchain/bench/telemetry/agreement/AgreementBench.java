package network.assay.testchain.bench.telemetry.agreement;

import java.util.List;
import network.assay.testchain.bench.report.BenchReport.Goal;
import network.assay.testchain.bench.report.PartResults;
import network.assay.testchain.devnet.Progress;

/** Runs the simulation with 4 and 13 oracles. */
public final class AgreementBench {
  private static final double LOSS = 0.05;

  private AgreementBench() {}

  public static void measure(int hours, long seed, Progress progress, PartResults results) {
    for (int oracles : List.of(4, 13)) {
      progress.say("simulating %,d hours with %d oracles".formatted(hours, oracles));
      Simulation.Outcome run = new Simulation(oracles, LOSS, seed).run(hours);
      String name = oracles + " oracles, simulated: ";
      results.figure(name + "timely batches", run.timely());
      results.figure(name + "timely batches counted", run.timelyCounted());
      results.figure(name + "reports on a faulty manifest", run.faultyManifests());
      results.goal(
          Goal.atLeast(name + "hours with identical roots", run.identicalRoots(), hours, "hours"));
      results.goal(
          Goal.atLeast(
              name + "timely batches counted",
              run.timelyCounted() * 1_000_000 / run.timely(),
              999_000,
              "ppm"));
      results.goal(
          Goal.atMost(name + "late or forged batches counted", run.falseCounted(), 0, "batches"));
      results.goal(Goal.atMost(name + "latest report after its hour", run.delayMaxS(), 900, "s"));
    }
  }
}
