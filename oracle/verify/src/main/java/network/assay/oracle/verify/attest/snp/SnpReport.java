package network.assay.oracle.verify.attest.snp;

import java.util.Arrays;
import java.util.Optional;
import network.assay.oracle.verify.attest.AttestException;

/**
 * An SNP ATTESTATION_REPORT of {@value #BYTES} little-endian bytes. This class only reads the
 * fields; {@link SnpVerifier} verifies them. The offsets are from AMD's publication 56860, table
 * "ATTESTATION_REPORT structure".
 */
public final class SnpReport {
  public static final int BYTES = 0x4a0;

  /** The length of the signed part, which is everything before the signature. */
  public static final int SIGNED_BYTES = 0x2a0;

  /** The only defined signature algorithm: ECDSA over P-384 with SHA-384. */
  public static final int ECDSA_P384_SHA384 = 1;

  private static final int COMPONENT_BYTES = 72;
  private static final int SIGNATURE_END = SIGNED_BYTES + 2 * COMPONENT_BYTES;

  private final byte[] raw;

  private SnpReport(byte[] raw) {
    this.raw = raw;
  }

  /**
   * Wraps a copy of the bytes as a report.
   *
   * @throws AttestException if the length is not {@value #BYTES}
   */
  public static SnpReport of(byte[] raw) {
    if (raw.length != BYTES) {
      throw new AttestException("SNP_REPORT_SIZE", raw.length + " bytes", BYTES + " bytes");
    }
    return new SnpReport(raw.clone());
  }

  public long version() {
    return u32(0x00);
  }

  /** Whether this class can parse the report's version, 2 to 5. Versions 3 and 4 share a layout. */
  public boolean versionKnown() {
    long version = version();
    return version >= 2 && version <= 5;
  }

  public long guestSvn() {
    return u32(0x04);
  }

  public GuestPolicy policy() {
    return new GuestPolicy(u64(0x08));
  }

  public byte[] familyId() {
    return range(0x10, 16);
  }

  public byte[] imageId() {
    return range(0x20, 16);
  }

  /**
   * Returns the privilege level (VMPL) that the guest requested the report for, or 0xffffffff if
   * the host requested the report.
   */
  public long vmpl() {
    return u32(0x30);
  }

  public long signatureAlgorithm() {
    return u32(0x34);
  }

  /**
   * CURRENT_TCB, the patch levels of the firmware that is running. The signing key's certificate
   * confirms only REPORTED_TCB, not this value.
   */
  public long currentTcb() {
    return u64(0x38);
  }

  /**
   * Returns the PLATFORM_INFO flags. Bit 0 is SMT, 1 is memory encryption (TSME), 2 is ECC, 3 is
   * RAPL disabled, 4 is ciphertext hiding, and 5 is memory alias check completed.
   */
  public long platformInfo() {
    return u64(0x40);
  }

  public boolean authorKey() {
    return (u32(0x48) & 1) != 0;
  }

  /** MASK_CHIP_KEY, which is set if the host has disabled report signing. */
  public boolean maskChipKey() {
    return (u32(0x48) & 2) != 0;
  }

  /** Returns the type of the signing key: 0 for a VCEK, 1 for a VLEK, 7 for an unsigned report. */
  public int signingKey() {
    return (int) (u32(0x48) >>> 2) & 7;
  }

  /** REPORT_DATA, 64 bytes of the guest's choice. */
  public byte[] reportData() {
    return range(0x50, 64);
  }

  /** MEASUREMENT, the 48-byte launch digest of the guest. */
  public byte[] measurement() {
    return range(0x90, 48);
  }

  /** HOST_DATA, 32 bytes of the host's choice at launch. */
  public byte[] hostData() {
    return range(0xc0, 32);
  }

  public byte[] idKeyDigest() {
    return range(0xe0, 48);
  }

  public byte[] authorKeyDigest() {
    return range(0x110, 48);
  }

  /** REPORT_ID, 32 bytes, constant for the guest's lifetime. */
  public byte[] reportId() {
    return range(0x140, 32);
  }

  /** REPORT_ID_MA, the migration agent's report id, or all ones if there is no agent. */
  public byte[] migrationReportId() {
    return range(0x160, 32);
  }

  /** REPORTED_TCB, the TCB version for which the signing key was derived. */
  public long reportedTcb() {
    return u64(0x180);
  }

