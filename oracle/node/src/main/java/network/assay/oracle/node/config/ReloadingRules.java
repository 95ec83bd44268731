package network.assay.oracle.node.config;

import java.util.Arrays;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import network.assay.contracts.protocol.Bytes32;
import network.assay.oracle.verify.Finding;
import network.assay.oracle.verify.attest.AttestException;
import network.assay.oracle.verify.attest.job.EvidencePackage;
import network.assay.oracle.verify.attest.job.HardwareRules;
import network.assay.oracle.verify.attest.job.TeeMachine;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows the policy file for inference, because with f oracles down, a restart of another would
 * stop all sales. Verdicts and hourly reports name their policy, so they keep that of the start.
 * Thread-safe.
 */
final class ReloadingRules implements HardwareRules {
  private static final Logger LOG = LoggerFactory.getLogger(ReloadingRules.class);

  private final HardwareRules atStart;
  private final Supplier<byte[]> file;
  private final Function<byte[], HardwareRules> parser;
  private HardwareRules current;
  private byte[] lastRead = new byte[0];
  private String lastProblem = "";

  ReloadingRules(
      HardwareRules atStart, Supplier<byte[]> file, Function<byte[], HardwareRules> parser) {
    this.atStart = atStart;
    this.file = file;
    this.parser = parser;
    this.current = atStart;
  }

  /** A file that is missing, half written or wrong leaves the last good policy in force. */
  @Override
  public synchronized HardwareRules forInference() {
    try {
      byte[] content = file.get();
      if (!Arrays.equals(content, lastRead)) {
        lastRead = content;
        adopt(parser.apply(content));
      }
    } catch (IllegalArgumentException | AttestException e) {
      String problem = String.valueOf(e.getMessage());
      if (!problem.equals(lastProblem)) {
        LOG.warn("The attestation policy is not reloaded: {}", problem);
      }
      lastProblem = problem;
    }
    return current;
  }

  private void adopt(HardwareRules changed) {
    if (!changed.policy().equals(current.policy())) {
      LOG.info("Attested inference is now verified with policy {}", changed.policy());
    }
    current = changed;
    lastProblem = "";
  }

  @Override
  public Bytes32 policy() {
    return atStart.policy();
  }

  @Override
  public Finding appraise(EvidencePackage evidence, Bytes32 binding) {
    return atStart.appraise(evidence, binding);
  }

  @Override
  public Optional<Bytes32> platform(EvidencePackage evidence, Bytes32 binding) {
    return atStart.platform(evidence, binding);
  }

  @Override
  public Optional<TeeMachine> describe(EvidencePackage evidence, Bytes32 binding) {
    return atStart.describe(evidence, binding);
  }

  @Override
  public Optional<HardwareRules> containers() {
    return atStart.containers();
  }
}
