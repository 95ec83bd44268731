package network.assay.oracle.tools.conformance;

import java.util.Set;

/**
 * Separates policy checks, such as the ban on debug mode, from checks that evidence is authentic.
 */
final class Expected {
  private static final Set<String> CHOICES =
      Set.of("debug", "vmpl", "tcb.status", "measurements", "policy.debug", "policy.grade");

  private Expected() {}

  static boolean isPolicy(String claim) {
    return CHOICES.contains(claim)
        || claim.startsWith("policy.")
        || claim.endsWith(".debug")
        || claim.startsWith("td.attributes")
        || claim.contains("sept-ve");
  }
}
