package network.assay.coordinator.client;

import java.time.InstantSource;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.Function;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.content.InputKey;
import network.assay.oracle.verify.Finding;
import network.assay.oracle.verify.attest.AttestException;
import network.assay.oracle.verify.attest.job.EvidencePackage;
import network.assay.oracle.verify.attest.job.HardwareRules;

/**
 * Checks a device's public encryption key before an input is encrypted to it. The key needs a valid
 * signature and expiry, and TEE evidence if the consumer requested that. Anything unverifiable is
 * rejected.
 */
final class InputKeyCheck {
  /** The key must remain valid long enough to place the order. */
  private static final long MARGIN_S = 60;

  /** Limits the damage from a stolen key. An agent's own keys last two hours. */
  private static final long LIFE_MAX_S = 86_400;

  /** How far the device's clock may be ahead of ours. */
  private static final long AHEAD_MAX_S = 300;

  private final Deployment deployment;
  private final InstantSource clock;

  InputKeyCheck(Deployment deployment, InstantSource clock) {
    this.deployment = deployment;
    this.clock = clock;
  }

  /** An input key and its signature, as received and not yet verified. */
  record Offered(InputKey key, Signature signature) {}

  Bytes32 digest(Offered offered) {
    return offered.key().digest(deployment.marketDomain());
  }

  /**
   * Returns why the key must not be used, or empty if it is acceptable.
   *
   * @param evidence fetches the untrusted TEE evidence for the key with the given digest
   */
  Optional<String> refusal(Offered offered, SealWish wish, Function<Bytes32, byte[]> evidence) {
    Bytes32 digest = digest(offered);
    InputKey key = offered.key();
    if (!Secp256k1.recover(digest, offered.signature()).equals(Optional.of(key.device()))) {
      return Optional.of("the key is not signed by the device");
    }
    long nowS = clock.instant().getEpochSecond();
    if (key.validUntil() < nowS + MARGIN_S || key.validUntil() > nowS + LIFE_MAX_S) {
      return Optional.of(
          "the key is stale: it must expire %d to %d s from now, not %d s; check this machine's clock, or try again in a minute"
              .formatted(MARGIN_S, LIFE_MAX_S, key.validUntil() - nowS));
    }
    return wish.rules()
        .flatMap(
            rules -> unproved(rules.apply(deployment.chainId()), digest, evidence.apply(digest)));
  }

  private Optional<String> unproved(HardwareRules rules, Bytes32 digest, byte[] section) {
    if (section.length < 2 || section[0] == 0) {
      return Optional.of("it shows no evidence of a TEE");
    }
    try {
      EvidencePackage shown = EvidencePackage.parse(Arrays.copyOfRange(section, 1, section.length));
      long ageS = clock.instant().getEpochSecond() - shown.madeAt();
      if (ageS > LIFE_MAX_S || ageS < -AHEAD_MAX_S) {
        return Optional.of(
            "its evidence is stale: it may be at most %d s old, but is %d s old"
                .formatted(LIFE_MAX_S, ageS));
      }
      Finding finding = rules.appraise(shown, InputKey.reportData(digest));
      return finding.holds()
          ? Optional.empty()
          : Optional.of("your policy does not accept its evidence: " + finding);
    } catch (ProtocolException | AttestException e) {
      return Optional.of("its evidence is unusable: " + e.getMessage());
    }
  }
}
