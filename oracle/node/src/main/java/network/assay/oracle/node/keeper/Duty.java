package network.assay.oracle.node.keeper;

import java.math.BigInteger;
import java.sql.Connection;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import network.assay.contracts.client.assay.AssayEvent;
import network.assay.contracts.client.rpc.ChainLog;
import network.assay.contracts.client.send.TxIntent;

/**
 * One kind of upkeep. Events say when to check a subject, and the chain's state at that time says
 * what to send. A check can therefore be repeated after a restart or a reorganisation.
 */
interface Duty {
  /** The subject of a duty that concerns the whole network. */
  String NETWORK = "network";

  /** Identifies the duty's rows in the store. */
  String name();

  /** Whether the subject {@link #NETWORK} is checked after every start and reorganisation. */
  default boolean isRecurring() {
    return false;
  }

  default Optional<Check> after(AssayEvent event) {
    return Optional.empty();
  }

  /** For a duty that also reads earlier events, in the follower's transaction. */
  default List<Check> after(Connection tx, AssayEvent event) {
    return after(event).stream().toList();
  }

  default Optional<Check> after(ChainLog log) {
    return Optional.empty();
  }

  /** Reads the chain. It is called again after each call that was sent. */
  Plan plan(String subject, long nowS);

  /** A check of a subject, at or after a chain time. */
  record Check(String subject, long dueS) {
    static final Check NETWORK_NOW = new Check(NETWORK, 0);
  }

  /**
   * What to do about a subject.
   *
   * @param calls in order of preference; the keeper skips those that would revert or are dust
   * @param nextS the latest chain time of the next check
   */
  record Plan(List<Call> calls, long nextS) {
    static final Plan DONE = new Plan(List.of(), Long.MAX_VALUE);

    static Plan waitUntil(long nextS) {
      return new Plan(List.of(), nextS);
    }

    /** The subject stays open until a later plan is {@link #DONE}. */
    static Plan send(Call... calls) {
      return new Plan(List.of(calls), Long.MAX_VALUE);
    }
  }

  /**
   * A transaction that anyone may send.
   *
   * @param gasCostMax the most that its gas may cost, in token base units; empty for a call that
   *     only a forfeitable bond or a committee seat can cause
   */
  record Call(String name, Function<String, TxIntent> intent, Optional<BigInteger> gasCostMax) {
    static Call required(String name, Function<String, TxIntent> intent) {
      return new Call(name, intent, Optional.empty());
    }

    /** Moves an amount that keeps growing while it waits, so gas may take only a tenth of it. */
    static Call collecting(String name, Function<String, TxIntent> intent, BigInteger amount) {
      return new Call(name, intent, Optional.of(amount.divide(BigInteger.TEN)));
    }

    /** Pays a single amount, which gas must not exceed. */
    static Call paying(String name, Function<String, TxIntent> intent, BigInteger amount) {
      return new Call(name, intent, Optional.of(amount));
    }
  }
}
