package network.assay.oracle.verify.attest.snp;

/**
 * The version of an AMD CPU's trusted computing base (TCB), with one security patch level per
 * firmware component. Versions are compared by component, so that a high level in one component
 * cannot make up for a low level in another.
 *
 * @param fmc the level of the first mutable code firmware; 0 before Turin
 * @param bootloader the level of the secure processor's boot loader
 * @param tee the level of the secure processor's operating system
 * @param microcode the lowest microcode level of any core
 * @param reserved whether all reserved bytes are zero
 */
public record TcbVersion(
    int fmc, int bootloader, int tee, int snp, int microcode, boolean reserved) {

  /**
   * Decodes the eight bytes in the product's layout. Milan and Genoa use BL, TEE, four reserved
   * bytes, SNP, microcode. Turin uses FMC, BL, TEE, SNP, three reserved bytes, microcode.
   */
  public static TcbVersion of(long raw, SnpProduct product) {
    if (product.hasFmc()) {
      return new TcbVersion(
          at(raw, 0), at(raw, 1), at(raw, 2), at(raw, 3), at(raw, 7), (raw >>> 32 & 0xffffff) == 0);
    }
    return new TcbVersion(
        0, at(raw, 0), at(raw, 1), at(raw, 6), at(raw, 7), (raw >>> 16 & 0xffffffffL) == 0);
  }

  /** Whether every component's level is at least as high as in {@code other}. */
  public boolean atLeast(TcbVersion other) {
    return fmc >= other.fmc
        && bootloader >= other.bootloader
        && tee >= other.tee
        && snp >= other.snp
        && microcode >= other.microcode;
  }

  public boolean same(TcbVersion other) {
    return atLeast(other) && other.atLeast(this);
  }

  private static int at(long raw, int index) {
    return (int) (raw >>> (8 * index)) & 0xff;
  }

  @Override
  public String toString() {
    return "fmc "
        + fmc
        + " bl "
        + bootloader
        + " tee "
        + tee
        + " snp "
        + snp
        + " ucode "
        + microcode;
  }
}
