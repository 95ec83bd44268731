package network.assay.oracle.node.ingress;

import com.google.protobuf.ByteString;
import io.grpc.stub.StreamObserver;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import network.assay.contracts.wire.EvidenceProbeRequest;
import network.assay.contracts.wire.EvidenceProbeResponse;
import network.assay.contracts.wire.OracleAttestationGrpc;
import network.assay.oracle.node.error.Refusal;
import network.assay.oracle.verify.attest.job.EvidenceProbe;
import network.assay.oracle.verify.attest.job.HardwareRules;

/** Tells an agent whether this oracle's hardware policy accepts its evidence. */
public final class AttestationService extends OracleAttestationGrpc.OracleAttestationImplBase {
  private static final long WAIT_MAX_S = 5;

  private final Optional<HardwareRules> rules;

  /** Callers are anonymous, so together they get at most one core. */
  private final Semaphore turn = new Semaphore(1, true);

  public AttestationService(Optional<HardwareRules> rules) {
    this.rules = rules;
  }

  @Override
  public void checkEvidence(
      EvidenceProbeRequest request, StreamObserver<EvidenceProbeResponse> response) {
    try {
      response.onNext(check(request));
      response.onCompleted();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      response.onError(Refusal.toStatus(e));
    } catch (RuntimeException e) {
      response.onError(Refusal.toStatus(e));
    }
  }

  EvidenceProbeResponse check(EvidenceProbeRequest request) throws InterruptedException {
    boolean containers = request.getContainers();
    Optional<HardwareRules> asked = containers ? rules.flatMap(HardwareRules::containers) : rules;
    if (asked.isEmpty()) {
      return EvidenceProbeResponse.newBuilder()
          .setContainers(containers)
          .setReason(
              containers
                  ? "The oracle has no attestation.containerPolicyFile."
                  : "The oracle has no attestation policy, so no measurement is pinned.")
          .build();
    }
    if (!turn.tryAcquire(WAIT_MAX_S, TimeUnit.SECONDS)) {
      throw Refusal.busy("TOO_MANY_CALLS", "The oracle is checking other evidence. Try again.");
    }
    try {
      Optional<String> objection =
          EvidenceProbe.objection(asked.get(), request.getEvidence().toByteArray());
      return EvidenceProbeResponse.newBuilder()
          .setContainers(containers)
          .setAccepted(objection.isEmpty())
          .setReason(objection.orElse(""))
          .setPolicy(ByteString.copyFrom(asked.get().policy().toArray()))
          .build();
    } finally {
      turn.release();
    }
  }
}
