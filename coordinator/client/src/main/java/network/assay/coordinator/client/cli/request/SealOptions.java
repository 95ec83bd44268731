package network.assay.coordinator.client.cli.request;

import java.util.Optional;
import network.assay.contracts.service.cli.OptionHeading;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.SealWish;
import network.assay.coordinator.client.cli.options.AttestationOptions;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command-line options for sealing a container's input. */
@OptionHeading("Secrecy")
final class SealOptions {
  private static final String DEVICE = "device";
  private static final String ATTESTED = "attested";

  @Option(
      names = "--seal",
      paramLabel = "FOR",
      description = {
        "Encrypt a container's input so that the coordinator and the oracles cannot read it.",
        "device: encrypt to the job's device, whose owner can read the input.",
        "attested: encrypt only to a TEE that your --attestation-policy accepts."
      })
  private @Nullable String reader;

  @Mixin private AttestationOptions attestation = new AttestationOptions();

  /**
   * Returns how to encrypt the input, or empty to leave it unencrypted.
   *
   * @param attested whether the specification requires encryption to a TEE
   */
  Optional<SealWish> toWish(boolean attested) {
    if (reader != null && !reader.equals(DEVICE) && !reader.equals(ATTESTED)) {
      throw new ConsumerException(
          "UNKNOWN_READER", "--seal must be device or attested, not " + reader + ".");
    }
    boolean toDevice = DEVICE.equals(reader);
    if (!attested && reader == null) {
      if (attestation.hasPolicy()) {
        throw new ConsumerException(
            "MISSING_OPTION",
            "--attestation-policy applies to sealed inputs. Add --seal attested.");
      }
      return Optional.empty();
    }
    if (!attested && toDevice) {
      return Optional.of(SealWish.TO_DEVICE);
    }
    if (attested && toDevice) {
      throw new ConsumerException(
          "SEAL_TOO_WEAK",
          "The specification requires inputs sealed to a TEE. Omit --seal device.");
    }
    return Optional.of(SealWish.attested(attestation.rules()));
  }
}
