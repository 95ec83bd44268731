package network.assay.agent.evidence.tee;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Locale;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import network.assay.agent.execute.PortException;
import network.assay.contracts.protocol.Bytes32;
import network.assay.oracle.verify.attest.Evidence;
import network.assay.oracle.verify.attest.Family;

/**
 * SEV-SNP reports on Azure, whose guests run behind a paravisor and have no configfs-tsm. The guest
 * writes its report data to one index of the vTPM, and reads the paravisor's report from another.
 * That report also vouches for the vTPM's key, whose quote covers what the guest has booted.
 */
public final class AzureVtpm implements ReportSource {
  static final int REPORT_INDEX = 0x01400001;
  static final int REPORT_DATA_INDEX = 0x01400002;

  /**
   * The paravisor makes at most one report in a few seconds, and returns the old one until then.
   */
  private static final int READS_MAX = 20;

  private final TpmIndex report;
  private final TpmIndex reportData;
  private final TpmCompanion quotes;
  private final Duration pause;

  AzureVtpm(TpmQuote.Chip chip, TpmCompanion quotes, Duration pause) {
    this.report = new TpmIndex(chip, REPORT_INDEX);
    this.reportData = new TpmIndex(chip, REPORT_DATA_INDEX);
    this.quotes = quotes;
    this.pause = pause;
  }

  /** Throws if the machine has no TPM. */
  public static AzureVtpm open(TpmCompanion quotes) throws PortException {
    return new AzureVtpm(TpmQuote.device(), quotes, Duration.ofMillis(500));
  }

  @Override
  public Family family() {
    return Family.TPM;
  }

  @Override
  public String describe() {
    return "SEV-SNP through Azure's vTPM";
  }

  /** The index holds one value, so jobs take turns. */
  @Override
  public synchronized Evidence report(byte[] data) throws PortException {
    if (data.length != REPORT_DATA_BYTES) {
      throw new IllegalArgumentException(
          "expected " + REPORT_DATA_BYTES + " bytes of report data, got " + data.length);
    }
    try {
      byte[] fresh = freshReport(data);
      Evidence quote = quotes.beside(Bytes32.of(Arrays.copyOf(data, Bytes32.SIZE))).getFirst();
      return new Evidence(
          Family.TPM,
          quote.raw(),
          Stream.concat(Stream.of(fresh), quote.attachments().stream()).toList());
    } catch (IOException e) {
      throw new PortException("Azure's vTPM gave no report: " + e.getMessage() + ".", e);
    }
  }

  private byte[] freshReport(byte[] data) throws IOException, PortException {
    int size =
        report
            .size()
            .orElseThrow(() ->
                new PortException(
                    "This TPM has no index 0x01400001, so this is no confidential VM of Azure."));
    if (reportData.size().isEmpty()) {
      reportData.define(REPORT_DATA_BYTES);
    }
    reportData.write(data);
    for (int reads = 0; reads < READS_MAX; reads++) {
      byte[] read = report.read(size);
      // The runtime claims hold the data in hexadecimal. Oracles check that the processor signed
      // them.
      if (new String(read, StandardCharsets.ISO_8859_1)
          .toLowerCase(Locale.ROOT)
          .contains(HexFormat.of().formatHex(data))) {
        return read;
      }
      LockSupport.parkNanos(pause.toNanos());
    }
    throw new PortException(
        "Azure's report lacks this agent's data after "
            + READS_MAX
            + " reads. Another program may be writing index 0x01400002.");
  }
}
