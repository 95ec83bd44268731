package network.assay.coordinator.client.inference;

import java.math.BigInteger;

/** A part of a session's deposit that one request may spend. {@link Budget} guards it. */
final class Reservation {
  enum State {
    HELD,
    REFUSED,
    CHARGED
  }

  private final PaidSession session;
  private final BigInteger amountMax;
  private State state = State.HELD;

  Reservation(PaidSession session, BigInteger amountMax) {
    this.session = session;
    this.amountMax = amountMax;
    count(amountMax);
  }

  PaidSession session() {
    return session;
  }

  BigInteger amountMax() {
    return amountMax;
  }

  boolean lacksRoom() {
    return state == State.REFUSED && session.room().compareTo(amountMax) < 0;
  }

  /** A known cost is final. Returns whether the state has changed. */
  boolean become(State next) {
    if (state == State.CHARGED) {
      return false;
    }
    count(amountMax.negate());
    state = next;
    count(amountMax);
    return true;
  }

  private void count(BigInteger amount) {
    switch (state) {
      case HELD -> {
        session.used = session.used.add(amount);
        session.reserved = session.reserved.add(amount);
      }
      case REFUSED -> session.refused = session.refused.add(amount);
      case CHARGED -> {}
    }
  }
}
