package network.assay.coordinator.app.gas;

import java.time.Duration;
import java.util.Optional;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.coordinator.app.chain.GasAllowance.Relay;
import network.assay.coordinator.app.store.Transaction;

/** The tables of gas allowances. Lock a charge first, then its account, and then the budgets. */
record GasRows(Transaction tx) {
  /** Follows a query {@code gains} of {@code wallet} and {@code gas}. */
  private static final String CREDIT_GAINS =
      """
      INSERT INTO gas_accounts AS a (wallet, gas)
      SELECT wallet, sum(gas) FROM gains WHERE gas>0 GROUP BY wallet
      ON CONFLICT (wallet) DO UPDATE SET gas=a.gas+excluded.gas
      """;

  /**
   * What is left of a reservation.
   *
   * @param hasKey whether the transaction that was asked about has been debited
   */
  record Charge(Address wallet, Relay relay, long held, boolean hasKey) {}

  enum Budget {
    NEW_WALLETS,
    PREPAYMENTS
  }

  /**
   * The last 24 hours of a budget.
   *
   * @param needed what reservations hold, and all gas that was drawn from any source
   */
  record Day(long drawn, long drawnByWallet, long needed) {}

  /** Replicas draw on the budgets one at a time, so that together they keep them. */
  void lockBudgets() {
    var _ = tx.sql("SELECT pg_advisory_xact_lock(hashtext('gas_charges'))").query().listOfRows();
  }

  Charge lockCharge(String subject, String key) {
    String query =
        "SELECT wallet, kind, held, ?=ANY(signed) FROM gas_charges WHERE subject=? FOR UPDATE";
    return tx.sql(query, key, subject)
        .query((row, _) ->
            new Charge(
                Address.of(row.getBytes(1)),
                Relay.valueOf(row.getString(2)),
                row.getLong(3),
                row.getBoolean(4)))
        .single();
  }

  /** False if the subject has a charge already. */
  boolean addCharge(String subject, Address wallet, Relay relay, long held, long closing) {
    String insert =
        "INSERT INTO gas_charges(subject, wallet, kind, held, closing) VALUES (?,?,?,?,?) ON CONFLICT DO NOTHING";
    return tx.sql(insert, subject, wallet, relay.name(), held, closing).update() == 1;
  }

  void addSigned(String subject, String key, long gas) {
    String update =
        "UPDATE gas_charges SET held=greatest(0, held-?), signed=signed || ?::text WHERE subject=?";
    tx.sql(update, gas, key, subject).update();
  }

  /** False if the wallet has too little. */
  boolean drawOwn(String subject, Address wallet, long gas) {
    String update =
        """
        WITH drawn AS (UPDATE gas_accounts SET gas=gas-? WHERE wallet=? AND gas>=? RETURNING 1)
        UPDATE gas_charges SET own_gas=own_gas+? FROM drawn WHERE subject=?
        """;
    return tx.sql(update, gas, wallet, gas, gas, subject).update() == 1;
  }

  /** Moves the charge into the current day, so that an old session's closing counts today. */
  void drawShared(String subject, long gas) {
    String update =
        """
        UPDATE gas_charges SET charged_at=now(),
          shared_gas = ? + CASE WHEN charged_at > now() - interval '24 hours' THEN shared_gas ELSE 0 END
        WHERE subject=?
        """;
    tx.sql(update, gas, subject).update();
  }

  void removeUnsigned(String subject) {
    String removed =
        "WITH gains AS (DELETE FROM gas_charges WHERE subject=? AND signed='{}' RETURNING wallet, own_gas AS gas) ";
    tx.sql(removed + CREDIT_GAINS, subject).update();
  }

  /** A reservation that has gas left was drawn from one source, which gets it back. */
  void returnUnused() {
    String returned =
        """
        WITH due AS (
          SELECT subject, wallet, held-closing AS spare, least(own_gas, held-closing) AS gas FROM gas_charges
          WHERE held>closing AND buys=0 AND charged_at < now() - interval '10 minutes' FOR UPDATE SKIP LOCKED),
        gains AS (
          UPDATE gas_charges c SET held=closing, own_gas=own_gas-gas, shared_gas=greatest(0, shared_gas-spare)
          FROM due WHERE c.subject=due.subject RETURNING c.wallet, gas)
        """;
    tx.sql(returned + CREDIT_GAINS).update();
  }

