package network.assay.oracle.verify.attest.policy;

import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import network.assay.oracle.verify.attest.Family;
import network.assay.oracle.verify.attest.Hashes;
import network.assay.oracle.verify.attest.Policy;

/**
 * A relying party's policy. The format is in docs/reference/attestation-policy.md; parsed by {@link
 * PolicyParser}.
 *
 * @param name a human-readable name, shown in claims
 * @param id the SHA-256 of the document in lower-case hex, or of the name if there is no document
 * @param gradeMin the minimum grade; families with a lower grade are denied
 * @param families rules by family; a family that is not named is denied
 */
public record PolicyDocument(
    String name, String id, PlatformGrade gradeMin, Map<Family, FamilyRules> families) {

  /**
   * The sentence that a policy must contain to allow debug mode, so that it is a deliberate choice.
   */
  public static final String DEBUG_SENTENCE =
      "accept evidence in debug mode, whose memory the host can read";

  public PolicyDocument {
    EnumMap<Family, FamilyRules> copy = new EnumMap<>(Family.class);
    copy.putAll(families);
    families = Collections.unmodifiableMap(copy);
  }

  /**
   * Returns the command line's default policy. It checks signatures, chains, TCB status, debug mode
   * and revocation for every family of evidence. It sets no age limit, and it does not compare
   * measurements, so oracles must not use it.
   */
  public static PolicyDocument commandLineDefault() {
    EnumMap<Family, FamilyRules> families = new EnumMap<>(Family.class);
    for (Family family : Family.values()) {
      families.put(
          family,
          new FamilyRules(
              PlatformGrade.ofFamily(family),
              FamilyRules.STATUSES,
              Optional.empty(),
              0,
              Optional.empty(),
              Optional.empty(),
              false,
              false,
              false,
              true,
              false,
              limits(family)));
    }
    String name = "assay/default/v1";
    return new PolicyDocument(
        name,
        Hashes.sha256Hex(name.getBytes(java.nio.charset.StandardCharsets.UTF_8)),
        PlatformGrade.NONE,
        families);
  }

  /**
   * Returns the default policy's limits. They allow every SNP privilege level (VMPL), because
   * common tools request reports at VMPL 1. An explicit policy allows only VMPL 0 by default.
   */
  private static Map<String, Long> limits(Family family) {
    return family == Family.SNP ? Map.of("vmpl.max", 3L) : Map.of();
  }

  public Policy toPolicy() {
    EnumMap<Family, Policy.Rules> rules = new EnumMap<>(Family.class);
    families.forEach((family, asked) ->
        rules.put(
            family,
            new Policy.Rules(
                named(asked),
                asked.tcbStatuses(),
                asked.tcbEvaluationMin(),
                asked.debugAllowed(),
                asked.limits())));
    return new Policy(rules);
  }

  /** Collects the TPM attestation keys named in the policy, which the TPM verifier then trusts. */
  private static Map<String, Set<String>> named(FamilyRules asked) {
    Set<String> keys = new TreeSet<>();
    for (Reference reference : asked.accept().orElse(List.of())) {
      if (reference.facts().get("ak") instanceof Reference.OneOf one) {
        keys.addAll(one.values());
      }
    }
    return keys.isEmpty() ? Map.of() : Map.of("ak", keys);
  }
}
