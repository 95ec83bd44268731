package network.assay.contracts.service.dispute;

import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.DisputeCalls.Shown;
import network.assay.contracts.client.assay.MoneyCalls;
import network.assay.contracts.client.assay.PanelCalls.Case;
import network.assay.contracts.client.governance.Units;
import network.assay.contracts.client.store.Store;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.JobIds;

/**
 * Challenges verdicts within a budget, and follows each appeal case to its end. Each challenge's
 * bond is charged to the budget before the challenge is sent. The charge is released only if the
 * verdict is overturned or the challenge is too late. The budget therefore limits the total loss,
 * even across restarts.
 */
public final class Challenger {
  private static final List<String> MIGRATIONS =
      List.of(
          """
          CREATE TABLE dispute_bond(
            job_id INTEGER NOT NULL, challenge_until INTEGER NOT NULL, number INTEGER NOT NULL,
            bond TEXT NOT NULL, state TEXT NOT NULL, PRIMARY KEY(job_id, challenge_until)
          ) STRICT\
          """);

  private final AssayContracts contracts;
  private final Store store;
  private final Retries sender;
  private final CaseSteps steps;
  private final BigInteger budget;
  private final byte[] note;

  /** The state of a challenge. The constants' names are stored in the database. */
  public enum State {
    /** The bond is reserved, and the challenge is not known to be on chain. */
    SENDING,
    OPEN,
    OVERTURNED,
    /** The case ended and the verdict stands. */
    NOT_OVERTURNED,
    /** The challenge window ended before the challenge was on chain. */
    TOO_LATE
  }

  /** The challenge cannot be sent at present. The message gives the reason. */
  public static final class Refused extends RuntimeException {
    private static final long serialVersionUID = 1L;

    Refused(String message) {
      super(message);
    }
  }

  /**
   * The stored record of one challenge and its bond.
   *
   * @param number the lowest case number that the challenge can have on chain
   */
  private record Bond(
      long jobId, long challengeUntil, long number, BigInteger amount, State state) {
    Bond withState(State next) {
      return new Bond(jobId, challengeUntil, number, amount, next);
    }

    boolean isActive() {
      return state == State.SENDING || state == State.OPEN;
    }
  }

  /**
   * Creates a challenger and migrates its database table.
   *
   * @param budget the maximum total of bonds at risk or lost, in token base units
   * @param note the public reason of each challenge
   */
  public Challenger(
      AssayContracts contracts, Store store, Retries sender, BigInteger budget, String note) {
    this.contracts = contracts;
    this.store = store;
    this.sender = sender;
    this.steps = new CaseSteps(contracts);
    this.budget = budget;
    this.note = note.getBytes(StandardCharsets.UTF_8);
    store.migrate("dispute-bonds", MIGRATIONS);
  }

  /** The jobs whose challenge has not ended. */
  public List<Long> active() {
    return bonds().stream().filter(Bond::isActive).map(Bond::jobId).toList();
  }

  /** Returns the challenge's state, or empty if this store has no challenge of the verdict. */
  public Optional<State> state(Shown shown) {
    return bond(shown).map(Bond::state);
  }

  /** Returns the sum of the bonds that are at risk or lost, in token base units. */
  public BigInteger spent() {
    return bonds().stream()
        .filter(bond -> bond.isActive() || bond.state() == State.NOT_OVERTURNED)
        .map(Bond::amount)
        .reduce(BigInteger.ZERO, BigInteger::add);
  }

  /**
   * Reserves a challenge's bond from the budget. {@link #advance} then sends the challenge. Throws
   * {@link Refused} if the bond exceeds the remaining budget or the sender's funds, or if no appeal
   * panel can rule on the job.
   *
   * @param lastCase the job's last appeal case, which must be closed
   */
  public synchronized void reserve(Shown shown, Case lastCase) {
    BigInteger amount = contracts.panel().bond(shown.jobId(), shown.price());
    BigInteger remaining = budget.subtract(spent()).max(BigInteger.ZERO);
    if (amount.compareTo(remaining) > 0) {
      throw new Refused(
          "The bond is "
              + Units.dollars(amount)
              + ", but the budget has "
              + Units.dollars(remaining)
              + " left.");
    }
    BigInteger funds =
        contracts
            .money()
            .credit(sender.address())
            .add(contracts.money().tokenBalance(sender.address()));
    if (amount.compareTo(funds) > 0) {
      throw new Refused(
          "The bond is "
              + Units.dollars(amount)
              + ", but "
              + sender.address()
              + " has "
              + Units.dollars(funds)
              + ".");
    }
    if (!contracts.panel().canRule(contracts.epochOf(shown.jobId()))) {
      throw new Refused("This network has no appeal panel. See assay doctor.");
    }
    save(
        new Bond(
            shown.jobId(),
            shown.outcome().challengeUntil(),
            lastCase.number() + 1,
            amount,
            State.SENDING));
  }

