package network.assay.contracts.protocol.challenge;

import java.util.Optional;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;

/** What the chain says about past GPU challenges. An answer never changes. */
public interface ChallengeFacts {
  /** The committee that was seated at the start of this telemetry hour. */
  Committee committeeAt(long hour);

  /** The hash of the first block in a span that has ended; empty if it has no block. */
  Optional<Bytes32> firstBlock(long fromS, long untilS);
}
