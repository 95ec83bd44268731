package network.assay.contracts.client.answers.internal;

import java.math.BigInteger;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import network.assay.contracts.bindings.abi.AnswerRouterAbi;
import network.assay.contracts.client.answers.AnswerCalls;
import network.assay.contracts.client.rpc.BlockSearch;
import network.assay.contracts.client.rpc.ChainLog;
import network.assay.contracts.client.rpc.LogFilter;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.protocol.Bytes32;

/**
 * The questions that are neither answered nor refunded, oldest first. They are read from the logs
 * again after each of the router's events, so nothing is stored, and a restart or a reorganisation
 * needs no handling. Thread-safe.
 */
public final class OpenQuestions implements Supplier<List<AnswerCalls.Asked>> {
  /** For so long after its deadline, a question is listed to be refunded. */
  private static final long REFUND_S = 600;

  /** Read again each time, because a reorganisation may have moved a question into them. */
  private static final Duration RECENT = Duration.ofSeconds(32);

  private static final long RECENT_BLOCKS = 16;
  private static final long UNKNOWN = -1;

  private final AnswerCalls router;
  private final RpcEndpoints rpc;
  private final Supplier<List<AnswerCalls.Asked>> watched;
  private List<AnswerCalls.Asked> open = List.of();
  private BigInteger count = BigInteger.ZERO;
  private long readUpTo = UNKNOWN;

  /** The open questions of all these routers. */
  public static Supplier<List<AnswerCalls.Asked>> of(RpcEndpoints rpc, List<AnswerCalls> routers) {
    List<OpenQuestions> all = routers.stream().map(each -> new OpenQuestions(rpc, each)).toList();
    return () -> all.stream().flatMap(each -> each.get().stream()).toList();
  }

  private OpenQuestions(RpcEndpoints rpc, AnswerCalls router) {
    this.router = router;
    this.rpc = rpc;
    this.watched = rpc.watch(List.of(router.address()), this::read);
  }

  @Override
  public List<AnswerCalls.Asked> get() {
    return watched.get();
  }

  /** An idle router costs two calls, and no search. */
  private List<AnswerCalls.Asked> read() {
    long head = rpc.compareRead("the head", RpcEndpoints.Question::blockNumber);
    BigInteger asked = router.count();
    if (!asked.equals(count) || !open.isEmpty()) {
      long nowS = rpc.heads().latest().timestampS();
      open = search(firstBlock(nowS), nowS);
    }
    count = asked;
    readUpTo = head;
    return open;
  }

  private long firstBlock(long nowS) {
    if (readUpTo == UNKNOWN) {
      return BlockSearch.lastUpTo(rpc, nowS - router.timeoutS() - REFUND_S);
    }
    long oldest = open.isEmpty() ? readUpTo : Math.min(readUpTo, open.getFirst().block());
    return oldest - rpc.heads().blocksIn(RECENT, RECENT_BLOCKS);
  }

  private List<AnswerCalls.Asked> search(long fromBlock, long nowS) {
    List<ChainLog> logs =
        rpc.logs().all(LogFilter.of(List.of(router.address())), Math.max(0, fromBlock));
    Map<Bytes32, AnswerCalls.Asked> found = new LinkedHashMap<>();
    router.questionsIn(logs).forEach(question -> found.put(question.id(), question));
    for (ChainLog log : logs) {
      log.decode(AnswerRouterAbi.Answered.TYPE).ifPresent(event -> found.remove(event.id()));
      log.decode(AnswerRouterAbi.QuestionRefunded.TYPE)
          .ifPresent(event -> found.remove(event.id()));
    }
    return found.values().stream().filter(each -> nowS <= each.deadlineS() + REFUND_S).toList();
  }
}
