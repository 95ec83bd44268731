package network.assay.oracle.verify.attest;

import java.util.Map;
import java.util.Set;

/** The acceptance rules for each family of evidence. A family without rules is not accepted. */
public record Policy(Map<Family, Rules> families) {

  /**
   * The rules for one family.
   *
   * @param measurements the accepted lower-case hex values by measurement name. An absent name is
   *     not checked, and a name with an empty set accepts nothing.
   * @param tcbStatuses the accepted TCB statuses, as the vendor names them; empty accepts none
   * @param tcbEvaluationMin the lowest TCB evaluation data number of DCAP collateral, or 0 for any
   * @param debugAllowed whether evidence in debug mode is accepted
   * @param limits numeric limits that the family's verifier documents, such as "vmpl.max",
   *     "tcb.snp.min" or "age.seconds.max". The verifier has a default for each.
   */
  public record Rules(
      Map<String, Set<String>> measurements,
      Set<String> tcbStatuses,
      int tcbEvaluationMin,
      boolean debugAllowed,
      Map<String, Long> limits) {

    public Rules {
      measurements = Map.copyOf(measurements);
      tcbStatuses = Set.copyOf(tcbStatuses);
      limits = Map.copyOf(limits);
    }

    public Rules(
        Map<String, Set<String>> measurements,
        Set<String> tcbStatuses,
        int tcbEvaluationMin,
        boolean debugAllowed) {
      this(measurements, tcbStatuses, tcbEvaluationMin, debugAllowed, Map.of());
    }
  }

  private static final Rules NOTHING = new Rules(Map.of(), Set.of(), Integer.MAX_VALUE, false);

  public Policy {
    families = Map.copyOf(families);
  }

  /** Returns the family's rules. A family without rules gets rules that accept no TCB status. */
  public Rules rules(Family family) {
    return families.getOrDefault(family, NOTHING);
  }

  /** Whether the policy has rules for this family. Evidence of any other family is rejected. */
  public boolean names(Family family) {
    return families.containsKey(family);
  }

  /**
   * Returns the default policy, which covers every family. The TCB must be up to date or need only
   * software hardening, and debug mode is rejected. The caller must add the measurements to check.
   */
  public static Policy production() {
    Map<Family, Rules> rules = new java.util.EnumMap<>(Family.class);
    for (Family family : Family.values()) {
      rules.put(family, new Rules(Map.of(), Set.of("UpToDate", "SWHardeningNeeded"), 0, false));
    }
    return new Policy(rules);
  }
}
