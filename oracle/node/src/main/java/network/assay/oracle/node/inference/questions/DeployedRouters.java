package network.assay.oracle.node.inference.questions;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import network.assay.contracts.client.answers.AnswerCalls;
import network.assay.contracts.client.answers.internal.DeclineCalls;
import network.assay.contracts.client.answers.internal.OpenQuestions;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.sign.EcdsaSigner;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.QuorumSignatures;
import network.assay.contracts.protocol.answers.ModelAnswer;
import network.assay.contracts.protocol.internal.ModelDecline;
import network.assay.contracts.service.dispute.Retries;
import network.assay.oracle.node.inference.market.DeployedMarket;

/** The routers of the address book. */
public final class DeployedRouters implements Routers {
  /**
   * Only the chain announces a question, so the idle pace may use just a small part of its time.
   */
  private static final int POLLS_PER_TIMEOUT = 15;

  private final RpcEndpoints rpc;
  private final List<AnswerCalls> routers;
  private final Supplier<List<AnswerCalls.Asked>> open;
  private final Map<AnswerCalls, Supplier<Long>> timeouts = new HashMap<>();
  private final Retries sender;
  private final IntPredicate isWithinShare;

  /**
   * @param isWithinShare whether at most so many percent of today's gas are spent
   */
  public DeployedRouters(
      RpcEndpoints rpc, List<AnswerCalls> routers, Retries sender, IntPredicate isWithinShare) {
    this.isWithinShare = isWithinShare;
    this.rpc = rpc;
    this.routers = routers;
    this.open = OpenQuestions.of(rpc, routers);
    this.sender = sender;
    routers.forEach(each -> timeouts.put(each, rpc.watch(List.of(each.address()), each::timeoutS)));
  }

  private AnswerCalls routerOf(AnswerCalls.Asked asked) {
    return routers.stream()
        .filter(each -> each.isSecond() == asked.question().rule().isSecondRouter())
        .findFirst()
        .orElseThrow();
  }

  @Override
  public List<AnswerCalls.Asked> open() {
    for (Supplier<Long> timeoutS : timeouts.values()) {
      rpc.heads().readWithin(Duration.ofSeconds(timeoutS.get() / POLLS_PER_TIMEOUT));
    }
    return open.get();
  }

  @Override
  public boolean hasSecond() {
    return routers.stream().anyMatch(AnswerCalls::isSecond);
  }

  @Override
  public Eip712Domain domain(AnswerCalls.Asked asked) {
    return routerOf(asked).domain();
  }

  @Override
  public long timeoutS(AnswerCalls.Asked asked) {
    return Objects.requireNonNull(timeouts.get(routerOf(asked))).get();
  }

  @Override
  public boolean isOpen(AnswerCalls.Asked asked) {
    return routerOf(asked).statusOf(asked.id()) == ModelAnswer.Status.OPEN;
  }

  @Override
  public boolean hasSpareGas() {
    return isWithinShare.test(DeployedMarket.SPARE_PERCENT);
  }

  @Override
  public void deliver(AnswerCalls.Asked asked, ModelAnswer answer, QuorumSignatures signatures) {
    // The id binds the signatures, because a later attempt can have others.
    String purpose = "answer/" + Keccak.hash(signatures.signatures());
    sender.send(purpose, id -> routerOf(asked).deliver(id, answer, signatures));
  }

  @Override
  public void refund(AnswerCalls.Asked asked) {
    sender.send("refund-question/" + asked.id(), id -> routerOf(asked).refund(id, asked.id()));
  }

  @Override
  public void setDeclined(EcdsaSigner key, long epoch, Bytes32 model, boolean isDeclined) {
    AnswerCalls router = routers.stream().filter(AnswerCalls::isSecond).findFirst().orElseThrow();
    DeclineCalls declines = new DeclineCalls(rpc, router.address());
    ModelDecline last = declines.last(epoch, model, key.address());
    if (last.isDeclined() != isDeclined) {
      ModelDecline next = last.reversed();
      Bytes32 digest = next.digest(router.domain());
      sender.send("decline/" + digest, id -> declines.send(id, next, key.sign(digest)));
    }
  }
}
