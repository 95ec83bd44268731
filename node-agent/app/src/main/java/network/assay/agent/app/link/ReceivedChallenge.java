package network.assay.agent.app.link;

import network.assay.agent.execute.Signed;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.ChallengeNonce;
import network.assay.contracts.protocol.ClassProfile;
import network.assay.contracts.protocol.Committee;

/** An oracle's challenge, with its signature checked. */
public record ReceivedChallenge(
    Committee committee, Address oracle, Signed<ChallengeNonce> nonce, ClassProfile profile) {
  /** Returns whether another oracle's challenge has the same committee, time slot and profile. */
  public boolean isWith(ReceivedChallenge other) {
    return committee.epoch() == other.committee().epoch()
        && nonce.message().slot() == other.nonce().message().slot()
        && nonce.message().profile().equals(other.nonce().message().profile());
  }
}
