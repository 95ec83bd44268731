package network.assay.oracle.node.committee;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import network.assay.contracts.client.store.SqliteStore;
import network.assay.oracle.node.loop.EventLoop;
import network.assay.oracle.report.TimerId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SeatTimersTest {
  private static final TimerId ONCE = new TimerId.Resend(1);
  private static final TimerId TWICE = new TimerId.Resend(2);
  private static final TimerId MOVED = new TimerId.Resend(3);
  private static final TimerId UNHEARD = new TimerId.Reveals();

  @Test
  void eachComesDueOnceAtItsLastTimeAndWhoIsNotHeardSpeaksLate(@TempDir Path folder)
      throws Exception {
    List<TimerId> due = new ArrayList<>();
    CompletableFuture<List<TimerId>> all = new CompletableFuture<>();
    try (SqliteStore store = SqliteStore.open(folder.resolve("oracle.db"));
        EventLoop loop = new EventLoop("timers", store, () -> {})) {
      SeatTimers timers =
          new SeatTimers(
              loop,
              () -> false,
              (_, id) -> {
                due.add(id);
                if (id.equals(UNHEARD)) {
                  all.complete(due);
                }
              });
      loop.start();
      var _ =
          loop.offer(turn -> {
            List.of(UNHEARD, MOVED, TWICE, ONCE, TWICE).forEach(id -> timers.set(turn, id, 5));
            timers.set(turn, MOVED, 10);
          });
      assertThat(all.get(1, TimeUnit.MINUTES)).containsExactly(TWICE, ONCE, MOVED, UNHEARD);
    }
  }
}
