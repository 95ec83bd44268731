package network.assay.agent.app.job;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import java.nio.file.Path;
import java.util.Set;
import network.assay.agent.evidence.SystemClock;
import network.assay.contracts.protocol.JobState;
import network.assay.contracts.protocol.Offer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which jobs keep the agent at the fast pace, and how often they are read. */
class ChainReadsTest {
  @TempDir Path folder;

  private final WordRuntime runtime = new WordRuntime();
  private final FakeNet net = new FakeNet(runtime, WordRuntime.MODEL);

  private Agents.Life agent() {
    return new Agents.Life(net, folder.resolve("agent.db"), runtime, ports -> ports);
  }

  private static void rounds(Agents.Life life, int count) {
    for (int i = 0; i < count; i++) {
      life.loop.book().poll();
    }
  }

  private static void awaitSeen(Agents.Life life, JobState state) {
    Agents.await(
        "the state " + state,
        () -> life.loop.book().kept().stream().anyMatch(job -> job.facts().state() == state));
  }

  @Test
  void anUnpaidOrderHasABudgetOfReadsAndStillStartsOnceItIsPaid() {
    net.state = JobState.NONE;
    net.tellsOfOpened = false;
    net.opensAccepted = false;
    try (Agents.Life life = agent()) {
      net.assignments.add(net.assignment());
      Agents.await("the first reading", () -> net.reads.get() > 0);
      rounds(life, 2_000);
      assertThat(net.reads).hasValueBetween(600, 650);
      assertThat(net.wakes).hasValue(0);

      synchronized (net) {
        net.state = JobState.RUNNING;
        net.deadlineS = net.chainTimeS + 120;
        net.volume = BigInteger.TEN;
      }
      awaitSeen(life, JobState.REPORTED);
    }
  }

  @Test
  void beyondTheBudgetOnlyAChangedVolumeOrAFailureMakesOrdersDue() throws Exception {
    var unpaid = new UnpaidOrders(net, net.self.device());
    Set<Integer> units = Set.of(Offer.FIXED);
    int rounds = 0;
    for (long nowMs = 0; nowMs < 3_000_000; nowMs += 500) {
      rounds += unpaid.areDue(60, units, nowMs) ? 1 : 0;
    }
    assertThat(rounds).as("ten within the budget, and three for the first volume").isEqualTo(13);
    unpaid.failed();
    assertThat(unpaid.areDue(60, units, 3_010_000)).isTrue();
    assertThat(unpaid.areDue(60, units, 3_020_000)).isFalse();
    net.volume = BigInteger.TEN;
    assertThat(unpaid.areDue(60, units, 3_025_000)).isTrue();
    assertThat(unpaid.areDue(60, units, 3_025_500)).isFalse();
    unpaid.paid();
    assertThat(unpaid.areDue(60, units, 3_026_000)).isTrue();
  }

  @Test
  void withLongWindowsAReportedJobRestsUntilItIsDisputed() {
    net.waitingPauseS = 60;
    try (Agents.Life life = agent()) {
      net.assignments.add(net.assignment());
      awaitSeen(life, JobState.REPORTED);
      net.reads.set(0);
      net.wakes.set(0);
      rounds(life, 100);
      // The agent's own round may have been under way.
      assertThat(net.reads).hasValueLessThan(2);
      assertThat(net.wakes).hasValueLessThan(2);

      synchronized (net) {
        net.state = JobState.DISPUTED;
        net.chainTimeS += 60;
      }
      awaitSeen(life, JobState.DISPUTED);
      rounds(life, 10);
      assertThat(net.wakes).hasValueGreaterThanOrEqualTo(10);
    }
  }

  @Test
  void retriesOfAnOfferShareOneReadingOfTheVolume() throws Exception {
    var volume = new OfferVolume(net, new SystemClock());
    assertThat(volume.of(net.self.device(), Offer.FIXED)).isZero();
    net.volume = BigInteger.TEN;
    assertThat(volume.of(net.self.device(), Offer.FIXED)).isZero();
    volume.published();
    assertThat(volume.of(net.self.device(), Offer.FIXED)).isEqualTo(10);
  }

  @Test
  void withShortWindowsAReportedJobKeepsTheAgentAwake() {
    try (Agents.Life life = agent()) {
      net.assignments.add(net.assignment());
      awaitSeen(life, JobState.REPORTED);
      net.wakes.set(0);
      rounds(life, 10);
      assertThat(net.wakes).hasValueGreaterThanOrEqualTo(10);
    }
  }
}
