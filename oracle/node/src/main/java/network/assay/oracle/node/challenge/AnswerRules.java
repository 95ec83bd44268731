package network.assay.oracle.node.challenge;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ChallengeCommit;
import network.assay.contracts.protocol.ChallengeNonce;
import network.assay.contracts.protocol.ChallengeReveal;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.challenge.ChallengeDraws;
import network.assay.oracle.node.error.Refusal;

/** Checks the oracles' nonces and revealed seeds, which a device forwards in a GPU challenge. */
final class AnswerRules {
  private AnswerRules() {}

  static <T> Map<Address, Bytes32> each(Map<Address, T> of, Function<T, Bytes32> part) {
    Map<Address, Bytes32> parts = new HashMap<>();
    of.forEach((oracle, one) -> parts.put(oracle, part.apply(one)));
    return parts;
  }

  /**
   * Rejects a device's commitment unless its seed is derived from the nonces that a quorum of
   * oracles issued for this challenge. The nonces must include {@code own}, this oracle's nonce.
   */
  static void requireNonces(
      Committee committee,
      Address self,
      ChallengeNonce own,
      ChallengeCommit commit,
      Map<Address, ChallengeNonce> nonces) {
    boolean all =
        nonces.size() == committee.quorum()
            && own.equals(nonces.get(self))
            && nonces.entrySet().stream()
                .allMatch(one -> committee.indexOf(one.getKey()) >= 0 && isOf(one.getValue(), own));
    if (!all) {
      throw Refusal.invalid(
          "WRONG_NONCES",
          "The nonces of %s oracles for this slot are required, including this oracle's."
              .formatted(committee.quorum()));
    }
    Bytes32 seed =
        ChallengeDraws.seed(own.slot(), own.device(), each(nonces, ChallengeNonce::nonce));
    if (commit.slot() != own.slot()
        || !commit.profile().equals(own.profile())
        || !commit.seed().equals(seed)) {
      throw Refusal.invalid("WRONG_SEED", "The slot, profile or seed does not match the nonces.");
    }
  }

  private static boolean isOf(ChallengeNonce other, ChallengeNonce own) {
    return other.epoch() == own.epoch()
        && other.slot() == own.slot()
        && other.device().equals(own.device())
        && other.profile().equals(own.profile());
  }

  /** Rejects the reveals unless every oracle's secret is present and matches its commitment. */
  static void requireReveals(Attempt.Answer answer, Map<Address, ChallengeReveal> reveals) {
    long slot = answer.commit().slot();
    Address device = answer.commit().device();
    Map<Address, Bytes32> shown = new HashMap<>();
    for (var one : reveals.entrySet()) {
      Address oracle = one.getKey();
      Bytes32 secret = one.getValue().drawSeed();
      shown.put(oracle, ChallengeDraws.drawCommit(slot, device, oracle, secret));
    }
    if (!shown.equals(answer.drawCommits())) {
      throw Refusal.invalid(
          "WRONG_REVEALS", "A revealed value does not match its oracle's commitment.");
    }
  }
}