  /**
   * Returns the CPU product line. Empty if the CPUID is unknown or the report version is below 3.
   */
  public Optional<SnpProduct> product() {
    return version() < 3
        ? Optional.empty()
        : SnpProduct.ofCpuid(raw[0x188] & 0xff, raw[0x189] & 0xff);
  }

  /** Whether the CPUID is that of the sixth generation, Venice. */
  boolean isVenice() {
    int model = raw[0x189] & 0xff;
    return version() >= 3
        && raw[0x188] == 0x1a
        && ((model >= 0x50 && model <= 0x57)
            || (model >= 0x90 && model <= 0xaf)
            || (model >= 0xc0 && model <= 0xc7));
  }

  /**
   * The CPUID family, model and stepping, one byte each. All zero if the report version is below 3.
   */
  public byte[] cpuid() {
    return range(0x188, 3);
  }

  /** Returns the 64-byte CHIP_ID, which is all zeros if the host has chosen to hide it. */
  public byte[] chipId() {
    return range(0x1a0, 64);
  }

  /** COMMITTED_TCB, the TCB version below which the firmware cannot be rolled back. */
  public long committedTcb() {
    return u64(0x1e0);
  }

  /** The current firmware version, packed for comparison as major × 2^16 + minor × 2^8 + build. */
  public int currentVersion() {
    return version(0x1e8);
  }

  /** The committed firmware version, packed like {@link #currentVersion}. */
  public int committedVersion() {
    return version(0x1ec);
  }

  /** LAUNCH_TCB, the TCB version at the time the guest was launched or imported. */
  public long launchTcb() {
    return u64(0x1f0);
  }

  /**
   * Returns the bit masks of applied security mitigations, at launch (index 0) and now (index 1).
   * Both are 0 before report version 5.
   */
  public long[] mitigations() {
    return version() < 5 ? new long[] {0, 0} : new long[] {u64(0x1f8), u64(0x200)};
  }

  public byte[] signed() {
    return range(0, SIGNED_BYTES);
  }

  /** Returns the ECDSA signature's r value as 48 big-endian bytes. */
  public byte[] signatureR() {
    return reversed(SIGNED_BYTES);
  }

  /** Returns the ECDSA signature's s value as 48 big-endian bytes. */
  public byte[] signatureS() {
    return reversed(SIGNED_BYTES + COMPONENT_BYTES);
  }

  /**
   * Returns whether the signature's padding is all zeros. The values r and s each use 48 bytes of a
   * 72-byte field. The rest of both fields, and all bytes after them, are padding.
   */
  public boolean signatureWellFormed() {
    return zero(SIGNED_BYTES + 48, SIGNED_BYTES + COMPONENT_BYTES)
        && zero(SIGNED_BYTES + COMPONENT_BYTES + 48, SIGNATURE_END)
        && zero(SIGNATURE_END, BYTES);
  }

  /** Describes the first reserved range that is not zero, or returns empty if all are zero. */
  public Optional<String> reservedInUse() {
    if (!zero(0x4c, 0x50)) {
      return Optional.of("bytes 4Ch to 4Fh");
    }
    if ((u32(0x48) & ~0x1fL) != 0) {
      return Optional.of("flags " + Long.toHexString(u32(0x48)));
    }
    if (!zero(version() < 3 ? 0x188 : 0x18b, 0x1a0)) {
      return Optional.of("bytes before CHIP_ID");
    }
    if (raw[0x1eb] != 0 || raw[0x1ef] != 0) {
      return Optional.of("bytes beside the firmware versions");
    }
    return zero(version() < 5 ? 0x1f8 : 0x208, SIGNED_BYTES)
        ? Optional.empty()
        : Optional.of("bytes before the signature");
  }

  private int version(int at) {
    return ((raw[at + 2] & 0xff) << 16) | ((raw[at + 1] & 0xff) << 8) | (raw[at] & 0xff);
  }

  private byte[] range(int at, int length) {
    return Arrays.copyOfRange(raw, at, at + length);
  }

  private byte[] reversed(int at) {
    byte[] big = new byte[48];
    for (int i = 0; i < 48; i++) {
      big[47 - i] = raw[at + i];
    }
    return big;
  }

  private boolean zero(int from, int to) {
    for (int i = from; i < to; i++) {
      if (raw[i] != 0) {
        return false;
      }
    }
    return true;
  }

  private long u32(int at) {
    return u64(at) & 0xffffffffL;
  }

  private long u64(int at) {
    long value = 0;
    for (int i = 7; i >= 0; i--) {
      value = (value << 8) | (raw[at + i] & 0xff);
    }
    return value;
  }
}
