package network.assay.oracle.verify.challenge;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.ChallengeResult;
import network.assay.contracts.protocol.ClassProfile;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.Signature;
import network.assay.oracle.verify.Finding;

/** Checks whether oracles' signed results confirm a device's GPU class. Anyone can run it. */
public final class ClassConfirmation {

  public record SignedResult(ChallengeResult result, Signature signature) {}

  private ClassConfirmation() {}

  /**
   * Decides whether the oracles' results of one challenge confirm the device's GPU class.
   *
   * @param domain the EIP-712 domain of the OracleCommittee
   * @param results at most one result per oracle of the committee, all for the same commitment
   * @return accepted if the median time fits the class; inconclusive if fewer than 2f+1 oracles
   *     found the work correct; rejected if the time does not fit or a result is invalid
   */
  public static Finding judge(
      Committee committee,
      Eip712Domain domain,
      ClassProfile profile,
      Address device,
      List<SignedResult> results) {
    Set<Address> heard = new HashSet<>();
    for (SignedResult one : results) {
      ChallengeResult result = one.result();
      Finding finding = belongs(committee, profile, device, results.getFirst().result(), result);
      if (!finding.holds()) {
        return finding;
      }
      Optional<Address> signer = Secp256k1.recover(result.digest(domain), one.signature());
      if (signer.isEmpty() || committee.indexOf(signer.get()) < 0 || !heard.add(signer.get())) {
        return Finding.rejected("WRONG_SIGNER", signer, "another oracle of the committee");
      }
    }
    List<Long> times =
        results.stream()
            .map(SignedResult::result)
            .filter(result -> result.code() == ChallengeResult.HOLDS)
            .map(ChallengeResult::workMs)
            .toList();
    if (times.size() < committee.quorum()) {
      return Finding.inconclusive(
          committee.quorum() + " oracles that found it right, got " + times.size());
    }
    return rate(profile, ClassBounds.median(times));
  }

  private static Finding rate(ClassProfile profile, long medianMs) {
    ClassBounds bounds = ClassBounds.of(profile, medianMs);
    return switch (bounds) {
      case FULL, REDUCED ->
          Finding.accepted("the class at " + bounds + " rate: " + medianMs + " ms");
      case TOO_SLOW, TOO_FAST ->
          Finding.rejected(
              bounds.name(), medianMs + " ms", "about " + profile.workMs() + " ms of this class");
    };
  }

  private static Finding belongs(
      Committee committee,
      ClassProfile profile,
      Address device,
      ChallengeResult first,
      ChallengeResult result) {
    boolean same =
        result.epoch() == committee.epoch()
            && result.device().equals(device)
            && result.profile().equals(profile.structHash())
            && result.slot() == first.slot()
            && result.commitHash().equals(first.commitHash());
    return same
        ? Finding.accepted("a result of this challenge")
        : Finding.rejected(
            "OTHER_CHALLENGE", result.commitHash(), "results of one challenge of this device");
  }
}
