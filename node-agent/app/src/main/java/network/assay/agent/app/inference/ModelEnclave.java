package network.assay.agent.app.inference;

import com.google.protobuf.ByteString;
import java.security.SecureRandom;
import java.util.Optional;
import network.assay.agent.execute.PortException;
import network.assay.agent.execute.Tee;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ResultSealing;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.inference.Enclave;
import network.assay.contracts.protocol.inference.InferenceResponse;
import network.assay.contracts.protocol.inference.Payload;
import network.assay.contracts.protocol.inference.PayloadSealing;
import network.assay.contracts.protocol.inference.internal.ScopedPayload;
import network.assay.contracts.wire.EnclaveEvidence;
import network.assay.oracle.verify.inference.EnclaveCheck;

/** The keys of one model inside a TEE. The secrets exist only in this object. */
final class ModelEnclave {
  private static final long EVIDENCE_RENEWAL_MS = 3_600_000;

  private final Context context;
  private final Tee tee;
  private final Secp256k1.PrivateKey signingKey;
  private final Bytes32 sealSecret;
  private final Enclave statement;
  private final Bytes32 id;
  private volatile EnclaveEvidence evidence = EnclaveEvidence.getDefaultInstance();
  private volatile long attestedAtMs;

  /** Generates the keys; {@link #attest} must follow. */
  ModelEnclave(Context context, Tee tee, Bytes32 model) {
    SecureRandom random = new SecureRandom();
    byte[] secret = new byte[Bytes32.SIZE];
    random.nextBytes(secret);
    this.context = context;
    this.tee = tee;
    this.signingKey = Secp256k1.PrivateKey.of(secret);
    this.sealSecret = ResultSealing.newSecret(random);
    this.statement =
        new Enclave(
            context.device(), model, signingKey.address(), ResultSealing.publicKey(sealSecret));
    this.id = statement.digest(context.domain());
  }

  /**
   * Asks the hardware for new evidence if there is none from the last hour. Evidence from before or
   * during a refusal may have the refusal's cause, such as a missing manifest, so it is not
   * offered.
   */
  void attest() throws PortException {
    if (tee.obstacle().isPresent()) {
      attestedAtMs = 0;
      return;
    }
    long nowMs = context.clock().wallMs();
    if (nowMs - attestedAtMs < EVIDENCE_RENEWAL_MS) {
      return;
    }
    byte[] quote = tee.attest(id, 0).evidence();
    if (quote.length > EnclaveCheck.EVIDENCE_BYTES_MAX) {
      throw new PortException(
          "The TEE's evidence has %d bytes, but oracles accept at most %d."
              .formatted(quote.length, EnclaveCheck.EVIDENCE_BYTES_MAX));
    }
    EnclaveEvidence fresh =
        EnclaveEvidence.newBuilder()
            .setEnclave(ByteString.copyFrom(statement.words()))
            .setEvidence(ByteString.copyFrom(quote))
            .build();
    context.journal().putEnclave(id, fresh, nowMs);
    evidence = fresh;
    attestedAtMs = nowMs;
  }

  /** Whether the evidence will still be accepted when a response signed now is certified. */
  boolean isAttested() {
    return tee.obstacle().isEmpty()
        && context.clock().wallMs() - attestedAtMs < EnclaveCheck.AGE_MAX_S * 1_000 / 2;
  }

  /** Why the oracles do not accept this machine's evidence. */
  Optional<String> refusal() {
    return tee.obstacle();
  }

  Bytes32 id() {
    return id;
  }

  EnclaveEvidence evidence() {
    return evidence;
  }

  ByteString countersign(InferenceResponse response) {
    return ByteString.copyFrom(response.sign(context.domain(), signingKey).toArray());
  }

  Payload open(Bytes32 request, byte[] sealed) {
    return PayloadSealing.open(sealSecret, request, sealed);
  }

  ScopedPayload openScoped(Bytes32 request, byte[] sealed) {
    return ScopedPayload.open(sealSecret, request, sealed);
  }
}
