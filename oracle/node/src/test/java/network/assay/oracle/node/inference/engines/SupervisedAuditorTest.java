package network.assay.oracle.node.inference.engines;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import network.assay.oracle.inference.conversation.internal.SignedAnswer;
import network.assay.oracle.inference.workload.Answer;
import network.assay.oracle.inference.workload.Auditor;
import network.assay.oracle.inference.workload.Call;
import network.assay.oracle.inference.workload.RequestCodec;
import network.assay.oracle.node.inference.AuditCommittee;
import network.assay.oracle.node.inference.FakeAuditor;
import network.assay.oracle.node.inference.TestDevice;
import network.assay.oracle.node.inference.market.Opening;
import network.assay.oracle.verify.Finding;
import org.junit.jupiter.api.Test;

class SupervisedAuditorTest {
  private static final String FATAL = "fatal";
  private static final String FORGED_AND_FATAL = "forged, and fatal at its end";

  private final TestDevice device = new TestDevice(1_000, 1);
  private final Engine engine = new Engine();
  private volatile Instant now = Instant.EPOCH;
  private final SupervisedAuditor auditor = new SupervisedAuditor(engine, () -> now);

  /** A fatal answer takes the engine down until it is restarted. */
  private static final class Engine implements Auditor {
    final FakeAuditor model = new FakeAuditor();
    volatile Runnable duringTest = () -> {};
    int crashes;
    boolean hasExited;

    @Override
    public boolean hasExited() {
      return hasExited;
    }

    @Override
    public Finding audit(Call call, Answer answer) {
      if (new String(answer.output(), UTF_8).contains(FATAL)) {
        crashes++;
        model.down = true;
      }
      return model.audit(call, answer);
    }

    @Override
    public Finding auditStart(Call call, Answer answer) {
      return new String(answer.output(), UTF_8).equals(FORGED_AND_FATAL)
          ? Finding.rejected("WRONG_LOGITS", "other logits", "the model's")
          : Finding.accepted("the start");
    }

    @Override
    public void testEngine() {
      duringTest.run();
      model.testEngine();
    }

    @Override
    public RequestCodec codec() {
      return model;
    }

    @Override
    public long promptTag(Call call) {
      return 1;
    }

    @Override
    public void close() {}
  }

  private void passAMinute() {
    now = now.plusSeconds(60);
    auditor.testIfDue();
  }

  /** Restarts the engine before each attempt. */
  private Finding verdictOf(SignedAnswer signed) {
    return Stream.generate(
            () -> {
              engine.model.down = false;
              passAMinute();
              return auditor.judge(signed);
            })
        .limit(10)
        .flatMap(Optional::stream)
        .findFirst()
        .orElseThrow();
  }

  @Test
  void anEngineThatHasExitedRestartsWithoutAnAudit() {
    engine.hasExited = true;
    engine.duringTest =
        () -> {
          assertThat(auditor.outage()).as("during the restart").isPresent();
          engine.hasExited = false;
        };

    auditor.testIfDue();

    assertThat(engine.hasExited).isFalse();
    assertThat(auditor.outage()).isEmpty();
  }

  @Test
  void anAuditWaitsForAsLongAsTheEngineIsDown() {
    SignedAnswer forged = device.serve(FakeAuditor.OTHER_WEIGHTS).signed();
    engine.model.down = true;
    for (int minute = 0; minute < 1_000; minute++) {
      assertThat(auditor.judge(forged)).isEmpty();
      passAMinute();
    }
    assertThat(auditor.outage())
        .contains(new Outage(Instant.EPOCH.plusSeconds(60), "Connection refused"));
    assertThat(engine.model.reruns).hasSize(1);

    assertThat(verdictOf(forged)).isInstanceOf(Finding.Rejected.class);
    assertThat(auditor.outage()).isEmpty();
  }

  @Test
  void crashesThatOtherResponsesCauseUseUpNoAttemptOfAForgery() {
    SignedAnswer forged = device.serve(FakeAuditor.OTHER_WEIGHTS).signed();
    for (int round = 0; round < 20; round++) {
      engine.model.down = false;
      passAMinute();
      assertThat(auditor.judge(device.serve(FATAL).signed())).isEmpty();
      assertThat(auditor.judge(forged)).isEmpty();
    }
    assertThat(verdictOf(forged)).isInstanceOf(Finding.Rejected.class);
  }

  @Test
  void aResponseThatCrashesTheEngineIsGivenUpAfterThreeRunsAndIsNotGuilty() {
    assertThat(verdictOf(device.serve(FATAL).signed())).isInstanceOf(Finding.Inconclusive.class);
    assertThat(engine.crashes).isEqualTo(3);
  }

  @Test
  void aForgeryThatCrashesTheEngineFailsOnItsStart() {
    assertThat(verdictOf(device.serve(FORGED_AND_FATAL).signed()))
        .isInstanceOf(Finding.Rejected.class);
  }

  @Test
  void noComplaintIsCheckedDuringARepeatedRun() {
    Opening served = device.serve(FakeAuditor.HONEST);
    engine.model.down = true;
    assertThat(auditor.judge(served.signed())).isEmpty();
    engine.model.down = false;
    List<Finding> checks = new ArrayList<>();
    engine.duringTest =
        () -> checks.add(CompletableFuture.supplyAsync(() -> served.check(auditor.codec())).join());

    assertThat(auditor.judge(served.signed()).orElseThrow().holds()).isTrue();
    assertThat(checks).singleElement().isInstanceOf(Finding.Inconclusive.class);
    assertThat(served.check(auditor.codec()).holds()).isTrue();
  }

  @Test
  void checksDoNotOvertakeARunThatWaitsToBeAlone() {
    Opening served = device.serve(FakeAuditor.HONEST);
    engine.model.down = true;
    assertThat(auditor.judge(served.signed())).isEmpty();
    engine.model.down = false;
    engine.model.gate = new CountDownLatch(1);
    Thread.startVirtualThread(
        () -> auditor.audit(served.signed().call(), served.signed().answer()));
    AuditCommittee.await("the other audit").until(() -> engine.model.reruns.size() == 2);

    var repeated = CompletableFuture.supplyAsync(() -> auditor.judge(served.signed()));
    AuditCommittee.await("a check that gives way")
        .until(() -> !served.check(auditor.codec()).holds());
    engine.model.gate.countDown();
    assertThat(repeated.join().orElseThrow().holds()).isTrue();
  }

  @Test
  void anAuditIsRepeatedOnlyAfterItsCommit() {
    SignedAnswer forged = device.serve(FORGED_AND_FATAL).signed();
    for (int request = 0; request < 10; request++) {
      engine.model.down = false;
      assertThat(auditor.attemptUncommitted(forged)).isEmpty();
    }
    assertThat(engine.crashes).isOne();
    assertThat(verdictOf(forged)).isInstanceOf(Finding.Rejected.class);
  }
}
