package network.assay.coordinator.app.inference;

import java.math.BigInteger;
import java.util.Optional;
import network.assay.contracts.client.assay.InferenceParams;
import network.assay.contracts.client.assay.InferenceState;
import network.assay.contracts.client.assay.InferenceState.Phase;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Signature;
import network.assay.coordinator.app.chain.Sender;
import network.assay.coordinator.app.chain.Sender.Sent;
import network.assay.coordinator.app.inference.StoredSession.State;
import network.assay.coordinator.app.pay.ForwardedPayments;
import network.assay.coordinator.pay.ExactPayment;

/** The next transaction of a stored session on its market. */
record SessionSteps(
    InferenceChain chain,
    SessionStore store,
    OfferBook book,
    PurchaseQuotes quotes,
    ForwardedPayments forwarded) {
  /** An event makes its session due. This interval only covers an event that was missed. */
  private static final long RECHECK_S = 3_600;

  /** Somebody else may still open a session that the chain has refused to this coordinator. */
  private static final long REFUSED_RECHECK_S = 60;

  void step(StoredSession session) {
    InferenceState.Session onChain = chain.session(session.id());
    if (onChain.phase() == Phase.NONE && session.state() == State.REFUSED) {
      refundDeposit(session);
      return;
    }
    Optional<Sent> sent =
        switch (onChain.phase()) {
          case NONE -> Optional.of(open(session));
          case OPEN -> windDown(session, onChain);
          case CLOSED -> Optional.empty();
        };
    InferenceState.Session after = sent.isPresent() ? chain.session(session.id()) : onChain;
    if (after.phase() != Phase.NONE) {
      record(session, after);
    } else if (sent.orElseThrow() instanceof Sender.Failed failed) {
      long dueS =
          session.purchase().isPresent()
              ? session.payment().validBefore()
              : chain.nowS() + REFUSED_RECHECK_S;
      store.refuse(session.id(), failed.detail(), dueS);
    }
  }

  private Sent open(StoredSession session) {
    if (session.spareOf().isPresent()) {
      return chain.failOver(
          store.find(session.spareOf().get()).orElseThrow().terms(),
          session.terms(),
          Signature.of(session.payment().signatures()));
    }
    if (session.purchase().isPresent() && !isFunded(session)) {
      Optional<Sent> failure = fund(session, session.purchase().get().transfer());
      if (failure.isPresent()) {
        return failure.get();
      }
    }
    return session.spare().signum() > 0
        ? chain.openWithSpare(session.terms(), session.payment(), session.spare())
        : chain.open(session.terms(), session.payment());
  }

  /**
   * Brings the client's payment to the deposit address, and returns the transaction that failed.
   */
  private Optional<Sent> fund(StoredSession session, ExactPayment payment) {
    // Anyone may have submitted the same transfer first.
    Sent last =
        forward(session)
            .orElseGet(() -> {
              Sent transfer = transfer(session, payment);
              return forward(session).orElse(transfer);
            });
    return last instanceof Sender.Included || isFunded(session)
        ? Optional.empty()
        : Optional.of(last);
  }

  private Sent transfer(StoredSession session, ExactPayment payment) {
    Sent sent = chain.transfer(session.id(), payment);
    if (sent instanceof Sender.Included included) {
      store.setTransfer(session.id(), included.txHash());
    }
    return sent;
  }

  /** Empty unless the payer's money waits at a forwarding address. */
  private Optional<Sent> forward(StoredSession session) {
    return quotes
        .forwarded(session, chain.terms())
        .flatMap(
            purchase -> forwarded.onward(purchase, chain.terms().token(), depositAddress(session)))
        .map(onward -> chain.forward(session.id(), onward));
  }

  private boolean isFunded(StoredSession session) {
    return deposited(session).compareTo(session.terms().budget().add(session.spare())) >= 0;
  }

  private BigInteger deposited(StoredSession session) {
    return chain.tokenBalance(depositAddress(session));
  }

  private Address depositAddress(StoredSession session) {
    return chain.terms().depositAddress(session.terms(), session.payment().validBefore());
  }

  private Optional<Sent> windDown(StoredSession session, InferenceState.Session onChain) {
    long nowS = chain.nowS();
    if (nowS > onChain.endsAt() + chain.terms().params().noticeS()) {
      return Optional.of(chain.close(session.id()));
    }
    return session
        .closeSignature()
        .filter(_ -> !chain.isSettled(session.id()))
        .flatMap(signature ->
            settle(session, signature)
                .or(() ->
                    nowS < onChain.endsAt()
                        ? Optional.of(chain.end(session.terms(), signature))
                        : Optional.empty()));
  }

  /** Empty if the device gives no valid total. The notice then applies. */
  private Optional<Sent> settle(StoredSession session, Signature close) {
    return book.settling(session.terms().device())
        .filter(_ -> chain.terms().params().clears())
        .flatMap(link -> link.finish(session.terms(), close))
        .filter(total -> total.message().session().equals(session.id()))
        .map(total -> chain.settle(session.terms(), close, total))
        .filter(Sender.Included.class::isInstance);
  }

  private void record(StoredSession session, InferenceState.Session onChain) {
    long nowS = chain.nowS();
    if (onChain.phase() == Phase.CLOSED) {
      store.update(session.id(), State.CLOSED, onChain, null);
    } else if (session.closeSignature().isPresent() || nowS >= onChain.endsAt()) {
      store.update(session.id(), State.ENDING, onChain, nextStepS(session, onChain, nowS));
    } else {
      store.update(session.id(), State.OPEN, onChain, Math.min(onChain.endsAt(), nowS + RECHECK_S));
    }
  }

  /**
   * When an ending session is due. A settled one closes with its last charge, which is an event.
   */
  private long nextStepS(StoredSession session, InferenceState.Session onChain, long nowS) {
    InferenceParams params = chain.terms().params();
    boolean isSettled = session.closeSignature().isPresent() && chain.isSettled(session.id());
    if (session.closeSignature().isPresent() && params.clears() && !isSettled) {
      // Its device may reconnect, and sign a total.
      return nowS + Math.max(1, params.noticeS() / 30);
    }
    long closableS = onChain.endsAt() + params.noticeS() + 1;
    boolean hasFailed = closableS <= nowS || (!isSettled && nowS < onChain.endsAt());
    return hasFailed ? nowS + SessionKeeper.RETRY_S : Math.min(closableS, nowS + RECHECK_S);
  }

  /** Returns a payment whose session never opened. The row stays due until its address is empty. */
  private void refundDeposit(StoredSession session) {
    long refundableAt = session.payment().validBefore();
    if (session.purchase().isPresent() && chain.nowS() < refundableAt) {
      store.refuse(session.id(), session.refusal(), refundableAt);
      return;
    }
    // Anyone can submit a transfer that has failed here, until its signature expires.
    long signatureEndS = refundableAt + ForwardedPayments.SIGNATURE_S;
    boolean mayStillArrive =
        session.purchase().filter(purchase -> purchase.transaction().isEmpty()).isPresent()
            && chain.nowS() < signatureEndS;
    if (forward(session).isPresent()) {
      return;
    }
    if (session.purchase().isEmpty()
        || deposited(session).signum() == 0
        || chain.refundDeposit(session.id(), session.terms().consumer(), refundableAt)
            instanceof Sender.Included) {
      store.refuse(session.id(), session.refusal(), mayStillArrive ? signatureEndS : null);
    }
  }
}
