package network.assay.coordinator.app.store;

import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import network.assay.coordinator.app.flow.TestDatabase;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class ChangeNotifierTest {
  @Test
  void aReloadThatFailsIsRepeated() {
    AtomicInteger reloads = new AtomicInteger();
    try (ChangeNotifier notifier = new ChangeNotifier(TestDatabase.empty())) {
      notifier.add(
          new ChangeNotifier.Listener() {
            @Override
            public void onChange(String topic, String id) {}

            @Override
            public void onGap() {
              if (reloads.incrementAndGet() == 1) {
                throw new StoreException("No space left on device");
              }
            }
          });
      notifier.start();
      await().atMost(Duration.ofSeconds(30)).until(() -> reloads.get() > 1);
    }
  }
}
