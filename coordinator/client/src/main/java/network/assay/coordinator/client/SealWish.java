package network.assay.coordinator.client;

import java.util.Optional;
import java.util.function.LongFunction;
import network.assay.oracle.verify.attest.job.HardwareRules;

/**
 * Specifies the key to which a container's input is sealed. The coordinator and the oracles always
 * see only ciphertext.
 *
 * @param rules maps a chain id to the TEE policy that a device must pass; if empty, the device's
 *     signature is enough, and its provider can read the input
 */
public record SealWish(Optional<LongFunction<HardwareRules>> rules) {
  /** Seals the input to the key of any device that gets the job. */
  public static final SealWish TO_DEVICE = new SealWish(Optional.empty());

  /** Seals the input only to a key inside a TEE that passes these rules. */
  public static SealWish attested(LongFunction<HardwareRules> rules) {
    return new SealWish(Optional.of(rules));
  }
}
