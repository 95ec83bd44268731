package network.assay.oracle.node.inference.engines;

import java.util.Locale;
import network.assay.contracts.protocol.inference.InferenceRules;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.workload.Auditor;

/**
 * How this oracle audits a model.
 *
 * @param rule "ratio", "band", or "tee" for a model that is sold sealed only
 * @param problem why a GPU of this machine is not used; usually empty
 */
public record AuditSetup(String device, int contextTokens, String rule, String problem) {

  private static final String TEE = "tee";

  static AuditSetup of(Manifest manifest, Auditor auditor) {
    String rerun = auditor.rules() >= InferenceRules.RATIOS ? "ratio" : "band";
    return new AuditSetup(
        auditor.device().name(),
        Math.min(manifest.contextTokens(), auditor.contextTokens().orElse(Integer.MAX_VALUE)),
        manifest.modelKind().isSealedOnly() ? TEE : rerun,
        auditor.device().problem());
  }

  AuditSetup on(Auditor.Device current) {
    return new AuditSetup(current.name(), contextTokens, rule, current.problem());
  }

  public String describe() {
    if (rule.equals(TEE)) {
      return "on a TEE's evidence alone, for sealed requests only";
    }
    String setup =
        String.format(
            Locale.ROOT, "on %s, up to %,d tokens, by the %s", device, contextTokens, rule);
    return problem.isEmpty()
        ? setup
        : setup
            + ". "
            + problem
            + " Then restart the oracle. To stay on the CPU, set inference.reference.device to cpu.";
  }
}
