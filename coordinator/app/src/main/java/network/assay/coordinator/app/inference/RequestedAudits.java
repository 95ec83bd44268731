package network.assay.coordinator.app.inference;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.inference.AuditRatio;
import network.assay.contracts.protocol.inference.AuditResult;
import network.assay.contracts.protocol.inference.InferenceReceipt;
import network.assay.contracts.protocol.inference.SignedMessage;
import network.assay.contracts.wire.AuditPasses;
import network.assay.contracts.wire.AuditState;
import network.assay.contracts.wire.ResponseOpening;

/**
 * Has f+1 oracles re-run a response as soon as it is delivered. If that fails, the certifiers of
 * its window still audit it.
 */
final class RequestedAudits {
  private static final Duration POLL = Duration.ofMillis(500);
  private static final Duration TIMEOUT = Duration.ofMinutes(5);

  /** After each such period without enough results, one more oracle is asked. */
  private static final Duration SLOW = Duration.ofSeconds(30);

  private final InferenceChain chain;
  private final OracleAuditClient oracles;
  private final Receipts receipts;

  RequestedAudits(InferenceChain chain, OracleAuditClient oracles, Receipts receipts) {
    this.chain = chain;
    this.oracles = oracles;
    this.receipts = receipts;
  }

  /** Does not wait. */
  void start(InferenceReceipt receipt, long epoch, ResponseOpening opening) {
    oracles.inBackground(
        opening,
        () -> {
          Committee committee = chain.committee(epoch);
          InferenceReceipt.Audit audit = collect(receipt, committee, opening);
          receipts.addResults(receipt.id(), audit);
          if (audit.state() == InferenceReceipt.AuditState.PASSED) {
            oracles.pass(
                AuditPasses.newBuilder()
                    .setEntry(opening.getEntry())
                    .addAllResults(audit.results().stream().map(WireMessages::write).toList())
                    .build());
          }
        });
  }

  private InferenceReceipt.Audit collect(
      InferenceReceipt receipt, Committee committee, ResponseOpening opening) {
    List<Bytes32> unasked = new ArrayList<>(committee.pins());
    Collections.rotate(unasked, receipt.id().toArray()[0]);
    Set<Bytes32> working = new HashSet<>();
    List<SignedMessage<AuditResult>> results = List.of();
    Set<SignedMessage<AuditRatio>> ratios = new LinkedHashSet<>();
    ResponseOpening poll = ResponseOpening.newBuilder().setEntry(opening.getEntry()).build();
    long startNs = System.nanoTime();
    for (long waitedNs = 0;
        agreeing(results) <= committee.f() && waitedNs < TIMEOUT.toNanos();
        waitedNs = System.nanoTime() - startNs) {
      long missing =
          committee.f() + 1 + waitedNs / SLOW.toNanos() - agreeing(results) - working.size();
      List<Bytes32> next = unasked.subList(0, Math.clamp(missing, 0, unasked.size()));
      working.addAll(oracles.audit(next, opening).keySet());
      next.clear();
      if ((working.isEmpty() && unasked.isEmpty()) || !Futures.pause(POLL)) {
        break;
      }
      Map<Bytes32, AuditState> answers = oracles.audit(working, poll);
      working.removeIf(pin -> !answers.containsKey(pin) || answers.get(pin).hasResult());
      var signed =
          answers.values().stream()
              .filter(AuditState::hasResult)
              .flatMap(
                  answer -> WireMessages.read(answer.getResult(), AuditResult::fromWords).stream());
      results =
          AuditRound.validResults(receipt, Stream.concat(results.stream(), signed), committee);
      answers.values().stream()
          .filter(AuditState::hasResult)
          .forEach(answer -> SignedRatios.read(answer).ifPresent(ratios::add));
    }
    InferenceReceipt.AuditState state =
        isPassed(results, committee)
            ? InferenceReceipt.AuditState.PASSED
            : InferenceReceipt.AuditState.PENDING;
    return SignedRatios.attach(
        receipt, new InferenceReceipt.Audit(state, results), ratios.stream());
  }

  /** How many results have the most frequent outcome. */
  private static long agreeing(List<SignedMessage<AuditResult>> results) {
    return results.stream()
        .mapToLong(each -> count(results, each.message().outcome()))
        .max()
        .orElse(0);
  }

  static boolean isPassed(List<SignedMessage<AuditResult>> results, Committee committee) {
    return count(results, AuditResult.PASSED) > committee.f() && !isFailed(results, committee);
  }

  static boolean isFailed(List<SignedMessage<AuditResult>> results, Committee committee) {
    return count(results, AuditResult.FAILED) > committee.f();
  }

  static long count(List<SignedMessage<AuditResult>> results, int outcome) {
    return results.stream().filter(each -> each.message().outcome() == outcome).count();
  }
}
