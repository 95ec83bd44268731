package network.assay.oracle.verify.attest.policy;

import java.util.Locale;
import java.util.Optional;
import network.assay.oracle.verify.attest.Family;

/**
 * How far a family's evidence can be trusted, given that the provider usually owns the machine and
 * has unlimited physical access to it. Ordered from weakest to strongest.
 */
public enum PlatformGrade {
  /** The evidence proves nothing by itself, for example an event log without a signature. */
  NONE,
  /**
   * Boot measurements recorded by a chip outside the CPU (TPM). The machine's owner controls that
   * chip's bus and reset line.
   */
  BOOT,
  /**
   * The CPU encrypts memory (SGX, TDX, SNP). This protects against the owner's software, but
   * published attacks have read such memory with an interposer on the memory bus.
   */
  PROCESSOR,
  /** Like PROCESSOR, but with no external memory bus to tap (GPUs with on-package memory). */
  PACKAGE,
  /** A cloud operator, not the provider, controls the machine and attests to it (Nitro). */
  OPERATOR;

  /** Returns the family's default grade, which a policy may override. */
  public static PlatformGrade ofFamily(Family family) {
    return switch (family) {
      case NITRO -> OPERATOR;
      case NVIDIA_GPU, NVIDIA_SWITCH -> PACKAGE;
      case SGX, TDX, SNP -> PROCESSOR;
      case TPM -> BOOT;
      case EVENTLOG, EAR -> NONE;
    };
  }

  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }

  public static Optional<PlatformGrade> ofLabel(String label) {
    for (PlatformGrade grade : values()) {
      if (grade.label().equals(label)) {
        return Optional.of(grade);
      }
    }
    return Optional.empty();
  }
}
