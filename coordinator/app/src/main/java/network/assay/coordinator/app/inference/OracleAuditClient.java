package network.assay.coordinator.app.inference;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.inference.AuditSampling;
import network.assay.contracts.wire.Accepted;
import network.assay.contracts.wire.AnswerProposal;
import network.assay.contracts.wire.AnswerVerdict;
import network.assay.contracts.wire.AuditPasses;
import network.assay.contracts.wire.AuditQuery;
import network.assay.contracts.wire.AuditState;
import network.assay.contracts.wire.AuditStates;
import network.assay.contracts.wire.AuditedModels;
import network.assay.contracts.wire.OracleAuditsGrpc;
import network.assay.contracts.wire.OracleAuditsGrpc.OracleAuditsBlockingStub;
import network.assay.contracts.wire.ResponseOpening;
import network.assay.contracts.wire.WindowQuery;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Calls the OracleAudits service of all configured oracles at once. Their answers are untrusted.
 */
final class OracleAuditClient {
  /** The most requests in one query. */
  static final int BATCH_MAX = 1_024;

  private static final Logger LOG = LoggerFactory.getLogger(OracleAuditClient.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final Duration COMPLAINT_TIMEOUT = Duration.ofSeconds(30);
  private static final int ANSWER_BYTES_MAX = BATCH_MAX * 1_024;
  private static final int COMPLAINT_ATTEMPTS = 8;

  /** Complaints contain prompts, so they wait in memory only. */
  private final Semaphore complaintBytes = new Semaphore(128 * 1024 * 1024);

  private final Supplier<Map<Bytes32, Channel>> channels;
  private final Supplier<Map<Bytes32, Channel>> members;
  private final IntSupplier seats;
  private final ExecutorService executor;
  private final SlowOracles slow = new SlowOracles(System::nanoTime);

  /**
   * @param channels by the oracle's TLS pin
   * @param members those of them that no rotation has replaced
   */
  OracleAuditClient(
      Supplier<Map<Bytes32, Channel>> channels,
      Supplier<Map<Bytes32, Channel>> members,
      IntSupplier seats,
      ExecutorService executor) {
    this.seats = seats;
    this.members = members;
    this.channels = channels;
    this.executor = executor;
  }

  /** What each oracle that answered knows about these requests, by its pin. */
  Map<Bytes32, AuditStates> audits(List<Bytes32> requests) {
    AuditQuery query = AuditQuery.newBuilder().addAllRequests(bytes(requests)).build();
    return askQuorum(stub -> stub.getAudits(query));
  }

  /** The models that each current member that answered has loaded, by its pin. */
  Map<Bytes32, AuditedModels> models() {
    return ask(members.get(), TIMEOUT, stub -> stub.listModels(Accepted.getDefaultInstance()));
  }

  /** An oracle's host and port, or its pin if it is no longer configured. */
  String name(Bytes32 pin) {
    Channel channel = channels.get().get(pin);
    return channel == null ? pin.hex() : channel.authority();
  }

  /** 2f+1 of the current members. */
  int quorum() {
    return 2 * ((seats.getAsInt() - 1) / 3) + 1;
  }

  /** The seeds of a committed window that oracles reveal and that match its certificate. */
  Set<Bytes32> seeds(Bytes32 window, List<Bytes32> seedHashes) {
    WindowQuery query =
        WindowQuery.newBuilder()
            .setWindow(ByteString.copyFrom(window.toArray()))
            .addAllSeedHashes(bytes(seedHashes))
            .build();
    return askQuorum(stub -> stub.reveal(query)).values().stream()
        .filter(answer -> answer.getSeed().size() == Bytes32.SIZE)
        .map(answer -> Bytes32.of(answer.getSeed().toByteArray()))
        .filter(seed -> seedHashes.contains(AuditSampling.seedHash(seed)))
        .collect(Collectors.toSet());
  }

  /** Sends a complaint in the background, and retries the oracles that did not accept it. */
  void complain(ResponseOpening opening) {
    inBackground(opening, () -> deliver(opening));
  }

  /** The state of a requested audit at each of these oracles that took it, by its pin. */
  Map<Bytes32, AuditState> audit(Collection<Bytes32> pins, ResponseOpening opening) {
    Map<Bytes32, Channel> chosen = new HashMap<>(channels.get());
    chosen.keySet().retainAll(pins);
    return ask(chosen, TIMEOUT, stub -> stub.audit(opening));
  }

  /** What each oracle that answered makes of an answer to a contract's question, by its pin. */
  Map<Bytes32, AnswerVerdict> propose(AnswerProposal proposal) {
    return ask(channels.get(), TIMEOUT, stub -> stub.propose(proposal));
  }

  void pass(AuditPasses passes) {
    var _ = ask(channels.get(), TIMEOUT, stub -> stub.pass(passes));
  }

  /** Runs a task that keeps an opening in memory, unless too many do. */
  void inBackground(ResponseOpening opening, Runnable task) {
    int size = opening.getSerializedSize();
    if (!complaintBytes.tryAcquire(size)) {
      LOG.warn("A response was not sent to the oracles, because too many are waiting for them.");
      return;
    }
    executor.execute(() -> {
      try {
        task.run();
      } catch (RuntimeException e) {
        LOG.warn("A response could not be sent to the oracles: {}", e.getMessage());
      } finally {
        complaintBytes.release(size);
      }
    });
  }

  private void deliver(ResponseOpening opening) {
    Map<Bytes32, Channel> waiting = new HashMap<>(channels.get());
    for (int attempt = 0; attempt < COMPLAINT_ATTEMPTS; attempt++) {
      waiting
          .keySet()
          .removeAll(ask(waiting, COMPLAINT_TIMEOUT, stub -> stub.complain(opening)).keySet());
      if (waiting.isEmpty() || !Futures.pause(Duration.ofSeconds(1L << attempt))) {
        return;
      }
    }
    LOG.warn("{} oracles did not accept a complaint.", waiting.size());
  }

  /** Waits for every answer. */
  private <T> Map<Bytes32, T> ask(
      Map<Bytes32, Channel> oracles, Duration timeout, Function<OracleAuditsBlockingStub, T> call) {
    Map<Bytes32, T> answers = new HashMap<>();
    start(oracles, timeout, call)
        .forEach((pin, future) ->
            answer(pin, future, timeout).ifPresent(answer -> answers.put(pin, answer)));
    return answers;
  }

  /** Waits for 2f+1 answers, and for the others as long as {@link SlowOracles} allows. */
  private <T> Map<Bytes32, T> askQuorum(Function<OracleAuditsBlockingStub, T> call) {
    Map<Bytes32, CompletableFuture<T>> pending = start(channels.get(), TIMEOUT, call);
    awaitQuorum(pending.values());
    long quorumAtNs = System.nanoTime();
    Map<Bytes32, T> answers = new HashMap<>();
    pending.forEach((pin, future) -> {
      long beforeNs = System.nanoTime();
      Duration left = slow.timeLeft(pin).minusNanos(beforeNs - quorumAtNs);
      answer(pin, future, left).ifPresent(answer -> answers.put(pin, answer));
      slow.waited(pin, Duration.ofNanos(System.nanoTime() - beforeNs));
    });
    return answers;
  }

  /** Also returns once every call has ended. */
  private <T> void awaitQuorum(Collection<CompletableFuture<T>> calls) {
    var missing = new AtomicInteger(quorum());
    var running = new AtomicInteger(calls.size());
    var reached = new CompletableFuture<Boolean>();
    for (CompletableFuture<T> call : calls) {
      var _ =
          call.whenComplete((_, failure) -> {
            boolean hasQuorum = failure == null && missing.decrementAndGet() == 0;
            if (running.decrementAndGet() == 0 || hasQuorum) {
              reached.complete(true);
            }
          });
    }
    var _ = Futures.await(reached, calls.isEmpty() ? Duration.ZERO : TIMEOUT);
  }

  private <T> Map<Bytes32, CompletableFuture<T>> start(
      Map<Bytes32, Channel> oracles, Duration timeout, Function<OracleAuditsBlockingStub, T> call) {
    Map<Bytes32, CompletableFuture<T>> pending = new HashMap<>();
    oracles.forEach((pin, channel) -> {
      OracleAuditsBlockingStub stub =
          OracleAuditsGrpc.newBlockingStub(channel)
              .withDeadlineAfter(timeout)
              .withMaxInboundMessageSize(ANSWER_BYTES_MAX);
      pending.put(pin, CompletableFuture.supplyAsync(() -> call.apply(stub), executor));
    });
    return pending;
  }

  private static <T> Optional<T> answer(Bytes32 pin, Future<T> future, Duration timeout) {
    try {
      return Futures.await(future, timeout);
    } catch (StatusRuntimeException e) {
      LOG.debug("The oracle with pin {} did not answer: {}", pin, e.getStatus());
      return Optional.empty();
    }
  }

  private static List<ByteString> bytes(List<Bytes32> words) {
    return words.stream().map(word -> ByteString.copyFrom(word.toArray())).toList();
  }
}
