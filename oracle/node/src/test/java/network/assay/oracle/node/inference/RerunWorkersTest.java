package network.assay.oracle.node.inference;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import network.assay.contracts.protocol.Bytes32;
import network.assay.oracle.inference.workload.Answer;
import network.assay.oracle.inference.workload.Auditor;
import network.assay.oracle.inference.workload.Call;
import network.assay.oracle.inference.workload.Usage;
import network.assay.oracle.models.llama.RerunOptions;
import network.assay.oracle.verify.Finding;
import org.junit.jupiter.api.Test;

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
}
