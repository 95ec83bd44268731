package network.assay.oracle.report;

import java.util.List;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.consensus.Commit;
import network.assay.contracts.protocol.consensus.Outcome;

/**
 * An outcome with its commit certificate: 2f+1 COMMITs of one round. It proves the decision without
 * trust in the sender. Unverified until checked by {@link Certificates}.
 */
public record Decision(Outcome outcome, List<Signed<Commit>> commits) implements PeerMessage {
  public Decision {
    commits = List.copyOf(commits);
    if (commits.isEmpty() || commits.size() > Committee.SIZE_MAX) {
      throw new IllegalArgumentException(
          "commits: expected 1 to " + Committee.SIZE_MAX + ", got " + commits.size());
    }
  }

  public long seq() {
    return outcome.seq();
  }
}
