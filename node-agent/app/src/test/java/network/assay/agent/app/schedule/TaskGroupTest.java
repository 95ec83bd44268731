package network.assay.agent.app.schedule;

import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class TaskGroupTest {
  @Test
  void aTaskIsRepeatedAfterAnError() {
    AtomicInteger rounds = new AtomicInteger();
    try (TaskGroup tasks = new TaskGroup("test")) {
      tasks.repeat(
          "allocate",
          Duration.ofMillis(1),
          () -> {
            if (rounds.incrementAndGet() == 1) {
              throw new OutOfMemoryError("simulated");
            }
            return TaskGroup.DONE;
          });
      await().dontCatchUncaughtExceptions().until(() -> rounds.get() == 2);
    }
  }
}
