package network.assay.oracle.tools.attest;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.preflight.PolicyChecks;
import network.assay.oracle.verify.attest.Anchor;
import network.assay.oracle.verify.attest.AttestException;
import network.assay.oracle.verify.attest.TrustAnchors;
import network.assay.oracle.verify.attest.compose.Verifiers;
import network.assay.oracle.verify.attest.job.DocumentRules;
import network.assay.oracle.verify.attest.job.HardwareRules;
import network.assay.oracle.verify.attest.job.Simulator;
import network.assay.oracle.verify.attest.policy.PolicyParser;
import network.assay.oracle.verify.attest.wire.SavedFile;
import network.assay.oracle.verify.attest.x509.Cert;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The policy and the roots by which a command judges a TEE's evidence. */
public final class PolicyOptions {
  private static final int ROOTS_MAX = 64;
  private static final int ROOTS_BYTES_MAX = 256 << 10;

  @Option(
      names = "--attestation-policy",
      paramLabel = "FILE",
      description = "The attestation policy that the evidence of TEEs must meet.")
  private @Nullable Path policy;

  @Option(
      names = "--attestation-tpm-root",
      paramLabel = "FILE",
      description = "A file of TPM roots to trust.")
  private List<Path> tpmRoots = new ArrayList<>();

  @Option(
      names = "--attestation-simulator-root",
      paramLabel = "FILE",
      description = "The root of a development network's simulated TEE.")
  private @Nullable Path simulatorRoot;

  @Option(
      names = "--attestation-simulator",
      paramLabel = "SENTENCE",
      description = "The exact sentence that confirms the use of a simulated TEE.")
  private String simulator = "";

  public boolean hasPolicy() {
    return policy != null;
  }

  /** One sentence for each entry of the policy that does not identify an application. */
  public List<String> broadEntries() {
    return policy == null ? List.of() : PolicyChecks.of(policy);
  }

  public Optional<HardwareRules> rules(long chainId) {
    try {
      return Optional.ofNullable(policy)
          .map(file -> PolicyParser.parse(read(file, PolicyParser.BYTES_MAX)))
          .map(document -> new DocumentRules(Verifiers.all(), anchors(chainId), document));
    } catch (AttestException | IllegalArgumentException e) {
      throw new ConfigProblem("The attestation settings are not valid: " + e.getMessage(), e);
    }
  }

  private TrustAnchors anchors(long chainId) {
    if (simulatorRoot != null) {
      Simulator.require(simulator, chainId);
      return Simulator.anchors(SavedFile.content(read(simulatorRoot, ROOTS_BYTES_MAX)));
    }
    TrustAnchors.Builder anchors = TrustAnchors.builder();
    for (Anchor anchor : Anchor.values()) {
      TrustAnchors.production().of(anchor).forEach(root -> anchors.trust(anchor, root));
    }
    for (Path file : tpmRoots) {
      roots(file).forEach(root -> anchors.trust(Anchor.TPM_CONFIGURED, root));
    }
    return anchors.build();
  }

  private static List<Cert> roots(Path file) {
    return Cert.parseAll(SavedFile.content(read(file, ROOTS_BYTES_MAX)), ROOTS_MAX);
  }

  private static byte[] read(Path file, int bytesMax) {
    try (InputStream in = Files.newInputStream(file)) {
      byte[] bytes = in.readNBytes(bytesMax + 1);
      if (bytes.length > bytesMax) {
        throw new ConfigProblem(file + " is larger than " + bytesMax + " bytes.");
      }
      return bytes;
    } catch (IOException e) {
      throw new ConfigProblem("Cannot read " + file + ". Check that it is a readable file.", e);
    }
  }
}
