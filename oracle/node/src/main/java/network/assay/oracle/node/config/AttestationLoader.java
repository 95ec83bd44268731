package network.assay.oracle.node.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import network.assay.contracts.service.ConfigProblem;
import network.assay.oracle.verify.attest.Anchor;
import network.assay.oracle.verify.attest.AttestException;
import network.assay.oracle.verify.attest.TrustAnchors;
import network.assay.oracle.verify.attest.compose.Verifiers;
import network.assay.oracle.verify.attest.job.DocumentRules;
import network.assay.oracle.verify.attest.job.HardwareRules;
import network.assay.oracle.verify.attest.job.Simulator;
import network.assay.oracle.verify.attest.policy.PolicyDocument;
import network.assay.oracle.verify.attest.policy.PolicyParser;
import network.assay.oracle.verify.attest.wire.SavedFile;
import network.assay.oracle.verify.attest.x509.Cert;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Loads and validates the attestation rules that a configuration names. */
public final class AttestationLoader {
  private static final Logger LOG = LoggerFactory.getLogger(AttestationLoader.class);

  private static final int ROOTS_MAX = 64;
  private static final int ROOTS_BYTES_MAX = 256 << 10;

  private AttestationLoader() {}

  /**
   * Loads the trusted root certificates and the attestation policy. A TEE simulator's root is
   * accepted only if the {@code simulator} setting contains a fixed confirmation sentence. That
   * root replaces the vendors' roots, so real and simulated TEEs are never mixed.
   *
   * @throws ConfigProblem if the settings or their files are invalid
   */
  public static HardwareRules open(OracleConfig.Attestation config, long chainId) {
    try {
      TrustAnchors anchors = anchors(config, chainId);
      HardwareRules rules =
          new DocumentRules(
              Verifiers.all(),
              anchors,
              policy(config.policyFile()),
              config.containerPolicyFile().map(AttestationLoader::policy));
      LOG.info("grade ATTESTED is verified with policy {}", rules.policy());
      rules
          .containers()
          .ifPresent(
              own -> LOG.info("Attested containers are verified with policy {}", own.policy()));
      return new ReloadingRules(
          rules,
          () -> read(config.policyFile(), PolicyParser.BYTES_MAX),
          content -> new DocumentRules(Verifiers.all(), anchors, PolicyParser.parse(content)));
    } catch (IllegalArgumentException | AttestException e) {
      throw new ConfigProblem("attestation: " + e.getMessage(), e);
    }
  }

  private static PolicyDocument policy(Path file) {
    return PolicyParser.parse(read(file, PolicyParser.BYTES_MAX));
  }

  private static TrustAnchors anchors(OracleConfig.Attestation config, long chainId) {
    if (config.simulatorRootFile().isEmpty()) {
      if (config.simulator().isPresent()) {
        throw new IllegalArgumentException("'simulator' also needs 'simulatorRootFile'.");
      }
      return withTpmRoots(config);
    }
    if (!config.tpmRoots().isEmpty()) {
      throw new IllegalArgumentException("Set either 'tpmRoots' or a simulator, not both.");
    }
    Simulator.require(config.simulator().orElse(""), chainId);
    TrustAnchors simulated =
        Simulator.anchors(
            SavedFile.content(read(config.simulatorRootFile().get(), Cert.BYTES_MAX)));
    LOG.warn(
        "THIS ORACLE BELIEVES A SIMULATED TEE (root SHA-256 {}): attested means nothing on this network",
        simulated.of(Anchor.INTEL_SGX).getFirst().sha256());
    return simulated;
  }

  /** Returns the pinned vendor roots, plus the configured roots, which apply only to TPM keys. */
  private static TrustAnchors withTpmRoots(OracleConfig.Attestation config) {
    TrustAnchors production = TrustAnchors.production();
    TrustAnchors.Builder builder = TrustAnchors.builder();
    for (Anchor anchor : Anchor.values()) {
      production.of(anchor).forEach(root -> builder.trust(anchor, root));
    }
    for (Path file : config.tpmRoots()) {
      List<Cert> roots = Cert.parseAll(SavedFile.content(read(file, ROOTS_BYTES_MAX)), ROOTS_MAX);
      if (roots.isEmpty()) {
        throw new IllegalArgumentException(file + " contains no certificates.");
      }
      for (Cert root : roots) {
        if (!root.isCa()) {
          throw new IllegalArgumentException(
              file + " must contain only root certificates, but contains " + root + ".");
        }
        LOG.info("TPM keys under {} are believed (SHA-256 {})", root, root.sha256());
        builder.trust(Anchor.TPM_CONFIGURED, root);
      }
    }
    return builder.build();
  }

  private static byte[] read(Path file, int bytesMax) {
    try {
      if (Files.size(file) > bytesMax) {
        throw new IllegalArgumentException(
            "%s has %s bytes, but the limit is %s.".formatted(file, Files.size(file), bytesMax));
      }
      return Files.readAllBytes(file);
    } catch (IOException e) {
      throw new IllegalArgumentException("Cannot read " + file + ": " + e, e);
    }
  }
}
