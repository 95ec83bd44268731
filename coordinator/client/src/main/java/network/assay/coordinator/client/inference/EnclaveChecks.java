package network.assay.coordinator.client.inference;

import java.io.IOException;
import java.time.InstantSource;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.cache.BoundedMap;
import network.assay.contracts.protocol.inference.Enclave;
import network.assay.contracts.protocol.inference.TeeSummary;
import network.assay.oracle.inference.manifest.Manifest;
import network.assay.oracle.inference.manifest.ManifestJson;
import network.assay.oracle.inference.sealed.EnclaveProof;
import network.assay.oracle.inference.sealed.ProofFolder;
import network.assay.oracle.verify.Finding;
import network.assay.oracle.verify.attest.AttestException;
import network.assay.oracle.verify.attest.Hashes;
import network.assay.oracle.verify.attest.job.EvidencePackage;
import network.assay.oracle.verify.attest.job.HardwareRules;
import network.assay.oracle.verify.attest.job.TeeMachine;
import network.assay.oracle.verify.inference.EnclaveCheck;

/**
 * Checks the evidence of offers against the consumer's attestation policy, and stores it for their
 * receipts. Thread-safe.
 */
final class EnclaveChecks {
  private static final int REMEMBERED_MAX = 4_096;

  /** The result for one piece of evidence. The machine is known once any was accepted. */
  private record Verdict(
      Bytes32 evidenceHash,
      boolean wasCurrent,
      Optional<String> cause,
      Optional<TeeMachine> machine) {}

  private final HardwareRules rules;
  private final Eip712Domain domain;
  private final InstantSource clock;
  private final Map<Bytes32, Verdict> verdicts =
      Collections.synchronizedMap(BoundedMap.lru(REMEMBERED_MAX));

  /** For each enclave, when the evidence was made that this process has stored. */
  private final Map<Bytes32, Long> storedAtS =
      Collections.synchronizedMap(BoundedMap.lru(REMEMBERED_MAX));

  EnclaveChecks(HardwareRules rules, Eip712Domain domain, InstantSource clock) {
    this.rules = rules;
    this.domain = domain;
    this.clock = clock;
  }

  /** Why no prompt may be sealed to this offer's enclave. */
  Optional<String> objection(ModelOffer offer) {
    Bytes32 id = offer.signed().message().attestation();
    Optional<Enclave> enclave =
        offer
            .enclave()
            .filter(each -> each.digest(domain).equals(id))
            .filter(each -> each.device().equals(offer.device()))
            .filter(each -> each.model().equals(offer.model()));
    if (enclave.isEmpty()) {
      return Optional.of(
          "An offer does not come from a TEE, which --sealed requires. GET /v1/models lists the models that you can buy sealed.");
    }
    if (offer.evidence().length == 0) {
      return Optional.of("The coordinator has not sent an offer's evidence.");
    }
    return verdict(id, enclave.get(), offer.evidence())
        .cause()
        .map(why -> "Your attestation policy does not accept an offer's evidence: " + why + ".");
  }

  /**
   * A board has hundreds of signatures, so its evidence is checked once. Only its age can change
   * the result, because collateral is judged at the time when the evidence was made.
   */
  private Verdict verdict(Bytes32 id, Enclave enclave, byte[] evidence) {
    long nowS = clock.instant().getEpochSecond();
    Bytes32 hash = Bytes32.of(Hashes.sha256(evidence));
    boolean isCurrent = isCurrent(evidence, nowS);
    Verdict known = verdicts.get(id);
    if (known != null && known.evidenceHash().equals(hash) && known.wasCurrent() == isCurrent) {
      return known;
    }
    Optional<String> cause = cause(EnclaveCheck.check(domain, enclave, evidence, rules, nowS));
    Optional<TeeMachine> machine =
        Optional.ofNullable(known)
            .flatMap(Verdict::machine)
            .or(() ->
                cause.isEmpty()
                    ? rules.describe(EvidencePackage.parse(evidence), id)
                    : Optional.empty());
    Verdict verdict = new Verdict(hash, isCurrent, cause, machine);
    verdicts.put(id, verdict);
    return verdict;
  }

  private static boolean isCurrent(byte[] evidence, long nowS) {
    try {
      return EnclaveCheck.isCurrent(EvidencePackage.parse(evidence).madeAt(), nowS);
    } catch (ProtocolException | AttestException _) {
      return false;
    }
  }

  private static Optional<String> cause(Finding finding) {
    return switch (finding) {
      case Finding.Accepted _ -> Optional.empty();
      case Finding.Rejected why ->
          Optional.of(
              "%s, %.400s, but it expects %.400s".formatted(why.reason(), why.got(), why.want()));
      case Finding.Inconclusive why -> Optional.of("it lacks " + why.missing());
    };
  }

  /**
   * Stores evidence that is valid at the time of a request, unless that has been done. The check is
   * repeated for that time, which may be later than the list's.
   */
  void store(ModelOffer offer, Manifest model, long requestedAtS, ProofFolder folder)
      throws IOException {
    Bytes32 id = offer.signed().message().attestation();
    Long madeAtS = storedAtS.get(id);
    if (madeAtS != null && EnclaveCheck.isCurrent(madeAtS, requestedAtS)) {
      return;
    }
    byte[] evidence = offer.evidence();
    Optional<String> cause =
        cause(
            EnclaveCheck.check(
                domain, offer.enclave().orElseThrow(), evidence, rules, requestedAtS));
    if (cause.isPresent()) {
      verdicts.remove(id);
      throw Errors.invalidResponse("Your attestation policy refuses its evidence: " + cause.get());
    }
    long newAtS = EvidencePackage.parse(evidence).madeAt();
    folder.add(id, newAtS, new EnclaveProof(evidence, ManifestJson.write(model)));
    storedAtS.put(id, newAtS);
  }

  /** What the receipt says about an offer that was accepted. */
  Optional<TeeSummary> summary(ModelOffer offer, Manifest model) {
    return Optional.ofNullable(verdicts.get(offer.signed().message().attestation()))
        .flatMap(Verdict::machine)
        .map(machine -> EnclaveProof.summary(machine, model));
  }
}
