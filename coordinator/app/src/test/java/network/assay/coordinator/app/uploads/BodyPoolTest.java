package network.assay.coordinator.app.uploads;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class BodyPoolTest {
  private static final long MB = 1_000_000;
  private final AtomicLong nowMs = new AtomicLong();
  private final BodyPool pool = new BodyPool("tests", 64 * MB, 100, nowMs::get);
  private final List<String> displaced = new ArrayList<>();

  private BodyPool.Lease upload(String sender, long bytes) {
    BodyPool.Lease lease = pool.open(sender, () -> displaced.add(sender));
    lease.grow(bytes);
    return lease;
  }

  @Test
  void aBurstDisplacesStalledUploadsOfManySenders() {
    IntStream.range(0, 64).forEach(i -> upload("stalled " + i, MB));
    nowMs.addAndGet(10_000);

    IntStream.range(0, 64).forEach(_ -> upload("team", 534_000));

    assertThat(displaced).hasSize(35).doesNotContain("team");
  }

  @Test
  void aWalletWaitsForItsShareAndLeavesRoomForItsNextBodies() throws InterruptedException {
    BodyPool.Lease first = pool.await("team", 20 * MB, Duration.ZERO);
    assertThatThrownBy(() -> pool.await("team", 20 * MB, Duration.ZERO))
        .hasMessageContaining("64 MB");
    upload("team", MB).complete();
    Thread.startVirtualThread(first::close);

    pool.await("team", 20 * MB, Duration.ofMinutes(1)).close();

    assertThat(displaced).isEmpty();
  }

  @Test
  void theSenderThatHoldsMostLosesItsOldestUpload() {
    upload("small", MB);
    BodyPool.Lease oldest = upload("large", 3 * MB);
    upload("large", 60 * MB);

    upload("large", MB).complete();

    assertThat(displaced).containsExactly("large");
    assertThatThrownBy(oldest::complete).hasMessageContaining("64 MB");
  }

  @Test
  void aDisplacedUploadCountsAgainstItsSenderUntilItsThreadReturns() {
    BodyPool.Lease blocked = upload("idle", 64 * MB);
    IntStream.range(0, 99).forEach(_ -> upload("idle", 0));
    upload("team", MB).complete();
    assertThat(displaced).containsExactly("idle");

    assertThatThrownBy(() -> upload("idle", 0)).hasMessageContaining("100 uploads");
    blocked.close();
    upload("idle", 0).complete();
  }

  @Test
  void oneSendersRunningRequestsLeaveRoomForOthers() {
    BodyPool.Lease running = upload("greedy", 33 * MB);
    running.complete();

    assertThatThrownBy(() -> upload("greedy", MB).complete()).hasMessageContaining("your share");
    upload("other", 31 * MB).complete();
    assertThatThrownBy(() -> upload("third", 1)).hasMessageContaining("your share");

    running.close();
    upload("greedy", 33 * MB).complete();
    assertThat(displaced).containsExactly("third");
  }
}
