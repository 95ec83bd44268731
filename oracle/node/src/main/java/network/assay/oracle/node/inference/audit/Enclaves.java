package network.assay.oracle.node.inference.audit;

import java.time.InstantSource;
import java.util.Optional;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.inference.Enclave;
import network.assay.contracts.protocol.inference.InferenceWindow;
import network.assay.contracts.wire.EnclaveEvidence;
import network.assay.oracle.node.error.Refusal;
import network.assay.oracle.verify.Finding;
import network.assay.oracle.verify.attest.job.HardwareRules;
import network.assay.oracle.verify.inference.EnclaveCheck;
import org.springframework.util.ConcurrentLruCache;

/** Applies this oracle's hardware policy to attested windows. Thread-safe. */
public final class Enclaves {
  private static final int ACCEPTED_MAX = 128;
  private static final long ACCEPTED_AGE_MAX_S = 600;

  private final Eip712Domain domain;
  private final Optional<HardwareRules> rules;
  private final InstantSource clock;
  private final ConcurrentLruCache<Check, Enclave> accepted =
      new ConcurrentLruCache<>(ACCEPTED_MAX, this::check);

  /** Evidence is appraised once per period, not once per window. */
  private record Check(EnclaveEvidence evidence, long period) {}

  public Enclaves(Eip712Domain domain, Optional<HardwareRules> rules, InstantSource clock) {
    this.domain = domain;
    this.rules = rules;
    this.clock = clock;
  }

  /** The window's enclave, or empty if it names none. Refuses evidence that is not accepted. */
  Optional<Enclave> accept(InferenceWindow window, EnclaveEvidence evidence) {
    if (window.attestation().equals(Bytes32.ZERO)) {
      return Optional.empty();
    }
    Enclave enclave = accepted.get(new Check(evidence, nowS() / ACCEPTED_AGE_MAX_S));
    if (!enclave.digest(domain).equals(window.attestation())
        || !enclave.device().equals(window.device())
        || !enclave.model().equals(window.model())) {
      throw Refusal.invalid(
          "WRONG_ENCLAVE", "The enclave is not that of this window, device and model.");
    }
    return Optional.of(enclave);
  }

  private Enclave check(Check check) {
    HardwareRules policy =
        rules
            .map(HardwareRules::forInference)
            .orElseThrow(() ->
                Refusal.notNow(
                    "NO_HARDWARE_POLICY",
                    "This oracle has no hardware policy for attested windows."));
    Enclave enclave = Enclave.fromWords(check.evidence().getEnclave().toByteArray());
    byte[] evidence = check.evidence().getEvidence().toByteArray();
    return switch (EnclaveCheck.check(domain, enclave, evidence, policy, nowS())) {
      case Finding.Accepted _ -> enclave;
      case Finding.Rejected why ->
          throw Refusal.invalid(
              "ENCLAVE_REJECTED",
              "The hardware policy rejects the evidence (%s). It expects %s, but found %s."
                  .formatted(why.reason(), why.want(), why.got()));
      case Finding.Inconclusive why ->
          throw Refusal.notNow(
              "ENCLAVE_UNDECIDED",
              "The evidence cannot be verified without " + why.missing() + ".");
    };
  }

  private long nowS() {
    return clock.instant().getEpochSecond();
  }
}
