package network.assay.oracle.node.inference.questions;

import java.util.List;
import network.assay.contracts.client.answers.AnswerCalls;
import network.assay.contracts.client.sign.EcdsaSigner;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.QuorumSignatures;
import network.assay.contracts.protocol.answers.ModelAnswer;

/** The routers for questions, as an oracle uses them. */
public interface Routers {
  /** The questions that are neither answered nor refunded, in the order of the chain. */
  List<AnswerCalls.Asked> open();

  /** Whether the oracle's address book has the second router. */
  boolean hasSecond();

  /** The domain of the router that this question was sent to. */
  Eip712Domain domain(AnswerCalls.Asked asked);

  /** How long a new question to the same router can be answered. */
  long timeoutS(AnswerCalls.Asked asked);

  boolean isOpen(AnswerCalls.Asked asked);

  /** As {@code Market.hasSpareGas}, but from the balance that the chain has now. */
  boolean hasSpareGas();

  void deliver(AnswerCalls.Asked asked, ModelAnswer answer, QuorumSignatures signatures);

  void refund(AnswerCalls.Asked asked);

  /**
   * Tells the second router whether this oracle declines a model, unless it knows that already.
   *
   * @param epoch the current one
   */
  void setDeclined(EcdsaSigner key, long epoch, Bytes32 model, boolean isDeclined);
}
