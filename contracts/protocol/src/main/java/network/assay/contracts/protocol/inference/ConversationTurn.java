package network.assay.contracts.protocol.inference;

import java.math.BigInteger;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ProtocolException;

/**
 * What a request says about its conversation. It needs rules version 3; see
 * docs/design/protocol/conversations.md.
 *
 * @param cachedPrice token base units per million cached input tokens
 * @param predecessor the prefix id in the output of an earlier response; zero for none
 * @param run the same random number for consecutive turns, which are then sampled together
 * @param runSpent the price of the run's earlier turns
 */
public record ConversationTurn(
    long cachedPrice, Bytes32 predecessor, long run, BigInteger runSpent) {
  /** The first rules version with turns. */
  public static final int RULES_VERSION = 3;

  /** A device opens a sampled run at once, so it serves no longer one. */
  public static final int RUN_TURNS_MAX = 32;

  public ConversationTurn {
    if (cachedPrice < 0) {
      throw new ProtocolException("OUT_OF_RANGE", "a cached price below 2^63", cachedPrice);
    }
  }
}
