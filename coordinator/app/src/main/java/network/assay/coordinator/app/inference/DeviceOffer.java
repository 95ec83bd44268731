package network.assay.coordinator.app.inference;

import java.util.Base64;
import java.util.Optional;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.inference.CacheTerms;
import network.assay.contracts.protocol.inference.ConversationTurn;
import network.assay.contracts.protocol.inference.Enclave;
import network.assay.contracts.protocol.inference.InferenceOffer;
import network.assay.contracts.protocol.inference.InferenceRules;
import network.assay.contracts.protocol.inference.InferenceTier;
import network.assay.contracts.protocol.inference.SignedMessage;
import network.assay.contracts.protocol.inference.TokenPrices;
import network.assay.contracts.service.AssayVersion;
import network.assay.contracts.wire.EnclaveEvidence;
import network.assay.contracts.wire.InferenceOfferMessage;
import network.assay.coordinator.app.problem.RefusedException;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.verify.attest.Hashes;

/**
 * An offer whose signature and enclave statement were checked. Consumers and oracles judge the
 * enclave's evidence.
 *
 * @param evidence in Base64, so that all lists share one copy; empty outside a TEE
 * @param evidenceHash the SHA-256 of its bytes, by which clients fetch it
 */
public record DeviceOffer(
    SignedMessage<InferenceOffer> signed,
    String hardware,
    Service service,
    Optional<Enclave> enclave,
    String evidence,
    Bytes32 evidenceHash) {
  private static final int HARDWARE_CHARS_MAX = 128;
  private static final int EVIDENCE_BYTES_MAX = 256 * 1024;
  private static final int WAKE_MAX_S = 86_400;

  /**
   * What the device says about its engine. Each request signs its own rules and tier.
   *
   * @param sealedRules the newest rules version of a sealed request
   * @param contextTokens 0 for the manifest's
   * @param upTo040 whether the agent is of release 0.4.0 or older
   * @param wakeS how long the model's last start took, by the device's word; 0 while it is awake
   */
  public record Service(
      InferenceRules rules,
      int sealedRules,
      int contextTokens,
      String sampler,
      Optional<CacheTerms> cache,
      boolean upTo040,
      int wakeS) {
    static Service read(InferenceOfferMessage message, TokenPrices prices) {
      InferenceTier tier =
          InferenceTier.ofLabel(message.getTier())
              .orElseThrow(() -> invalid("An offer's tier must be full, reduced or empty."));
      if (!message.getSampler().matches("[a-z0-9-]{0,32}")) {
        throw invalid("An offer's sampler must be a short name.");
      }
      InferenceRules rules = InferenceRules.agreed(message.getRules(), tier);
      return new Service(
          rules,
          Math.clamp(message.getSealedRules(), rules.version(), InferenceRules.NEWEST),
          message.getContextTokens(),
          message.getSampler(),
          CacheTerms.stated(message.getCachedPrice(), message.getCacheS(), prices)
              .filter(_ -> message.getRules() >= ConversationTurn.RULES_VERSION),
          AssayVersion.isUpTo040(message.getVersion()),
          Math.clamp(Integer.toUnsignedLong(message.getWakeS()), 0, WAKE_MAX_S));
    }
  }

  public InferenceRules rules() {
    return service.rules();
  }

  public boolean isAsleep() {
    return service.wakeS() > 0;
  }

  public Optional<CacheTerms> cache() {
    return service.cache();
  }

  /** The context that the device serves. */
  int contextTokens(Manifest manifest) {
    return service.contextTokens() > 0
        ? Math.min(manifest.contextTokens(), service.contextTokens())
        : manifest.contextTokens();
  }

  public InferenceOffer terms() {
    return signed.message();
  }

  /** Parses an untrusted offer of this device. */
  static DeviceOffer read(InferenceOfferMessage message, Address device, Eip712Domain domain) {
    SignedMessage<InferenceOffer> signed =
        WireMessages.read(message.getOffer(), InferenceOffer::fromWords)
            .filter(offer ->
                offer.message().device().equals(device) && offer.isSignedBy(domain, device))
            .orElseThrow(() -> invalid("An offer is not signed by device " + device + "."));
    InferenceOffer offer = signed.message();
    String hardware = message.getHardware();
    if (offer.slots() == 0 || offer.inputPrice() < 0 || offer.outputPrice() < 0) {
      throw invalid("An offer needs at least one slot and prices below 2^63.");
    }
    if (hardware.length() > HARDWARE_CHARS_MAX
        || hardware.chars().anyMatch(Character::isISOControl)) {
      throw invalid(
          "The hardware must be one line of at most " + HARDWARE_CHARS_MAX + " characters.");
    }
    if (offer.attestation().isZero()) {
      return new DeviceOffer(
          signed,
          hardware,
          Service.read(message, offer.prices()),
          Optional.empty(),
          "",
          Bytes32.ZERO);
    }
    Enclave enclave = enclave(message.getEnclave(), offer, domain);
    byte[] evidence = message.getEnclave().getEvidence().toByteArray();
    return new DeviceOffer(
        signed,
        hardware,
        Service.read(message, offer.prices()),
        Optional.of(enclave),
        Base64.getEncoder().encodeToString(evidence),
        Bytes32.of(Hashes.sha256(evidence)));
  }

  private static Enclave enclave(
      EnclaveEvidence evidence, InferenceOffer offer, Eip712Domain domain) {
    Enclave enclave = Enclave.fromWords(evidence.getEnclave().toByteArray());
    if (!enclave.digest(domain).equals(offer.attestation())
        || !enclave.device().equals(offer.device())
        || !enclave.model().equals(offer.model())) {
      throw invalid("The enclave statement does not belong to the offer.");
    }
    if (evidence.getEvidence().size() > EVIDENCE_BYTES_MAX) {
      throw invalid("The enclave's evidence exceeds " + EVIDENCE_BYTES_MAX + " bytes.");
    }
    return enclave;
  }

  private static RefusedException invalid(String message) {
    return RefusedException.malformed("INVALID_OFFER", message);
  }
}
