package network.assay.oracle.node.keeper;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import network.assay.contracts.client.answers.AnswerCalls;
import network.assay.contracts.client.assay.AssayContracts;
import network.assay.contracts.client.assay.InferenceCalls;
import network.assay.contracts.client.assay.InferenceParams;
import network.assay.contracts.client.send.TxIntent;
import org.springframework.util.function.SingletonSupplier;

/** Pays the oracles their share of inference and of questions, which needs no job and no report. */
final class InferenceFeeDuty implements Duty {
  /** A replaced committee is paid while it may still sign, and at most eight may. */
  private static final long EPOCHS_MAX = 8;

  private final AssayContracts contracts;

  /** The markets that pay oracles. After an upgrade there can be two. */
  private final Supplier<List<Paying>> markets;

  private record Paying(InferenceCalls market, InferenceParams params) {}

  InferenceFeeDuty(AssayContracts contracts) {
    this.contracts = contracts;
    this.markets =
        SingletonSupplier.of(() ->
            contracts.inferenceMarkets().stream()
                .map(market -> new Paying(market, market.params()))
                .filter(each -> each.params().clears())
                .toList())
            ::obtain;
  }

  @Override
  public String name() {
    return "inference-fees";
  }

  @Override
  public boolean isRecurring() {
    return true;
  }

  @Override
  public Duty.Plan plan(String subject, long nowS) {
    List<Paying> paying = markets.get();
    if (paying.isEmpty()) {
      return Duty.Plan.DONE;
    }
    long current = contracts.committee().currentEpoch();
    List<Duty.Call> calls = new ArrayList<>();
    for (Paying each : paying) {
      String name = each.equals(paying.getFirst()) ? "pay-epoch-" : "pay-previous-epoch-";
      calls.addAll(
          payments(
              each.market().clearing()::oracleFees,
              each.market().clearing()::payOracles,
              name,
              current));
    }
    // The network's fee arrives with the oracles', so an idle market needs no further read.
    Stream<Duty.Call> routing =
        calls.isEmpty() ? Stream.empty() : FeeDuty.routing(contracts).stream();
    for (AnswerCalls router : AnswerCalls.all(contracts)) {
      String name = router.isSecond() ? "pay-second-answers-" : "pay-answers-";
      calls.addAll(payments(router::oracleFees, router::payOracles, name, current));
    }
    return new Duty.Plan(
        Stream.concat(routing, calls.stream()).toList(), nowS + paying.getFirst().params().voteS());
  }

  private static List<Duty.Call> payments(
      LongFunction<BigInteger> earned,
      BiFunction<String, Long, TxIntent> pay,
      String name,
      long current) {
    return LongStream.rangeClosed(Math.max(1, current - EPOCHS_MAX), current)
        .boxed()
        .flatMap(epoch ->
            Stream.of(earned.apply(epoch))
                .filter(fees -> fees.signum() > 0)
                .map(fees -> Duty.Call.collecting(name + epoch, id -> pay.apply(id, epoch), fees)))
        .toList();
  }
}
