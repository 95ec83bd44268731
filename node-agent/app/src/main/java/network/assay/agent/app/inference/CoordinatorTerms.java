package network.assay.agent.app.inference;

import network.assay.agent.execute.PortException;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.inference.InferenceSession;
import network.assay.contracts.protocol.inference.SessionClose;
import network.assay.contracts.protocol.inference.SessionFinal;
import network.assay.contracts.protocol.inference.SignedMessage;
import network.assay.contracts.wire.SessionFinish;
import network.assay.contracts.wire.SignedStruct;

/** Answers the coordinator's commands about money: a session's final total, and its fee. */
final class CoordinatorTerms {
  private final Context context;
  private final SessionBudgets budgets;
  private volatile Address asked = Address.ZERO;
  private Address named = Address.ZERO;

  CoordinatorTerms(Context context, SessionBudgets budgets) {
    this.context = context;
    this.budgets = budgets;
  }

  /**
   * Stops serving a session that its consumer has closed, and signs what it costs in all.
   *
   * @throws RequestRefused if the session must end by its notice instead
   */
  SignedStruct finish(SessionFinish command) throws InterruptedException {
    InferenceSession session = InferenceSession.fromWords(command.getSession().toByteArray());
    Bytes32 id = session.digest(context.domain());
    var close =
        new SignedMessage<>(
            new SessionClose(id), Signature.of(command.getCloseSignature().toByteArray()));
    if (!close.isSignedBy(context.domain(), session.signer())
        && !close.isSignedBy(context.domain(), session.consumer())) {
      throw Refusals.invalid("WRONG_SIGNATURE", "The session's consumer has not closed it.");
    }
    // The journal forgets the responses of expired sessions, so their total would be too low.
    if (!session.device().equals(context.device()) || context.view().timeS() > session.expiry()) {
      throw Refusals.sessionUnknown();
    }
    return context.sign(new SessionFinal(id, budgets.finish(id, session.expiry())));
  }

  void askForFee(Address payee) {
    asked = payee;
  }

  /** The market allows one change in holdS, which bounds the gas that a coordinator can waste. */
  void nameCoordinator() throws PortException, InterruptedException {
    Address payee = asked;
    if (context.params().clears() && !payee.equals(named)) {
      context.market().nameCoordinator(context.device(), payee);
      named = payee;
    }
  }
}
