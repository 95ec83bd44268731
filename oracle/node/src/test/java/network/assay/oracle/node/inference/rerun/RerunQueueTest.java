package network.assay.oracle.node.inference.rerun;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import java.util.List;
import java.util.Optional;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.inference.ConversationTurn;
import network.assay.contracts.protocol.inference.InferenceRequest;
import network.assay.contracts.protocol.inference.InferenceResponse;
import network.assay.oracle.node.inference.TestDevice;
import org.junit.jupiter.api.Test;

class RerunQueueTest {
  private static final Address FLOODER = TestDevice.key("flooder").address();

  private static final long COMMITTED_AT = 1_000;

  private final RerunQueue queue = new RerunQueue();
  private int requests;

  private InferenceResponse response(long tokens, long amount) {
    Bytes32 id = Keccak.hashUtf8("request " + requests++);
    return new InferenceResponse(
        id, id, id, id, tokens, 0, BigInteger.valueOf(amount), BigInteger.ZERO);
  }

  private InferenceResponse add(Address provider, long tokens, long amount) {
    InferenceResponse response = response(tokens, amount);
    queue.add(provider, RerunQueue.Entry.selected(response, COMMITTED_AT));
    return response;
  }

  private Bytes32 run(long nanos) throws InterruptedException {
    RerunQueue.Turn turn = queue.take();
    queue.finish(turn, nanos);
    return turn.leaves().getFirst();
  }

  @Test
  void aFloodDoesNotDelayAnotherProvider() throws InterruptedException {
    for (int i = 0; i < 5_000; i++) {
      add(FLOODER, 30_000, 1_000_000);
    }
    run(1_000);
    Bytes32 first = add(TestDevice.PROVIDER, 100, 20).leaf();
    Bytes32 second = add(TestDevice.PROVIDER, 100, 10).leaf();

    assertThat(List.of(run(10), run(10))).containsExactly(first, second);
  }

  @Test
  void aFloodGetsAsMuchTimeAsAStalledRerunTookAndNoMore() throws InterruptedException {
    add(TestDevice.PROVIDER, 100, 20);
    InferenceResponse next = add(TestDevice.PROVIDER, 100, 10);
    for (int i = 0; i < 1_000; i++) {
      queue.add(FLOODER, RerunQueue.Entry.early(response(100, 100)));
    }
    run(SECONDS.toNanos(600));

    int floodS = 0;
    while (!run(SECONDS.toNanos(1)).equals(next.leaf())) {
      floodS++;
    }
    assertThat(floodS).isEqualTo(600);
  }

  @Test
  void cheapFillerComesAfterTheProvidersPaidAndAccusedResponses() throws InterruptedException {
    InferenceResponse filler = add(FLOODER, 30_000, 100);
    InferenceResponse accused = add(FLOODER, 30_000, 1);
    InferenceResponse paid = add(FLOODER, 100, 50);
    queue.add(FLOODER, RerunQueue.Entry.accused(accused, COMMITTED_AT));
    queue.add(FLOODER, RerunQueue.Entry.selected(accused, COMMITTED_AT));

    assertThat(List.of(run(1), run(1), run(1)))
        .containsExactly(accused.leaf(), paid.leaf(), filler.leaf());
  }

  @Test
  void aRunningRerunIsQueuedAgainOnlyAfterItHasFinished() throws InterruptedException {
    InferenceResponse running = add(FLOODER, 100, 50);
    InferenceResponse waiting = add(FLOODER, 100, 1);
    RerunQueue.Turn turn = queue.take();
    queue.add(FLOODER, RerunQueue.Entry.accused(running, COMMITTED_AT));
    queue.finish(turn, 1);

    assertThat(run(1)).isEqualTo(waiting.leaf());
    queue.add(FLOODER, RerunQueue.Entry.selected(running, COMMITTED_AT));
    assertThat(run(1)).isEqualTo(running.leaf());
  }

  @Test
  void workersRunAtOnceAndOneProviderDoesNotTakeThemAll() throws InterruptedException {
    add(FLOODER, 100, 50);
    add(FLOODER, 100, 50);
    add(TestDevice.PROVIDER, 100, 1);
    List<RerunQueue.Turn> running = List.of(queue.take(), queue.take(), queue.take());
    assertThat(running)
        .extracting(RerunQueue.Turn::provider)
        .containsExactly(FLOODER, TestDevice.PROVIDER, FLOODER);
    assertThat(queue.unfinished()).hasSize(3);
    running.forEach(turn -> queue.finish(turn, 1));
    assertThat(queue.unfinished()).isEmpty();
  }

  @Test
  void nothingThatAProviderSendsLaterOvertakesACommittedSample() throws InterruptedException {
    InferenceResponse early = response(1, 1_000_000);
    InferenceResponse later = response(1, 1_000_000);
    InferenceResponse sample = response(30_000, 1);
    queue.add(FLOODER, RerunQueue.Entry.early(early));
    queue.add(FLOODER, RerunQueue.Entry.early(sample));
    queue.add(FLOODER, RerunQueue.Entry.accused(later, COMMITTED_AT + 1));
    queue.add(FLOODER, RerunQueue.Entry.selected(sample, COMMITTED_AT));
    assertThat(List.of(run(1), run(1), run(1)))
        .containsExactly(sample.leaf(), later.leaf(), early.leaf());
  }

  @Test
  void aSampleThatWasTakenOverComesAfterOwnWorkAndIsNoLag() throws InterruptedException {
    InferenceResponse early = response(1, 1_000);
    InferenceResponse takenOver = response(1, 1_000);
    queue.add(FLOODER, RerunQueue.Entry.early(early));
    queue.add(FLOODER, RerunQueue.Entry.takenOver(takenOver, COMMITTED_AT - 1));
    InferenceResponse own = add(FLOODER, 100, 1);

    assertThat(queue.unfinished()).filteredOn(RerunQueue.Entry::isOwnDuty).hasSize(1);
    assertThat(List.of(run(1), run(1), run(1)))
        .containsExactly(own.leaf(), takenOver.leaf(), early.leaf());
  }

  @Test
  void theTurnsOfARunAreTakenTogetherAndTheLongestFirst() throws InterruptedException {
    var turn = new ConversationTurn(1, Bytes32.ZERO, 7, BigInteger.ZERO);
    var request =
        new InferenceRequest(Bytes32.ZERO, Bytes32.ZERO, BigInteger.ONE, 0, 0, Optional.of(turn));
    List<InferenceResponse> run = List.of(response(100, 100), response(300, 30), response(200, 20));
    run.forEach(
        each -> queue.add(FLOODER, RerunQueue.Entry.selected(each, COMMITTED_AT).inRunOf(request)));
    InferenceResponse between = add(FLOODER, 100, 50);

    assertThat(queue.take().leaves())
        .containsExactly(run.get(1).leaf(), run.get(2).leaf(), run.get(0).leaf());
    assertThat(queue.take().leaves()).containsExactly(between.leaf());
  }
}
