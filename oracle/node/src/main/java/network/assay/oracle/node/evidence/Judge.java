package network.assay.oracle.node.evidence;

import network.assay.oracle.verify.Assessment;
import network.assay.oracle.verify.EvidenceCase;

/**
 * Verifies a job's evidence, normally with {@code EvidenceVerifier::assess}. It runs outside the
 * event loop, may take as long as the re-run, and must be deterministic.
 */
@FunctionalInterface
public interface Judge {
  Assessment assess(EvidenceCase evidence);
}
