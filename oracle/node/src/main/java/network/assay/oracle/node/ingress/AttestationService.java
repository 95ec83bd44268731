package network.assay.oracle.node.ingress;

import com.google.protobuf.ByteString;
import io.grpc.stub.StreamObserver;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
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
  private final Bytes32 noPolicy = Keccak.hashUtf8(UUID.randomUUID().toString());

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
      byte[] evidence = request.getEvidence().toByteArray();
      HardwareRules current = asked.get().forInference();
      Optional<String> objection = EvidenceProbe.objection(current, evidence);
      return EvidenceProbeResponse.newBuilder()
          .setContainers(containers)
          .setAccepted(objection.isEmpty())
          .setReason(objection.orElse(""))
          .setPolicy(ByteString.copyFrom(policyOfJobs(asked.get(), current, evidence).toArray()))
          .build();
    } finally {
      turn.release();
    }
  }

  /**
   * An agent sells jobs once 2f+1 oracles name one policy. Jobs are judged by the policy of this
   * oracle's start, so a machine that only a changed file accepts gets a value that no other oracle
   * names.
   */
  private Bytes32 policyOfJobs(HardwareRules atStart, HardwareRules current, byte[] evidence) {
    boolean isUnchanged = current.policy().equals(atStart.policy());
    return isUnchanged || EvidenceProbe.objection(atStart, evidence).isEmpty()
        ? atStart.policy()
        : noPolicy;
  }
}
