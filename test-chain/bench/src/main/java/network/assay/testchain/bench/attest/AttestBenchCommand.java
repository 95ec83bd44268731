package network.assay.testchain.bench.attest;

import java.nio.file.Path;
import java.util.Optional;
import network.assay.testchain.bench.report.BenchReport;
import network.assay.testchain.bench.report.BenchmarkCommand;
import network.assay.testchain.devnet.AssayHome;
import network.assay.testchain.fixtures.PublicData;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code assay bench attest}: measures single-threaded verification of real TEE evidence. */
@Command(
    name = "attest",
    description = {
      "Measure single-threaded attestation verifications per second with JMH, on real "
          + "evidence.",
      "The results are compared with the signature checks alone, the goals and "
          + "@phala/dcap-qvl. This takes a few minutes."
    },
    exitCodeList = {
      "0:The measurements finished.",
      "1:A measurement failed.",
      "2:Skipped, because there is no evidence beside the checkout."
    })
public final class AttestBenchCommand extends BenchmarkCommand {

  @Option(
      names = "--iterations",
      defaultValue = "6",
      description =
          "Number of half-second iterations for each operation. Default: ${DEFAULT-VALUE}.")
  private int iterations = 6;

  private Optional<RealEvidence> evidence = Optional.empty();

  @Override
  public Integer call() throws Exception {
    evidence = RealEvidence.find(AssayHome.find());
    if (evidence.isEmpty()) {
      err()
          .println(
              "SKIPPED: bench attest measures real evidence. " + PublicData.missing("vectors"));
      return 2;
    }
    return super.call();
  }

  @Override
  protected BenchReport measure(Path folder) {
    return new AttestBench(evidence.orElseThrow(), AssayHome.find(), Math.clamp(iterations, 1, 60))
        .run();
  }

  @Override
  protected int exitCode(BenchReport report) {
    return 0;
  }
}
