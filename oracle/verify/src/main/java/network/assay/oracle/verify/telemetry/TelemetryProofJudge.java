package network.assay.oracle.verify.telemetry;

import java.util.Optional;
import java.util.stream.LongStream;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.challenge.ChallengeDraws;
import network.assay.contracts.protocol.challenge.ChallengeFacts;
import network.assay.contracts.protocol.telemetry.Readings;
import network.assay.contracts.protocol.telemetry.Schedule;
import network.assay.contracts.protocol.telemetry.score.Device;
import network.assay.contracts.protocol.telemetry.score.ProofJudge;
import network.assay.oracle.verify.attest.AttestException;
import network.assay.oracle.verify.attest.job.EvidencePackage;
import network.assay.oracle.verify.attest.job.HardwareRules;
import network.assay.oracle.verify.challenge.ClassConfirmation;

/**
 * Decides whether an hour is confirmed by a GPU challenge or attested by a TEE.
 *
 * <p>A challenge cannot be precomputed, because its seed comes from the oracles' nonces and the
 * device's address. Each challenge slot draws half of a class's devices at the same moment, and
 * only the last challenge that drew a device confirms its hour. A GPU that answers for many keys
 * can meet the time limit for one in each slot, so it confirms at most 1 + 1/2 + 1/4 + … = 2 keys
 * on average.
 */
public final class TelemetryProofJudge implements ProofJudge {
  /** An honest device goes so many slots without a challenge once in 65,536 times. */
  private static final long CHALLENGE_AGE_MAX_SLOTS = 16;

  private static final long CLOCK_AHEAD_MAX_S = 300;

  private final Schedule schedule;
  private final Eip712Domain committeeDomain;
  private final ChallengeFacts chain;
  private final Optional<HardwareRules> rules;

  /** Without {@code rules} no hour is attested. */
  public TelemetryProofJudge(
      Schedule schedule,
      Eip712Domain committeeDomain,
      ChallengeFacts chain,
      Optional<HardwareRules> rules) {
    this.schedule = schedule;
    this.committeeDomain = committeeDomain;
    this.chain = chain;
    this.rules = rules;
  }

  @Override
  public boolean confirms(Device device, Readings readings, byte[] confirmation) {
    ConfirmationProof proof;
    try {
      proof = ConfirmationProof.decode(device.address(), confirmation);
    } catch (ProtocolException malformed) {
      return false;
    }
    long hour = schedule.hourOf(readings.slot());
    // The signatures come before the block reads, so that a forged profile causes none.
    return proof.profile().deviceClass().equals(device.registeredClass())
        && proof.startedBefore(schedule.hourEndS(hour))
        && ClassConfirmation.judge(
                chain.committeeAt(hour),
                committeeDomain,
                proof.profile(),
                device.address(),
                proof.results())
            .holds()
        && isLastChallenge(proof, device.address(), schedule.hourEndS(hour));
  }

  /** Whether no later challenge slot that ended by {@code endS} drew the device. */
  private boolean isLastChallenge(ConfirmationProof proof, Address device, long endS) {
    long slotS = proof.profile().slotS();
    long lastEnded = endS / slotS - 1;
    return lastEnded - proof.slot() <= CHALLENGE_AGE_MAX_SLOTS
        && LongStream.rangeClosed(proof.slot() + 1, lastEnded)
            .noneMatch(slot ->
                chain
                    .firstBlock(slot * slotS, (slot + 1) * slotS)
                    .filter(beacon -> ChallengeDraws.isDrawn(beacon, slot, device))
                    .isPresent());
  }

  @Override
  public Optional<Bytes32> attests(
      Device device, Readings readings, Bytes32 reportData, byte[] attestation) {
    try {
      EvidencePackage evidence = EvidencePackage.parse(attestation);
      // Collateral is judged at the evidence's own time, so an earlier one could hide a revocation.
      boolean isTimely =
          evidence.madeAt() >= schedule.slotStartS(readings.slot())
              && evidence.madeAt() <= schedule.deadlineS(readings.slot()) + CLOCK_AHEAD_MAX_S;
      return rules.filter(_ -> isTimely).flatMap(policy -> policy.platform(evidence, reportData));
    } catch (ProtocolException | AttestException malformed) {
      return Optional.empty();
    }
  }
}
