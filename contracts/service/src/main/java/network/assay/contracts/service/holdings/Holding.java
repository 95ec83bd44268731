package network.assay.contracts.service.holdings;

import static network.assay.contracts.service.Amounts.dollars;

import com.fasterxml.jackson.annotation.JsonIgnore;
import java.math.BigInteger;
import java.time.Instant;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import network.assay.contracts.client.send.TxIntent;

/**
 * Money of an account that a contract holds, in token base units.
 *
 * @param id names it within its kind
 * @param returnsAt the chain time from which it can be recovered, if that is known
 * @param release builds the transaction that recovers it then
 */
public record Holding(
    Kind kind,
    String id,
    BigInteger amount,
    String advice,
    Optional<Long> returnsAt,
    @JsonIgnore Optional<Function<String, TxIntent>> release) {
  public enum Kind {
    CREDIT,
    CLAIMABLE,
    PENDING,
    SESSION,
    JOB,
    METERED_JOB,
    DISPUTED_JOB,
    QUESTION,
    INSURANCE,
    DISPUTE_BOND,
    STAKE,
    DELEGATION,
    ORACLE_STAKE,
    UNBONDING,
    SEAT_DEPOSIT,
    MODEL_DEPOSIT,
    RESERVE,
    HELD_PAY,
    REWARD;

    /** Whether a running network sends the transaction that releases it. */
    public boolean isAutomatic() {
      return EnumSet.of(CLAIMABLE, SESSION, JOB, METERED_JOB, QUESTION).contains(this);
    }
  }

  static Holding of(Kind kind, Object id, BigInteger amount, String advice) {
    return new Holding(kind, id.toString(), amount, advice, Optional.empty(), Optional.empty());
  }

  static BigInteger sum(List<Holding> holdings) {
    return holdings.stream().map(Holding::amount).reduce(BigInteger.ZERO, BigInteger::add);
  }

  Holding releasedAt(long timeS, Function<String, TxIntent> transaction) {
    return new Holding(kind, id, amount, advice, Optional.of(timeS), Optional.of(transaction));
  }

  public boolean isDueAt(long nowS) {
    return release.isPresent() && returnsAt.orElseThrow() <= nowS;
  }

  public String name() {
    return (kind.name().toLowerCase(Locale.ROOT).replace('_', ' ') + " " + id).strip();
  }

  String text(long nowS) {
    String when = returnsAt.map(at -> "Due at " + Instant.ofEpochSecond(at) + ". ").orElse("");
    String next = isDueAt(nowS) ? "Due now: assay wallet recover" : when + advice;
    return "%12s  %s%n%14s%s".formatted(dollars(amount), name(), "", next.strip());
  }
}
