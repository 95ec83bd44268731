package network.assay.oracle.node.challenge;

import java.util.Map;
import java.util.Optional;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ChallengeCommit;
import network.assay.contracts.protocol.ChallengeNonce;
import network.assay.contracts.protocol.ClassProfile;
import network.assay.contracts.protocol.Signature;

/**
 * The state of one device's GPU challenge in one slot.
 *
 * @param drawSeed this oracle's seed, kept secret until the device has committed
 * @param startedMs the monotonic time at which this oracle saw the slot begin
 * @param answer the device's commitment, or empty until it arrives
 * @param judged the number of openings submitted so far
 */
record Attempt(
    ClassProfile profile,
    ChallengeNonce nonce,
    Signature signature,
    Bytes32 drawSeed,
    long startedMs,
    Optional<Answer> answer,
    int judged) {

  /**
   * The commitment received from the device.
   *
   * @param drawCommits the hash of each oracle's secret sampling seed, taken from its nonce message
   * @param cameMs the monotonic time of arrival
   */
  record Answer(ChallengeCommit commit, Map<Address, Bytes32> drawCommits, long cameMs) {
    Answer {
      drawCommits = Map.copyOf(drawCommits);
    }
  }

  Attempt answered(Answer by) {
    return new Attempt(profile, nonce, signature, drawSeed, startedMs, Optional.of(by), judged);
  }

  Attempt judgedAgain() {
    return new Attempt(profile, nonce, signature, drawSeed, startedMs, answer, judged + 1);
  }

  long workMs() {
    return answer.map(by -> by.cameMs() - startedMs).orElse(0L);
  }
}
