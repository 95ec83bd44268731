package network.assay.agent.evidence.tee;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import network.assay.agent.execute.PortException;
import network.assay.contracts.protocol.Bytes32;
import network.assay.oracle.verify.attest.AttestException;
import network.assay.oracle.verify.attest.Evidence;
import network.assay.oracle.verify.attest.Family;
import network.assay.oracle.verify.attest.eventlog.EventLog;

/**
 * Reads the firmware's log of boot measurements from the kernel: {@link #CCEL} for a TDX guest's
 * RTMRs, or {@link #TPM} for a TPM. The log is untrusted until an oracle replays it against the
 * registers that the hardware signed.
 */
public final class BootLog implements Companion {
  /** A TDX guest's event log, from the ACPI table CCEL (Linux ≥ 6.3). It has trailing padding. */
  public static final Path CCEL = Path.of("/sys/firmware/acpi/tables/data/CCEL");

  /** The TPM's log in securityfs. */
  public static final Path TPM = Path.of("/sys/kernel/security/tpm0/binary_bios_measurements");

  /**
   * The log's size limit: half the space for TEE evidence in a bundle. A log with UEFI's revocation
   * list is about 100 kB.
   */
  public static final int LOG_BYTES_MAX = 128 * 1024;

  /** The size limit of the log file with its padding. The file usually has 64 KiB to 1 MiB. */
  private static final int AREA_BYTES_MAX = 4 << 20;

  private final Path file;
  private final TsmFiles files;

  BootLog(Path file, TsmFiles files) {
    this.file = file;
    this.files = files;
  }

  /** Returns a log that is reread from the file for each job. */
  public static BootLog of(Path file) {
    return new BootLog(file, TsmFiles.real());
  }

  /**
   * Reads the log without its trailing padding.
   *
   * @throws PortException if the log is missing, invalid or too large for a bundle
   */
  byte[] read() throws PortException {
    byte[] area;
    try {
      area = files.read(file, AREA_BYTES_MAX);
    } catch (IOException e) {
      throw new PortException("Cannot read the event log " + file + ": " + e, e);
    }
    byte[] log = log(area);
    if (log.length > LOG_BYTES_MAX) {
      throw new PortException(
          "The event log %s has %s bytes, but the limit is %s."
              .formatted(file, log.length, LOG_BYTES_MAX));
    }
    return log;
  }

  /** Parses the log to find its end, and strips the padding. Throws if the log is malformed. */
  private byte[] log(byte[] area) throws PortException {
    try {
      return Arrays.copyOf(area, EventLog.read(area).usedBytes());
    } catch (AttestException e) {
      throw new PortException(
          "The event log %s is invalid: got %s, expected %s".formatted(file, e.got(), e.want()), e);
    }
  }

  @Override
  public List<Evidence> beside(Bytes32 binding) throws PortException {
    return List.of(Evidence.of(Family.EVENTLOG, read()));
  }
}
