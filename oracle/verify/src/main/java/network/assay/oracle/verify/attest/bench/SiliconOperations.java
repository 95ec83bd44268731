package network.assay.oracle.verify.attest.bench;

import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import network.assay.oracle.verify.attest.AttestException;
import network.assay.oracle.verify.attest.Collateral;
import network.assay.oracle.verify.attest.Evidence;
import network.assay.oracle.verify.attest.Expectations;
import network.assay.oracle.verify.attest.Family;
import network.assay.oracle.verify.attest.FamilyVerifier;
import network.assay.oracle.verify.attest.Policy;
import network.assay.oracle.verify.attest.TrustAnchors;
import network.assay.oracle.verify.attest.nitro.NitroVerifier;
import network.assay.oracle.verify.attest.snp.SnpVerifier;
import network.assay.oracle.verify.attest.x509.LinkCache;

/** Single-threaded benchmark operations for AMD SEV-SNP and AWS Nitro, with target rates. */
public final class SiliconOperations {
  private SiliconOperations() {}

  /**
   * One operation to benchmark.
   *
   * @param goalPerS the target rate per second on one thread, or 0 if there is none
   * @param once runs the operation, and returns whether its result was as expected
   */
  public record Operation(String name, double goalPerS, BooleanSupplier once) {}

  /**
   * Returns the SNP operations: with a warm cache, without a cache, and on a truncated report.
   *
   * @param report a report that is valid at the given time
   * @param vcek the certificate of the report's signing key
   */
  public static List<Operation> snp(byte[] report, byte[] vcek, Instant at) {
    Evidence whole = new Evidence(Family.SNP, report, List.of(vcek));
    Evidence cut =
        new Evidence(Family.SNP, Arrays.copyOf(report, report.length - 1), List.of(vcek));
    SnpVerifier known = new SnpVerifier();
    return List.of(
        new Operation("snp.warm", 2_000, () -> accepts(known, whole, at)),
        new Operation("snp.cold", 0, () -> accepts(new SnpVerifier(LinkCache.none()), whole, at)),
        new Operation("snp.malformed", 1_000, () -> refuses(known, cut, at)));
  }

  /**
   * Returns the Nitro operations: without a cache, with a warm cache, and on a truncated document.
   *
   * @param document a document that is valid at the given time
   */
  public static List<Operation> nitro(byte[] document, Instant at) {
    Evidence whole = Evidence.of(Family.NITRO, document);
    Evidence cut = Evidence.of(Family.NITRO, Arrays.copyOf(document, document.length - 1));
    NitroVerifier nothing = new NitroVerifier(LinkCache.none());
    NitroVerifier known = new NitroVerifier();
    return List.of(
        new Operation("nitro.cold", 350, () -> accepts(nothing, whole, at)),
        new Operation("nitro.warm", 0, () -> accepts(known, whole, at)),
        new Operation("nitro.malformed", 1_000, () -> refuses(known, cut, at)));
  }

  private static boolean accepts(FamilyVerifier verifier, Evidence evidence, Instant at) {
    Policy policy =
        new Policy(Map.of(evidence.family(), new Policy.Rules(Map.of(), Set.of(), 0, false)));
    return verifier
        .appraise(
            evidence, Collateral.none(), TrustAnchors.production(), Expectations.none(), policy, at)
        .accepted();
  }

  private static boolean refuses(FamilyVerifier verifier, Evidence evidence, Instant at) {
    try {
      // Truncated evidence must make the parser throw, so reaching the next line is an error.
      boolean accepted = accepts(verifier, evidence, at);
      throw new IllegalStateException("cut evidence was read, accepted: " + accepted);
    } catch (AttestException e) {
      return true;
    }
  }
}
