package network.assay.coordinator.client.cli.options;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.LongFunction;
import network.assay.contracts.service.cli.OptionHeading;
import network.assay.coordinator.client.ConsumerException;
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
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Which TEEs the consumer accepts, as options. */
@OptionHeading("Secrecy")
public final class AttestationOptions {
  @Option(
      names = "--attestation-policy",
      paramLabel = "FILE",
      description =
          "Policy that the device's TEE must meet. See docs/reference/attestation-policy.md.")
  private @Nullable Path policy;

  @Option(
      names = "--attestation-simulator-root",
      paramLabel = "FILE",
      description =
          "Trust this simulated TEE's root instead of real hardware. For development "
              + "networks only.")
  private @Nullable Path simulatorRoot;

  @Option(
      names = "--attestation-simulator",
      paramLabel = "SENTENCE",
      description = "The exact sentence that confirms the use of a simulated TEE.")
  private String simulator = "";

  public boolean hasPolicy() {
    return policy != null;
  }

  public boolean isSimulated() {
    return simulatorRoot != null;
  }

  /** The rules of the policy, by chain id. */
  public LongFunction<HardwareRules> rules() {
    Path file = policy;
    if (file == null) {
      throw new ConsumerException(
          "MISSING_OPTION",
          "Give --attestation-policy FILE to choose which TEEs may read the input (see docs/reference/attestation-policy.md).");
    }
    return rules(file);
  }

  private LongFunction<HardwareRules> rules(Path file) {
    try {
      PolicyDocument document = PolicyParser.parse(read(file, PolicyParser.BYTES_MAX));
      return chainId -> rules(file, document, anchors(chainId));
    } catch (AttestException e) {
      throw badPolicy(file, e);
    }
  }

  private static HardwareRules rules(Path file, PolicyDocument document, TrustAnchors anchors) {
    try {
      return new DocumentRules(Verifiers.all(), anchors, document);
    } catch (AttestException e) {
      throw badPolicy(file, e);
    }
  }

  private static ConsumerException badPolicy(Path file, AttestException e) {
    return new ConsumerException("BAD_POLICY", file + ": " + e.getMessage(), e);
  }

  private TrustAnchors anchors(long chainId) {
    Path root = simulatorRoot;
    if (root == null) {
      return TrustAnchors.production();
    }
    try {
      Simulator.require(simulator, chainId);
      return Simulator.anchors(SavedFile.content(read(root, Cert.BYTES_MAX)));
    } catch (IllegalArgumentException e) {
      throw new ConsumerException("SIMULATOR_REFUSED", String.valueOf(e.getMessage()), e);
    }
  }

  private static byte[] read(Path file, int bytesMax) {
    try {
      if (Files.size(file) > bytesMax) {
        throw new ConsumerException("TOO_LONG", file + " is larger than " + bytesMax + " bytes.");
      }
      return Files.readAllBytes(file);
    } catch (IOException e) {
      throw ConsumerException.unreadable(file, e);
    }
  }
}
