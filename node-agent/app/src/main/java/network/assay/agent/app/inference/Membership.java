package network.assay.agent.app.inference;

import java.math.BigInteger;
import java.time.Instant;
import java.util.Optional;
import network.assay.agent.execute.PortException;
import network.assay.contracts.client.assay.InferenceState;
import network.assay.contracts.client.governance.Units;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Joins and leaves the market. An agent joins by itself only once: after a slash or after leaving,
 * only its operator can put another bond at risk.
 */
final class Membership {
  private static final Logger LOG = LoggerFactory.getLogger(Membership.class);
  private static final String STATE = "membership";
  private static final String RESERVE_FUNDED = "reserve-funded";
  private static final String REJOIN = " Run \"assay agent inference join\" to sell again.";

  enum State {
    /** Has never been seen in the market. */
    NEW,
    /** The operator asked to join. */
    JOINING,
    MEMBER,
    LEAVING,
    LEFT
  }

  private final Context context;
  private final BigInteger reserve;
  private volatile State state;

  Membership(Context context, BigInteger reserve) {
    this.context = context;
    this.reserve = reserve;
    this.state = context.journal().setting(STATE).map(State::valueOf).orElse(State.NEW);
  }

  State state() {
    return state;
  }

  boolean isGivenUp() {
    State now = state;
    return now == State.LEAVING || now == State.LEFT;
  }

  /** Records the operator's decision; {@link #advance} carries it out. */
  synchronized void request(boolean member) {
    change(state, member ? State.JOINING : State.LEAVING);
  }

  private synchronized void change(State from, State to) {
    if (state == from) {
      context.journal().putSetting(STATE, to.name());
      state = to;
    }
  }

  /** Why the provider cannot sell now. */
  Optional<String> obstacle() {
    InferenceState.Account account = context.view().account();
    State now = state;
    if (now == State.LEAVING) {
      return Optional.of(
          "The provider leaves the market once its pay is released and any suspension has ended.");
    }
    if (now == State.LEFT) {
      return Optional.of("The provider has left the market." + REJOIN);
    }
    if (isSuspended(account)) {
      return Optional.of(
          "The provider is suspended until "
              + Instant.ofEpochSecond(account.suspendedUntil())
              + " after failed audits.");
    }
    if (account.bonded()) {
      return Optional.of(
              "The provider's debt exceeds its bond. Sales resume once released pay has lowered it.")
          .filter(_ -> !account.isSolvent(context.params()));
    }
    return Optional.of(
        mayJoin(now, account)
            ? "The provider has not joined the market yet."
            : "The provider's bond was slashed or withdrawn." + REJOIN);
  }

  boolean isSuspended(InferenceState.Account account) {
    return account.suspendedUntil() > 0 && context.view().timeS() <= account.suspendedUntil();
  }

  private static boolean mayJoin(State state, InferenceState.Account account) {
    return state == State.JOINING
        || (state == State.NEW && (account.bonded() || account.suspendedUntil() == 0));
  }

  /**
   * Whether the provider can now join or leave, and wants to.
   *
   * @param settled whether every response has been paid or given up
   */
  boolean isDue(boolean settled) {
    return isDue(state, settled);
  }

  private boolean isDue(State from, boolean settled) {
    InferenceState.Account account = context.view().account();
    return !isSuspended(account)
        && (from == State.LEAVING ? settled && account.windowsHeld() == 0 : mayJoin(from, account));
  }

  /** Sends the transactions that are due, if any. */
  void advance(boolean settled) throws PortException, InterruptedException {
    State before = state;
    InferenceState.Account account = context.view().account();
    if (isDue(before, settled)) {
      if (before == State.LEAVING) {
        leave(account);
      } else {
        if (!account.bonded()) {
          join();
        }
        change(before, State.MEMBER);
      }
    }
    if (state == State.MEMBER && context.view().account().bonded()) {
      fundReserve();
    }
  }

  private void join() throws PortException, InterruptedException {
    BigInteger bond = context.params().bond();
    BigInteger free = context.market().freeStake();
    if (free.compareTo(bond) < 0) {
      throw new PortException(
          "The market's bond is %s, but only %s of the provider's stake is free. Raise \"stake\" in agent.json by at least %s base units, then drain and restart the agent."
              .formatted(Units.dollars(bond), Units.dollars(free), bond.subtract(free)));
    }
    context.market().join();
    LOG.info("Joined the inference market with a bond of {}.", Units.dollars(bond));
    context.view().refresh();
  }

  private void fundReserve() throws PortException, InterruptedException {
    if (reserve.signum() > 0 && context.journal().setting(RESERVE_FUNDED).isEmpty()) {
      try {
        context.market().fundReserveOnce(reserve);
      } catch (PortException e) {
        throw new PortException(
            "inference.reserve could not be paid from the wallet: " + e.getMessage(), e);
      }
      context.journal().putSetting(RESERVE_FUNDED, reserve.toString());
      context.view().refresh();
    }
  }

  private void leave(InferenceState.Account account) throws PortException, InterruptedException {
    if (account.bonded() || account.reserve().signum() > 0) {
      context.market().leave();
      LOG.info(
          "Left the inference market. The bond is free stake again, and the reserve is vault credit.");
      context.view().refresh();
    }
    change(State.LEAVING, State.LEFT);
  }
}
