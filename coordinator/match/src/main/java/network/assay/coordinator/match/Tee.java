package network.assay.coordinator.match;

/** The TEE level that protects a job from the provider. Each level includes the earlier ones. */
public enum Tee {
  NONE(0),
  /** The CPU's memory is encrypted and attested: SNP, TDX or Nitro. */
  CPU(1),
  /** The GPU's memory is protected and attested as well as the CPU's. */
  CPU_AND_GPU(2);

  private final int level;

  Tee(int level) {
    this.level = level;
  }

  public int level() {
    return level;
  }

  /** Returns the strongest protection whose level does not exceed the given one. */
  public static Tee of(int level) {
    return level <= 0 ? NONE : level == 1 ? CPU : CPU_AND_GPU;
  }
}
