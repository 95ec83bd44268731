package network.assay.oracle.verify.attest.policy;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A policy's rules for one family of evidence.
 *
 * @param grade the grade given to accepted evidence of this family
 * @param tcbStatuses the accepted TCB statuses, as the vendor names them; an empty set accepts none
 * @param advisoriesTolerated the security advisories allowed with an accepted status; if absent,
 *     all are allowed
 * @param tcbEvaluationMin the minimum TCB evaluation data number of DCAP collateral
 * @param accept the accepted reference values. An empty list denies all evidence. If absent,
 *     measurements are not compared, and a claim reports that.
 * @param ageMaxS the maximum age of the evidence by its own timestamp; if absent, unlimited
 * @param nonceRequired whether evidence without the verifier's nonce is denied
 * @param reportDataRequired whether evidence without the expected report data is denied
 * @param expiredRimSigners whether a manifest's signer may have expired; NVIDIA's SDK refuses that
 * @param revocationRequired whether NVIDIA's certificates need OCSP responses
 * @param debugAllowed whether debug mode passes; set only by {@link PolicyDocument#DEBUG_SENTENCE}
 * @param limits numeric limits for the family's verifier; an absent one has a strict default
 */
public record FamilyRules(
    PlatformGrade grade,
    Set<String> tcbStatuses,
    Optional<Set<String>> advisoriesTolerated,
    int tcbEvaluationMin,
    Optional<List<Reference>> accept,
    Optional<Long> ageMaxS,
    boolean nonceRequired,
    boolean reportDataRequired,
    boolean expiredRimSigners,
    boolean revocationRequired,
    boolean debugAllowed,
    Map<String, Long> limits) {

  /** The default TCB statuses, which are safe to accept without reviewing a particular machine. */
  public static final Set<String> STATUSES = Set.of("UpToDate", "SWHardeningNeeded");

  /** The key in {@code limits} for the minimum number of GPU reports that a host must include. */
  public static final String DEVICES_MIN = "devices.min";

  /**
   * A key in {@code limits}. If its value is above 0, the GPUs and NVSwitches in a host's evidence
   * must form one complete multi-GPU board.
   */
  public static final String WHOLE_BOARD = "board.required";

  public FamilyRules {
    tcbStatuses = Set.copyOf(tcbStatuses);
    advisoriesTolerated = advisoriesTolerated.map(Set::copyOf);
    accept = accept.map(List::copyOf);
    limits = Map.copyOf(limits);
  }
}