  /**
   * Sends the transactions that are due for a reserved challenge, and returns its new state.
   *
   * @param nowS chain time
   */
  public State advance(Shown shown, long nowS) {
    Bond bond = bond(shown).orElseThrow();
    if (!bond.isActive()) {
      return bond.state();
    }
    boolean isPending =
        sender.isPending(
            purpose(bond)); // Read before the case: the challenge may be mined meanwhile.
    Case lastCase = contracts.panel().caseOf(shown.jobId());
    State next;
    if (lastCase.number() < bond.number()) {
      next = isPending || nowS <= bond.challengeUntil() ? send(shown, bond) : State.TOO_LATE;
    } else if (lastCase.isOpen()) {
      steps
          .due(shown, lastCase, nowS)
          .ifPresent(step -> sender.send(step.purpose(), step.intent()));
      next = State.OPEN;
    } else {
      next =
          contracts.panel().overturned(shown.jobId()).isPresent()
              ? State.OVERTURNED
              : State.NOT_OVERTURNED;
    }
    if (next != bond.state()) {
      save(bond.withState(next));
    }
    return next;
  }

  /**
   * Funds the bond and sends the challenge. The method is synchronized because all bonds are paid
   * from the same vault credit.
   */
  private synchronized State send(Shown shown, Bond bond) {
    String purpose = purpose(bond);
    MoneyCalls money = contracts.money();
    Address vault = contracts.deployment().vault();
    BigInteger missing = bond.amount().subtract(money.credit(sender.address()));
    if (missing.signum() > 0 && !sender.isPending(purpose)) {
      if (money.allowance(sender.address(), vault).compareTo(missing) < 0) {
        sender.send("approve-" + purpose, id -> money.approve(id, vault, missing));
      }
      sender.send("deposit-" + purpose, id -> money.deposit(id, missing));
    }
    sender.send(purpose, id -> contracts.panel().challenge(id, shown, note));
    return State.OPEN;
  }

  private static String purpose(Bond bond) {
    return "challenge/" + JobIds.text(bond.jobId()) + "/" + bond.challengeUntil();
  }

  private Optional<Bond> bond(Shown shown) {
    return bonds().stream()
        .filter(bond ->
            bond.jobId() == shown.jobId()
                && bond.challengeUntil() == shown.outcome().challengeUntil())
        .findFirst();
  }

  private List<Bond> bonds() {
    return store.inTransaction(tx -> {
      try (PreparedStatement query =
              tx.prepareStatement(
                  "SELECT job_id, challenge_until, number, bond, state FROM dispute_bond");
          ResultSet row = query.executeQuery()) {
        List<Bond> bonds = new ArrayList<>();
        while (row.next()) {
          bonds.add(
              new Bond(
                  row.getLong(1),
                  row.getLong(2),
                  row.getLong(3),
                  new BigInteger(row.getString(4)),
                  State.valueOf(row.getString(5))));
        }
        return bonds;
      }
    });
  }

  private void save(Bond bond) {
    store.inTransaction(tx -> {
      try (PreparedStatement insert =
          tx.prepareStatement(
              "INSERT INTO dispute_bond VALUES(?,?,?,?,?)"
                  + " ON CONFLICT(job_id, challenge_until) DO UPDATE SET state=excluded.state")) {
        insert.setLong(1, bond.jobId());
        insert.setLong(2, bond.challengeUntil());
        insert.setLong(3, bond.number());
        insert.setString(4, bond.amount().toString());
        insert.setString(5, bond.state().name());
        return insert.executeUpdate();
      }
    });
  }
}
