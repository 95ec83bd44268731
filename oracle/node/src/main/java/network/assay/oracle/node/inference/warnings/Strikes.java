package network.assay.oracle.node.inference.warnings;

import java.math.BigInteger;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import network.assay.contracts.client.assay.InferenceParams;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.inference.internal.WarningRules;
import network.assay.oracle.node.store.WarningStore.Strike;

/**
 * Decides what one provider's less precise answers of one model cost, as one oracle sees them. They
 * count towards a warning, then use an allowance, and then cost the penalty. No I/O and no clock;
 * not thread-safe.
 */
public final class Strikes {
  /** What an oracle votes for. */
  public enum Consequence {
    REFUND,
    PENALTY,
    /** The allowance is used up, but the committee has not signed the warning yet. */
    WAIT
  }

  /**
   * An answer at {@code full} that failed its re-run.
   *
   * @param promptId equal for prompts with the same tokens
   * @param sampled whether it was drawn at random, with or without a requested audit
   */
  public record Failed(
      Bytes32 request, long promptId, BigInteger amount, long issuedAtS, boolean sampled) {}

  private final WarningRules rules;
  private final InferenceParams params;
  private final Map<Bytes32, Strike> strikes = new LinkedHashMap<>();
  private final Set<Long> prompts = new HashSet<>();
  private BigInteger counted = BigInteger.ZERO;
  private BigInteger excused = BigInteger.ZERO;
  private long lastCountedS;

  /** Not stored: after a restart, the next sampled answer beyond the allowance sets it again. */
  private boolean allowanceExceeded;

  private OptionalLong warnedAtS = OptionalLong.empty();

  public Strikes(InferenceParams params, List<Strike> stored) {
    this.params = params;
    this.rules = new WarningRules(params.bond());
    stored.forEach(this::add);
  }

  /** Whether this oracle signs a warning on its own evidence. */
  public boolean isWarningDue() {
    return prompts.size() >= WarningRules.PROMPTS_MIN && counted.compareTo(rules.threshold()) >= 0;
  }

  /** From this time on, the oracle holds a warning with 2f+1 signatures. */
  public void warn(long atS) {
    warnedAtS = OptionalLong.of(atS);
  }

  /**
   * Judges an answer, however often it is asked.
   *
   * @param store receives a new strike before it counts
   */
  public Consequence judge(Failed answer, long nowS, Consumer<Strike> store) {
    if (warnedAtS.isPresent()
        && answer.issuedAtS() > warnedAtS.getAsLong() + WarningRules.GRACE_S) {
      return Consequence.PENALTY;
    }
    if (strikes.containsKey(answer.request())) {
      return Consequence.REFUND;
    }
    if (!answer.sampled()) {
      // A refund for the requested audit could otherwise forestall every sampled answer's penalty.
      return allowanceExceeded ? Consequence.PENALTY : Consequence.REFUND;
    }
    BigInteger weight = rules.weight(answer.amount());
    boolean usesAllowance = warnedAtS.isPresent() || isWarningDue();
    if (usesAllowance && excused.add(weight).compareTo(rules.allowance()) > 0) {
      return beyondAllowance(nowS);
    }
    if (usesAllowance || !prompts.contains(answer.promptId())) {
      Strike strike = new Strike(answer.request(), answer.promptId(), weight, nowS, usesAllowance);
      store.accept(strike);
      add(strike);
    }
    return Consequence.REFUND;
  }

  /** If the others do not sign the warning, the vote is split, and ends in the milder outcome. */
  private Consequence beyondAllowance(long nowS) {
    if (warnedAtS.isPresent()) {
      allowanceExceeded = true;
      return Consequence.PENALTY;
    }
    return nowS <= lastCountedS + params.voteS() ? Consequence.WAIT : Consequence.REFUND;
  }

  /** Forgets the strikes that led to no warning within suspensionS, and returns them. */
  public List<Strike> expire(long nowS) {
    List<Strike> old =
        strikes.values().stream()
            .takeWhile(each -> warnedAtS.isEmpty() && each.atS() + params.suspensionS() <= nowS)
            .toList();
    old.forEach(this::remove);
    return old;
  }

  boolean isEmpty() {
    return strikes.isEmpty() && warnedAtS.isEmpty();
  }

  private void add(Strike strike) {
    strikes.put(strike.request(), strike);
    if (strike.excused()) {
      excused = excused.add(strike.weight());
    } else {
      prompts.add(strike.promptId());
      counted = counted.add(strike.weight());
      lastCountedS = strike.atS();
    }
  }

  private void remove(Strike strike) {
    strikes.remove(strike.request());
    if (strike.excused()) {
      excused = excused.subtract(strike.weight());
    } else {
      prompts.remove(strike.promptId());
      counted = counted.subtract(strike.weight());
    }
  }
}
