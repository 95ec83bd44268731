package network.assay.coordinator.app.store;

import java.math.BigInteger;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Signature;
import network.assay.coordinator.pay.Tickets;
import org.jspecify.annotations.Nullable;

/**
 * Stores pay-per-request sessions and their spent vouchers (the consumer's signed payments). Each
 * voucher has a number, called its ticket: its cumulative amount divided by the price.
 */
public final class SessionRows {
  private static final String ROW =
      "SELECT job_id, consumer, device, acceptor, model, price, funded, expires_at_s, state,"
          + " highest, used, served, voucher, claimed FROM sessions ";

  private SessionRows() {}

  public enum State {
    OPENING,
    OPEN,
    REFUSED,
    CLOSED
  }

  /**
   * A session with a fixed price per request.
   *
   * @param price the price of one request, in base units
   * @param expiresAt chain time in seconds
   * @param voucher the signature of the highest-numbered voucher; null before the first request
   * @param claimed the highest voucher number for which a claim transaction was queued
   */
  public record Session(
      long jobId,
      Address consumer,
      Address device,
      Address acceptor,
      Bytes32 model,
      BigInteger price,
      BigInteger funded,
      long expiresAt,
      State state,
      Tickets tickets,
      long served,
      @Nullable Signature voucher,
      long claimed) {}

  private static Session read(ResultSet row) throws SQLException {
    byte[] voucher = row.getBytes(13);
    return new Session(
        row.getLong(1),
        Address.of(row.getBytes(2)),
        Address.of(row.getBytes(3)),
        Address.of(row.getBytes(4)),
        Bytes32.of(row.getBytes(5)),
        row.getBigDecimal(6).toBigIntegerExact(),
        row.getBigDecimal(7).toBigIntegerExact(),
        row.getLong(8),
        State.valueOf(row.getString(9)),
        new Tickets(row.getLong(10), row.getLong(11)),
        row.getLong(12),
        voucher == null ? null : Signature.of(voucher),
        row.getLong(14));
  }

  public static boolean add(Transaction tx, Session s, long nowMs) {
    return tx.sql(
                "INSERT INTO sessions(job_id, consumer, device, acceptor, model, price, funded,"
                    + " expires_at_s, state, created_at_ms) VALUES (?,?,?,?,?,?,?,?,?,?)"
                    + " ON CONFLICT DO NOTHING",
                s.jobId(),
                s.consumer(),
                s.device(),
                s.acceptor(),
                s.model(),
                s.price(),
                s.funded(),
                s.expiresAt(),
                s.state().name(),
                nowMs)
            .update()
        == 1;
  }

  public static Optional<Session> find(Transaction tx, long jobId) {
    return tx.sql(ROW + "WHERE job_id=?", jobId).query((row, _) -> read(row)).optional();
  }

  /** Returns the sessions that are open or being opened, earliest expiry first. */
  public static List<Session> live(Transaction tx, int max) {
    return tx.sql(ROW + "WHERE state IN ('OPENING', 'OPEN') ORDER BY expires_at_s LIMIT ?", max)
        .query((row, _) -> read(row))
        .list();
  }

  public static int countLive(Transaction tx, Address device) {
    return tx.sql(
            "SELECT count(*) FROM sessions WHERE state IN ('OPENING', 'OPEN') AND device=?", device)
        .query((row, _) -> row.getInt(1))
        .single();
  }

  public static void set(Transaction tx, long jobId, State to, long expiresAt) {
    tx.sql(
            "UPDATE sessions SET state=?, expires_at_s=? WHERE job_id=?",
            to.name(),
            expiresAt,
            jobId)
        .update();
  }

  /** Records that a transaction was queued to redeem the vouchers up to number {@code ticket}. */
  public static void claimed(Transaction tx, long jobId, long ticket) {
    tx.sql("UPDATE sessions SET claimed=greatest(claimed, ?) WHERE job_id=?", ticket, jobId)
        .update();
  }

  /**
   * An operation that spends a voucher on one request, or makes that voucher usable again.
   *
   * @param ticket the voucher's number: its cumulative amount divided by the price
   * @param voucher the signature, or null to undo the spending because the request was not served
   * @param nowS the current Unix time in seconds, to reject vouchers of an expired session
   */
  public record Taking(long jobId, long ticket, @Nullable Signature voucher, long nowS) {}

