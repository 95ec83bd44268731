package network.assay.agent.app.inference;

import java.math.BigInteger;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import network.assay.agent.app.inference.journal.ServedResponse;
import network.assay.contracts.client.governance.Units;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.inference.InferenceRequest;
import network.assay.contracts.protocol.inference.internal.WarningRules;

/**
 * Keeps this device's sales of a checkpoint at {@code full} within what a warning would excuse. An
 * answer is at risk until its window's sample leaves it out, an honest oracle has passed it, or its
 * pay is released. Thread-safe.
 */
final class SalesAtRisk {
  private static final long REPORTED_MS = 60_000;

  /** Weights, as in {@link WarningRules}. */
  private static final class Tally {
    /** What was at risk at the last count, less what had been sold by then. */
    BigInteger offset = BigInteger.ZERO;

    boolean counted;
    BigInteger sold = BigInteger.ZERO;
    BigInteger running = BigInteger.ZERO;
    BigInteger soldAtFlush = BigInteger.ZERO;
    long reportedUntilMs = Long.MIN_VALUE;

    BigInteger total() {
      return offset.add(sold).add(running);
    }
  }

  /** Room for one answer. */
  interface Hold extends Place {
    /** Counts the answer, which must be in the journal. */
    default void sold(BigInteger amount) {}
  }

  private final Context context;
  private final WarningRules rules;
  private final Map<Bytes32, Tally> tallies = new HashMap<>();

  SalesAtRisk(Context context) {
    this.context = context;
    this.rules = new WarningRules(context.params().bond());
  }

  private Tally tally(Bytes32 model) {
    return tallies.computeIfAbsent(model, _ -> new Tally());
  }

  /**
   * Makes room for an answer.
   *
   * @throws RequestRefused if the allowance is used up
   */
  synchronized Hold hold(Bytes32 model, BigInteger costMax) {
    Tally tally = tally(model);
    BigInteger weight = rules.weight(costMax);
    if (tally.total().add(weight).compareTo(rules.allowance()) > 0) {
      tally.reportedUntilMs = context.monotonicMs() + REPORTED_MS;
      throw Refusals.busy();
    }
    tally.running = tally.running.add(weight);
    return new Hold() {
      @Override
      public void sold(BigInteger amount) {
        change(() -> tally.sold = tally.sold.add(rules.weight(amount)));
      }

      @Override
      public void close() {
        change(() -> tally.running = tally.running.subtract(weight));
      }
    };
  }

  private synchronized void change(Runnable change) {
    change.run();
  }

  /**
   * Counts what is at risk now. The count applies when the result is run, which must wait until the
   * oracles have been asked for warnings: a released answer may have used the allowance.
   */
  Runnable count(Bytes32 model, Claims claims, Predicate<InferenceRequest> canUseAllowance) {
    BigInteger sold = soldSoFar(model);
    Function<List<ServedResponse>, BigInteger> weigh = some -> weigh(some, canUseAllowance);
    // In this order, a response that moves into a window is counted twice instead of never.
    BigInteger unclaimed =
        weigh.apply(
            context.journal().unclaimed().stream()
                .filter(served -> served.session().model().equals(model))
                .toList());
    BigInteger offset = unclaimed.add(claims.atRisk(model, weigh)).subtract(sold);
    return () ->
        change(() -> {
          Tally tally = tally(model);
          if (!tally.counted) {
            // Unclaimed sales from before a restart bring the next flush nearer too.
            tally.soldAtFlush = tally.soldAtFlush.subtract(unclaimed);
          }
          tally.offset = offset;
          tally.counted = true;
        });
  }

  private synchronized BigInteger soldSoFar(Bytes32 model) {
    return tally(model).sold;
  }

  private BigInteger weigh(List<ServedResponse> responses, Predicate<InferenceRequest> counts) {
    return responses.stream()
        .filter(served -> counts.test(served.request()))
        .map(served -> rules.weight(served.response().amount()))
        .reduce(BigInteger.ZERO, BigInteger::add);
  }

  synchronized boolean isCounted(Bytes32 model) {
    return tallies.containsKey(model) && tally(model).counted;
  }

  /**
   * Whether windows should close now, because half of the allowance was sold since they last did.
   */
  synchronized boolean takeFlush() {
    BigInteger half = rules.allowance().shiftRight(1);
    boolean due =
        tallies.values().stream()
            .anyMatch(each -> each.sold.subtract(each.soldAtFlush).compareTo(half) >= 0);
    if (due) {
      tallies.values().forEach(each -> each.soldAtFlush = each.sold);
    }
    return due;
  }

  synchronized Optional<String> problem(Bytes32 model) {
    return Optional.ofNullable(tallies.get(model))
        .filter(each -> context.monotonicMs() <= each.reportedUntilMs)
        .map(_ ->
            ("Requests were refused, because answers worth %s may still be audited, and a warning would excuse no more."
                    + " Sales go on as windows are committed and released.")
                .formatted(Units.dollars(rules.allowance())));
  }
}
