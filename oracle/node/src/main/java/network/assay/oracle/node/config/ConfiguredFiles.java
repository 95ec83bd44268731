package network.assay.oracle.node.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.sign.EcdsaSigner;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.KeyFiles;
import network.assay.contracts.service.SigningKeys;
import network.assay.oracle.verify.EvidenceVerifier;
import network.assay.oracle.verify.attest.job.HardwareRules;
import network.assay.oracle.verify.work.ModelRunner;

/** Opens the files that a configuration names. Each method throws {@link ConfigProblem}. */
public final class ConfiguredFiles {
  private ConfiguredFiles() {}

  /** The signing key, from a file or an HSM. */
  public static EcdsaSigner key(OracleConfig config) {
    return SigningKeys.open(
        config.oracleKeyFile(),
        KeyFiles.password(config.oracleKeyPasswordFile(), Optional.empty(), Map.of()));
  }

  public static Deployment deployment(OracleConfig config) {
    return deployment(config.deploymentFile());
  }

  public static Deployment deployment(Path file) {
    try {
      return Deployment.parse(Files.readAllBytes(file));
    } catch (IOException e) {
      throw new ConfigProblem("cannot read the address book " + file + ": " + e.getMessage(), e);
    } catch (ProtocolException e) {
      throw new ConfigProblem("Cannot use the address book " + file + ": " + e.getMessage(), e);
    }
  }

  public static Optional<HardwareRules> hardware(OracleConfig config, Deployment deployment) {
    return config.attestation().map(a -> AttestationLoader.open(a, deployment.chainId()));
  }

  /** A verifier with this node's rules, for use outside a running node. */
  public static EvidenceVerifier verifier(OracleConfig config, ModelRunner models) {
    return new EvidenceVerifier(models, hardware(config, deployment(config)));
  }
}
