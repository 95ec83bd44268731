package network.assay.oracle.verify.attest.snp;

/** The 64-bit POLICY field of an SNP report, with which a guest's owner restricts the host. */
public record GuestPolicy(long bits) {
  private static final long RESERVED_ONE = 1L << 17;
  private static final long KNOWN = (1L << 26) - 1;

  /** Returns the minimum firmware ABI version for the guest, as major × 256 + minor. */
  public int abi() {
    return (int) bits & 0xffff;
  }

  /** Whether the host may enable simultaneous multithreading. */
  public boolean smt() {
    return bit(16);
  }

  /** Whether the guest may be associated with a migration agent, which can read its memory. */
  public boolean migrateMa() {
    return bit(18);
  }

  /** Whether the host may decrypt the guest's memory, which is unsafe in production. */
  public boolean debug() {
    return bit(19);
  }

  public boolean singleSocket() {
    return bit(20);
  }

  /** Whether the reserved bit 17 is set, as required, and no unknown bit is set. */
  public boolean wellFormed() {
    return (bits & RESERVED_ONE) != 0 && (bits & ~KNOWN) == 0;
  }

  private boolean bit(int index) {
    return (bits >>> index & 1) != 0;
  }
}
