package network.assay.agent.gpu;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.lang.foreign.Arena;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemoryLayout.PathElement;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.StructLayout;
import java.lang.foreign.ValueLayout;
import network.assay.agent.execute.DeviceReports;
import network.assay.agent.execute.PortException;
import network.assay.contracts.protocol.Bytes32;

/**
 * Reads attestation reports and certificates from GPUs in confidential-computing mode.
 *
 * <p>Layouts: {@code nvmlConfComputeGpuAttestationReport_t} and {@code
 * nvmlConfComputeGpuCertificate_t} of NVIDIA's nvml.h, NVML API 12 (drivers 535 and newer, CUDA
 * 12.2 to 13): unsigned ints, then byte arrays of a fixed size, without padding. A report is the
 * request followed by the response, which is the format that NVIDIA's verifiers read.
 *
 * <p>The calls have no timeout and rely on the driver to respond. A GPU can take several seconds.
 */
final class NvmlReports {
  static final int NONCE_BYTES = 0x20;
  static final int REPORT_BYTES_MAX = 0x2000;
  static final int CEC_REPORT_BYTES_MAX = 0x1000;
  static final int CHAIN_BYTES_MAX = 0x1000;
  static final int ATTESTATION_CHAIN_BYTES_MAX = 0x1400;

  private static final StructLayout REPORT =
      MemoryLayout.structLayout(
          JAVA_INT.withName("isCecAttestationReportPresent"),
          JAVA_INT.withName("attestationReportSize"),
          JAVA_INT.withName("cecAttestationReportSize"),
          bytes("nonce", NONCE_BYTES),
          bytes("attestationReport", REPORT_BYTES_MAX),
          bytes("cecAttestationReport", CEC_REPORT_BYTES_MAX));

  private static final StructLayout CERTIFICATE =
      MemoryLayout.structLayout(
          JAVA_INT.withName("certChainSize"),
          JAVA_INT.withName("attestationCertChainSize"),
          bytes("certChain", CHAIN_BYTES_MAX),
          bytes("attestationCertChain", ATTESTATION_CHAIN_BYTES_MAX));

  private static final StructLayout SETTINGS =
      MemoryLayout.structLayout(
          JAVA_INT.withName("version"),
          JAVA_INT.withName("environment"),
          JAVA_INT.withName("ccFeature"),
          JAVA_INT.withName("devToolsMode"),
          JAVA_INT.withName("multiGpuMode"));

  private static final int SETTINGS_V1 = 1 << 24;
  private static final int PROTECTED_PCIE = 1;

  private NvmlReports() {}

  private static MemoryLayout bytes(String name, int count) {
    return MemoryLayout.sequenceLayout(count, JAVA_BYTE).withName(name);
  }

  /** Requests one GPU's attestation report for the nonce, and its certificate chain. */
  static DeviceReports.Report ask(
      NvmlFunctions nvml, MemorySegment device, String name, Bytes32 nonce) throws PortException {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment report = arena.allocate(REPORT);
      MemorySegment.copy(nonce.toArray(), 0, report, JAVA_BYTE, at(REPORT, "nonce"), NONCE_BYTES);
      answered(nvml.attestationReport(device, report), name, "attestation report");
      byte[] bytes =
          read(REPORT, report, "attestationReportSize", "attestationReport", REPORT_BYTES_MAX);
      MemorySegment certificate = arena.allocate(CERTIFICATE);
      answered(nvml.certificate(device, certificate), name, "certificate");
      byte[] chain =
          read(
              CERTIFICATE,
              certificate,
              "attestationCertChainSize",
              "attestationCertChain",
              ATTESTATION_CHAIN_BYTES_MAX);
      return new DeviceReports.Report(bytes, chain);
    }
  }

  static void requireProtectedMemory(NvmlFunctions nvml) throws PortException {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment state = arena.allocate(JAVA_INT, 3);
      answered(nvml.confidentialState(state), "driver", "confidential state");
      // In the protected PCIe mode, the driver reports confidential computing as off.
      boolean isOn = state.getAtIndex(JAVA_INT, 1) == 1 || isInProtectedPcieMode(nvml);
      boolean hasDevTools = state.getAtIndex(JAVA_INT, 2) != 0;
      if (!isOn || hasDevTools) {
        throw new PortException(
            "The GPU's confidential mode is \"%s\", so the host can read its memory. Set it to \"on\"."
                .formatted(isOn ? "devtools" : "off"));
      }
    }
  }

  /** Returns whether the multi-GPU mode is protected PCIe, or false if the query fails. */
  static boolean isInProtectedPcieMode(NvmlFunctions nvml) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment settings = arena.allocate(SETTINGS);
      settings.set(JAVA_INT, at(SETTINGS, "version"), (int) SETTINGS.byteSize() | SETTINGS_V1);
      return nvml.confidentialSettings(settings) == NvmlReturn.SUCCESS
          && settings.get(JAVA_INT, at(SETTINGS, "multiGpuMode")) == PROTECTED_PCIE;
    }
  }

  private static void answered(int code, String name, String what) throws PortException {
    if (code == NvmlReturn.SUCCESS) {
      return;
    }
    throw new PortException(
        "the GPU "
            + name
            + " provides no "
            + what
            + ": "
            + NvmlReturn.describe(code)
            + (code == NvmlReturn.NOT_SUPPORTED
                ? "; use a Hopper or newer GPU with confidential computing enabled"
                : ""));
  }

  /** Reads an array field. Checks the reported size first, as the driver is not trusted. */
  private static byte[] read(
      StructLayout layout, MemorySegment from, String sizeName, String name, int max)
      throws PortException {
    long size = Integer.toUnsignedLong(from.get(ValueLayout.JAVA_INT, at(layout, sizeName)));
    if (size == 0 || size > max) {
      throw new PortException(
          "The size of %s must be from 1 to %s bytes, but is %s.".formatted(name, max, size));
    }
    return from.asSlice(at(layout, name), size).toArray(JAVA_BYTE);
  }

  private static long at(StructLayout layout, String name) {
    return layout.byteOffset(PathElement.groupElement(name));
  }
}
