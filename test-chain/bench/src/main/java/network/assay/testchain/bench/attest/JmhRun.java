package network.assay.testchain.bench.attest;

import java.nio.file.Path;
import java.util.Collection;
import java.util.Objects;
import network.assay.testchain.devnet.DevnetException;
import org.openjdk.jmh.results.RunResult;
import org.openjdk.jmh.runner.Runner;
import org.openjdk.jmh.runner.RunnerException;
import org.openjdk.jmh.runner.options.OptionsBuilder;
import org.openjdk.jmh.runner.options.TimeValue;
import org.openjdk.jmh.runner.options.VerboseMode;

/** Runs {@link AttestBenchmark} for one operation, with one fork and short iterations. */
final class JmhRun {
  private static final int WARMUPS = 1;

  private final Path from;
  private final int iterations;

  /**
   * Creates a runner.
   *
   * @param from the directory from which the search for the evidence starts
   * @param iterations the number of 500 ms iterations, after a warm-up of 4 s of CPU time
   */
  JmhRun(Path from, int iterations) {
    this.from = from;
    this.iterations = iterations;
  }

  /**
   * The mean CPU times of an operation.
   *
   * @param onceNs the time of the whole operation
   * @param floorNs the time of its signature checks alone
   */
  record Times(double onceNs, double floorNs) {}

  Times measure(String operation) {
    OptionsBuilder options = new OptionsBuilder();
    options
        .include(AttestBenchmark.class.getName().replace(".", "\\.") + "\\.turns$")
        .param("operation", operation)
        .param("from", from.toString())
        .forks(1)
        .threads(1)
        .warmupIterations(WARMUPS)
        .warmupTime(TimeValue.seconds(1))
        .measurementIterations(iterations)
        .measurementTime(TimeValue.milliseconds(500))
        .shouldFailOnError(true)
        .verbosity(VerboseMode.SILENT)
        // Allow Unsafe, or the JVM's warning about it would appear in the report.
        .jvmArgs("-Xmx512m", "-XX:+UseSerialGC", "--sun-misc-unsafe-memory-access=allow");
    try {
      Collection<RunResult> results = new Runner(options.build()).run();
      RunResult counted = results.iterator().next();
      double operations = counter(counted, "operations");
      return new Times(
          counter(counted, "onceNs") / operations, counter(counted, "floorNs") / operations);
    } catch (RunnerException e) {
      throw new DevnetException(
          "the measurement of " + operation + " failed: " + e.getMessage(), e);
    }
  }

  private static double counter(RunResult counted, String name) {
    return Objects.requireNonNull(counted.getSecondaryResults().get(name), name).getScore();
  }
}