  /** Applies the operations durably, and returns for each whether it succeeded. */
  public static List<Boolean> take(Database database, List<Taking> all) {
    Taking only = all.getFirst();
    return all.size() == 1 && only.voucher() != null
        ? database.statement(tx -> List.of(takeOne(tx, only)))
        : database.transaction(tx -> takeAll(tx, all));
  }

  /**
   * Locks the sessions in id order and applies the operations, so that coordinators that share the
   * database neither accept a voucher twice nor deadlock.
   */
  private static List<Boolean> takeAll(Transaction tx, List<Taking> all) {
    Map<Long, Session> rows = new LinkedHashMap<>();
    Long[] ids = all.stream().map(Taking::jobId).distinct().toArray(Long[]::new);
    for (Session row :
        tx.sql(ROW + "WHERE job_id=ANY(?) ORDER BY job_id FOR UPDATE")
            .param(ids)
            .query((row, _) -> read(row))
            .list()) {
      rows.put(row.jobId(), row);
    }
    List<Boolean> answers = new ArrayList<>();
    for (Taking taking : all) {
      Session row = rows.get(taking.jobId());
      Optional<Session> after = row == null ? Optional.empty() : after(row, taking);
      after.ifPresent(changed -> rows.put(taking.jobId(), changed));
      answers.add(after.isPresent());
    }
    write(tx, List.copyOf(rows.values()));
    return answers;
  }

  /** Spends one voucher in a single SQL statement, by the rules of {@link Tickets#take}. */
  private static boolean takeOne(Transaction tx, Taking taking) {
    return tx.sql(
                "UPDATE sessions SET highest=greatest(highest, n), served=served+1,"
                    + " voucher=CASE WHEN n>highest THEN ? ELSE voucher END,"
                    + " used=CASE WHEN n<=highest THEN used | (1::bigint << ((highest-n) & 63)::int)"
                    + " WHEN n-highest>=64 THEN 1"
                    + " ELSE (used << ((n-highest) & 63)::int) | 1 END"
                    + " FROM (SELECT ?::bigint AS n) AS ticket"
                    + " WHERE job_id=? AND state='OPEN' AND expires_at_s>? AND price*n<=funded"
                    + " AND n>=1 AND n>highest-64 AND n<=highest+64"
                    + " AND (n>highest OR ((used >> ((highest-n) & 63)::int) & 1)=0)",
                Objects.requireNonNull(taking.voucher()).toArray(),
                taking.ticket(),
                taking.jobId(),
                taking.nowS())
            .update()
        == 1;
  }

  private static Optional<Session> after(Session row, Taking taking) {
    Signature voucher = taking.voucher();
    if (voucher == null) {
      return Optional.of(
          with(row, row.tickets().release(taking.ticket()), row.served() - 1, row.voucher()));
    }
    BigInteger owed = row.price().multiply(BigInteger.valueOf(taking.ticket()));
    boolean open = row.state() == State.OPEN && taking.nowS() < row.expiresAt();
    if (!open || owed.compareTo(row.funded()) > 0) {
      return Optional.empty();
    }
    return row.tickets()
        .take(taking.ticket())
        .map(tickets ->
            with(
                row,
                tickets,
                row.served() + 1,
                taking.ticket() > row.tickets().highest() ? voucher : row.voucher()));
  }

  private static Session with(
      Session s, Tickets tickets, long served, @Nullable Signature voucher) {
    return new Session(
        s.jobId(),
        s.consumer(),
        s.device(),
        s.acceptor(),
        s.model(),
        s.price(),
        s.funded(),
        s.expiresAt(),
        s.state(),
        tickets,
        served,
        voucher,
        s.claimed());
  }

  private static void write(Transaction tx, List<Session> rows) {
    tx.sql(
            "UPDATE sessions SET highest=n.h, used=n.u, served=n.s, voucher=NULLIF(n.v, ''::bytea) FROM"
                + " unnest(?::bigint[], ?::bigint[], ?::bigint[], ?::bigint[], ?::bytea[])"
                + " AS n(j, h, u, s, v) WHERE job_id=n.j",
            rows.stream().map(Session::jobId).toArray(Long[]::new),
            rows.stream().map(s -> s.tickets().highest()).toArray(Long[]::new),
            rows.stream().map(s -> s.tickets().used()).toArray(Long[]::new),
            rows.stream().map(Session::served).toArray(Long[]::new),
            rows.stream().map(SessionRows::voucher).toArray(byte[][]::new))
        .update();
  }

  private static byte[] voucher(Session row) {
    Signature voucher = row.voucher();
    return voucher == null ? new byte[0] : voucher.toArray();
  }
}
