package network.assay.oracle.node.inference.engines;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Proxy;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.oracle.inference.answers.NextTokens;
import network.assay.oracle.inference.answers.QuestionFormat;
import network.assay.oracle.inference.chat.TopLogits;
import network.assay.oracle.inference.conversation.internal.SignedAnswer;
import network.assay.oracle.inference.workload.Answer;
import network.assay.oracle.inference.workload.Auditor;
import network.assay.oracle.inference.workload.Call;
import network.assay.oracle.inference.workload.Usage;
import network.assay.oracle.models.llama.RerunOptions;
import network.assay.oracle.node.inference.AuditCommittee;
import network.assay.oracle.node.inference.FakeAuditor;
import network.assay.oracle.node.inference.TestDevice;
import network.assay.oracle.node.inference.questions.QuestionCommittee;
import network.assay.oracle.verify.Finding;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class RerunWorkersTest {
  @Test
  void twoAuditsOfOneModelRunAtOnceOnSeparateCopies() throws Exception {
    CountDownLatch bothRun = new CountDownLatch(2);
    Set<Object> used = ConcurrentHashMap.newKeySet();
    Auditor model =
        new RerunWorkers(List.of(RerunOptions.cpu(1), RerunOptions.cpu(2)))
            .open(place ->
                (Auditor)
                    Proxy.newProxyInstance(
                        getClass().getClassLoader(),
                        new Class<?>[] {Auditor.class},
                        (_, _, _) -> {
                          used.add(place.threads());
                          bothRun.countDown();
                          return Finding.inconclusive(
                              "together: " + bothRun.await(1, TimeUnit.MINUTES));
                        }));
    Callable<Finding> audit =
        () ->
            model.audit(
                new Call(new byte[0], Bytes32.ZERO),
                new Answer(new byte[0], new byte[0], new Usage(1, 1)));
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (var finding : threads.invokeAll(List.of(audit, audit, audit))) {
        assertThat(finding.get()).isEqualTo(Finding.inconclusive("together: true"));
      }
    }
    assertThat(used).containsExactlyInAnyOrder(1, 2);
  }

  @Test
  void aModelIsDeclinedIfOneWorkerIsTooSlowForQuestions() {
    RerunWorkers workers = new RerunWorkers(List.of(RerunOptions.cpu(1), RerunOptions.cpu(2)));
    assertThat(workers.open(_ -> new FakeAuditor()).answersQuestions()).isTrue();
    Auditor mixed =
        workers.open(place -> {
          FakeAuditor copy = new FakeAuditor();
          copy.measuresRatios = place.threads() == 2;
          return copy;
        });
    assertThat(mixed.answersQuestions()).isFalse();
  }

  /** A default method that a wrapper inherits would hide the model's own. */
  @Test
  void theWrappersOfAnAuditorOverrideAllItsMethods() {
    Auditor copies = new RerunWorkers(List.of(RerunOptions.cpu(1))).open(_ -> new FakeAuditor());
    for (Class<?> wrapper : List.<Class<?>>of(copies.getClass(), SupervisedAuditor.class)) {
      assertThat(wrapper.getMethods()).noneMatch(each -> each.getDeclaringClass() == Auditor.class);
    }
  }

  @Test
  @Timeout(180)
  void noAuditRunsBetweenTheTokensOfAQuestion() throws InterruptedException {
    FakeAuditor engine = new FakeAuditor();
    engine.nextTokens = _ -> new NextTokens(_ -> TopLogits.NONE, 1, _ -> new byte[0], _ -> false);
    SupervisedAuditor model =
        new SupervisedAuditor(
            new RerunWorkers(List.of(RerunOptions.cpu(1))).open(_ -> engine),
            InstantSource.system());
    SignedAnswer response = new TestDevice(100, 1).serve(FakeAuditor.HONEST).signed();
    Thread audit = Thread.ofPlatform().daemon().unstarted(() -> model.judge(response));
    Bytes32 id = Keccak.hashUtf8("question");
    NextTokens tokens = model.nextTokens(new QuestionFormat(QuestionCommittee.DIGIT).call(id));

    int auditsInBetween =
        model.reserving(
            id,
            () -> {
              var _ = tokens.after(new int[0]);
              audit.start();
              AuditCommittee.await("the audit's wait")
                  .until(() -> audit.getState() == Thread.State.WAITING || !audit.isAlive());
              var _ = tokens.after(new int[1]);
              return engine.reruns.size();
            });
    audit.join();
    assertThat(auditsInBetween).isZero();
    assertThat(engine.reruns).hasSize(1);
  }
}
