package network.assay.oracle.verify.attest.snp;

import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import network.assay.oracle.verify.attest.Hashes;
import network.assay.oracle.verify.attest.Policy;

/**
 * A policy's SNP limits other than measurements. {@code abi.min} is major × 256 + minor. A minimum
 * firmware patch level applies to all CPUs ({@code tcb.snp.min}) or to one model ({@code
 * genoa-x.tcb.snp.min}). If both are set, the higher one applies.
 */
public record SnpLimits(Map<String, Long> limits) {
  private static final List<String> COMPONENTS =
      List.of("fmc", "bootloader", "tee", "snp", "microcode");

  /**
   * The names of CPU variants with their own microcode patch levels. The key is the CPUID family,
   * model and stepping in hex.
   */
  private static final Map<String, String> VARIANTS =
      Map.of(
          "190102", "milan-x", "191102", "genoa-x", "19a002", "bergamo", "1a1000", "turin-dense");

  public static Set<String> names() {
    Set<String> names =
        new HashSet<>(
            Set.of(
                "vmpl.max",
                "smt.allowed",
                "migrate-ma.allowed",
                "single-socket.required",
                "abi.min",
                "guest-svn.min",
                "crl.required",
                "author-key.required",
                "ciphertext-hiding.required"));
    for (String component : COMPONENTS) {
      String floor = "tcb." + component + ".min";
      names.add(floor);
      Stream.concat(
              Arrays.stream(SnpProduct.values()).map(SnpProduct::key), VARIANTS.values().stream())
          .forEach(model -> names.add(model + "." + floor));
    }
    return names;
  }

  static SnpLimits of(Policy.Rules rules) {
    return new SnpLimits(rules.limits());
  }

  /**
   * Returns the highest accepted privilege level (VMPL). The default is 0, the most privileged
   * level, because the launch measurement does not cover less privileged software.
   */
  long vmplMax() {
    return limits.getOrDefault("vmpl.max", 0L);
  }

  /** Whether hyperthreading (SMT) is accepted. The default is true, as cloud hosts enable it. */
  boolean smtAllowed() {
    return limits.getOrDefault("smt.allowed", 1L) != 0;
  }

  /** Whether a migration agent is accepted. It is refused by default. */
  boolean migrateMaAllowed() {
    return limits.getOrDefault("migrate-ma.allowed", 0L) != 0;
  }

  boolean singleSocketRequired() {
    return limits.getOrDefault("single-socket.required", 0L) != 0;
  }

  long abiMin() {
    return limits.getOrDefault("abi.min", 0L);
  }

  long guestSvnMin() {
    return limits.getOrDefault("guest-svn.min", 0L);
  }

  boolean crlRequired() {
    return limits.getOrDefault("crl.required", 0L) != 0;
  }

  boolean authorKeyRequired() {
    return limits.getOrDefault("author-key.required", 0L) != 0;
  }

  boolean ciphertextHidingRequired() {
    return limits.getOrDefault("ciphertext-hiding.required", 0L) != 0;
  }

  /**
   * Returns the minimum patch level of each firmware component for the report's CPU model. A model
   * that is not in {@code VARIANTS} uses the minimums of its product line.
   */
  TcbVersion floor(SnpReport report, SnpProduct product) {
    String model = VARIANTS.getOrDefault(Hashes.hex(report.cpuid()), product.key());
    return new TcbVersion(
        level(model, "fmc"),
        level(model, "bootloader"),
        level(model, "tee"),
        level(model, "snp"),
        level(model, "microcode"),
        true);
  }

  private int level(String model, String component) {
    String floor = "tcb." + component + ".min";
    return Math.clamp(
        Math.max(limits.getOrDefault(floor, 0L), limits.getOrDefault(model + "." + floor, 0L)),
        0,
        Integer.MAX_VALUE);
  }
}