  Day lastDay(Address wallet, Budget budget) {
    String query =
        """
        SELECT sum(drawn), sum(drawn) FILTER (WHERE wallet=?), sum(held+own_gas+shared_gas)
        FROM (SELECT *, CASE WHEN (kind='PREPAYMENT')=? THEN shared_gas END AS drawn FROM gas_charges) c
        WHERE charged_at > now() - interval '24 hours'
        """;
    return tx.sql(query, wallet, budget == Budget.PREPAYMENTS)
        .query((row, _) -> new Day(row.getLong(1), row.getLong(2), row.getLong(3)))
        .single();
  }

  long sharedCount(Relay relay, Duration period) {
    return number(
        "SELECT count(*) FROM gas_charges WHERE shared_gas>0 AND kind=? AND charged_at > now() - ? * interval '1 s'",
        relay.name(),
        period.toSeconds());
  }

  /** A hosted key uses its wallet's allowance. */
  Address walletOf(Address payer) {
    return tx.sql("SELECT wallet FROM api_keys WHERE account=?", payer)
        .query((row, _) -> Address.of(row.getBytes(1)))
        .optional()
        .orElse(payer);
  }

  long ownGas(Address wallet) {
    return number("SELECT sum(gas) FROM gas_accounts WHERE wallet=?", wallet);
  }

  /** Credits what this total adds to the highest one so far. */
  void setEarned(Address wallet, long total) {
    String upsert =
        """
        INSERT INTO gas_accounts AS a (wallet, gas, earned) SELECT ?, total, total FROM (VALUES (?)) t (total) WHERE total>0
        ON CONFLICT (wallet) DO UPDATE SET gas=a.gas+excluded.earned-a.earned, earned=excluded.earned
        WHERE excluded.earned>a.earned
        """;
    tx.sql(upsert, wallet, total).update();
  }

  /** A crash can come between a prepayment's row and its transaction, so an old row is ignored. */
  boolean isPrepaying(Address wallet) {
    String query =
        "SELECT count(*) FROM gas_charges WHERE buys>0 AND wallet=? AND charged_at > now() - interval '1 minute'";
    return number(query, wallet) > 0;
  }

  void setBuys(String subject, long gas) {
    tx.sql("UPDATE gas_charges SET buys=? WHERE subject=?", gas, subject).update();
  }

  /**
   * Ends the prepayments whose transactions have ended, and credits the successful ones.
   *
   * @param refills whether a success returns its gas to the budget
   */
  void endPrepayments(boolean refills) {
    String ended =
        """
        WITH ended AS (
          SELECT subject, state='REFUSED' AS is_unsigned, CASE WHEN succeeded=1 THEN buys+held ELSE 0 END AS gas
          FROM gas_charges c CROSS JOIN tx_sender s JOIN tx_intent i ON (i.sender, i.id)=(s.sender, subject)
          WHERE buys>0 AND i.state NOT IN ('QUEUED', 'SENT') ORDER BY subject FOR UPDATE OF c),
        gains AS (
          UPDATE gas_charges c SET buys=0, held=0,
            shared_gas=CASE WHEN is_unsigned OR (gas>0 AND ?) THEN 0 ELSE shared_gas END
          FROM ended WHERE c.subject=ended.subject RETURNING wallet, gas)
        """;
    tx.sql(ended + CREDIT_GAINS, refills).update();
  }

  Optional<String> orderOfJob(String jobId) {
    return digest("SELECT order_hash FROM attempts WHERE job_id=?", Long.parseUnsignedLong(jobId));
  }

  Optional<String> purchaseOfWithdrawal(String digest) {
    String query = "SELECT purchase FROM withdrawals WHERE digest=? AND purchase IS NOT NULL";
    return digest(query, Bytes32.fromHex(digest));
  }

  private Optional<String> digest(String query, Object value) {
    return tx.sql(query, value).query((row, _) -> Bytes32.of(row.getBytes(1)).hex()).optional();
  }

  private long number(String query, Object... values) {
    return tx.sql(query, values).query((row, _) -> row.getLong(1)).single();
  }
}
