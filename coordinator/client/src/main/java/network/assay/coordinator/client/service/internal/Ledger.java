package network.assay.coordinator.client.service.internal;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import network.assay.contracts.protocol.Address;

/**
 * What has become of a service. Only the command that holds its lock writes this. A rental gets no
 * voucher before it is listed here, so the sum of the list bounds what the service can cost.
 *
 * @param goodRevision the last one that has passed its health check; empty before the first
 */
public record Ledger(List<Entry> rentals, String goodRevision, Outcome outcome) {
  static final Ledger EMPTY = new Ledger(List.of(), "", new Outcome(0, "", Stage.WORKING, "", ""));

  public enum Stage {
    /** Machines are starting or moving. */
    WORKING,
    READY,
    /** The new revision did not start, and the earlier one goes on. */
    ROLLED_BACK,
    ENDED
  }

  /**
   * The result of one of the owner's changes.
   *
   * @param revision that should run; after a failed update, the earlier one
   * @param reason a stable name of the problem; empty without one
   */
  public record Outcome(long change, String revision, Stage stage, String reason, String problem) {}

  /**
   * How a rental failed.
   *
   * @param hadRun whether its container had started, so that the fault may be the program's
   */
  public record Failure(long atMs, boolean hadRun, String reason) {}

  /**
   * One rental.
   *
   * @param signedS the time for which vouchers may have been signed
   * @param failure present if its provider or its program has let it down
   * @param stopped whether the coordinator has ended its billing
   * @param closed whether its cost is final
   * @param cost the most that it can still come to
   */
  public record Entry(
      String name,
      String revision,
      Address provider,
      long signedS,
      boolean wasHealthy,
      Optional<Failure> failure,
      boolean stopped,
      boolean closed,
      BigInteger cost) {
    Entry signedFor(long seconds, BigInteger perSecond) {
      BigInteger most = perSecond.multiply(BigInteger.valueOf(seconds));
      return new Entry(
          name, revision, provider, seconds, wasHealthy, failure, stopped, closed, most);
    }

    Entry at(Address owner) {
      return new Entry(name, revision, owner, signedS, wasHealthy, failure, stopped, closed, cost);
    }

    Entry healthy() {
      return new Entry(name, revision, provider, signedS, true, failure, stopped, closed, cost);
    }

    Entry failed(Failure why) {
      Optional<Failure> first = failure.or(() -> Optional.of(why));
      return new Entry(name, revision, provider, signedS, wasHealthy, first, stopped, closed, cost);
    }

    Entry stoppedAt(BigInteger most, boolean isFinal) {
      return new Entry(name, revision, provider, signedS, wasHealthy, failure, true, isFinal, most);
    }
  }

  /** The most that all its rentals can cost. */
  public BigInteger committed() {
    return rentals.stream().map(Entry::cost).reduce(BigInteger.ZERO, BigInteger::add);
  }

  /** The rentals that may still be billed. */
  public List<Entry> running() {
    return rentals.stream().filter(entry -> !entry.stopped()).toList();
  }

  Optional<Entry> find(String name) {
    return rentals.stream().filter(entry -> entry.name().equals(name)).findFirst();
  }

  Ledger with(Entry entry) {
    List<Entry> all = new ArrayList<>(rentals);
    find(entry.name())
        .ifPresentOrElse(old -> all.set(all.indexOf(old), entry), () -> all.add(entry));
    return new Ledger(all, goodRevision, outcome);
  }

  Ledger with(Outcome next) {
    return new Ledger(rentals, goodRevision, next);
  }

  Ledger withGood(String revision) {
    return new Ledger(rentals, revision, outcome);
  }

  /** Whether this revision was first ordered after the last good one. */
  boolean isNewerThanGood(String revision) {
    List<String> ordered = rentals.stream().map(Entry::revision).toList();
    return ordered.indexOf(revision) > ordered.indexOf(goodRevision);
  }

  public Stage stageOf(Definition wanted) {
    return outcome.change() == wanted.change() ? outcome.stage() : Stage.WORKING;
  }

  public boolean hasEnded(Definition wanted) {
    return wanted.stopped() || stageOf(wanted) == Stage.ENDED;
  }

  /** The id of the revision that should run. */
  public String target(Definition wanted) {
    return outcome.change() == wanted.change() ? outcome.revision() : wanted.revision();
  }
}
