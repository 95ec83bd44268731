package network.assay.oracle.node.operate;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import network.assay.contracts.client.HealthReading.Level;
import network.assay.contracts.client.assay.AssayEvent.VerdictChallenged;
import network.assay.contracts.client.assay.PanelCalls.Appeal;
import network.assay.contracts.client.assay.PanelCalls.Case;
import network.assay.contracts.client.assay.PanelCalls.Panel;
import network.assay.contracts.protocol.Address;
import org.junit.jupiter.api.Test;

/**
 * An operator learns in time that his key owes a vote, and the chain is asked no more than that.
 */
class AppealMonitorTest {
  private final List<VerdictChallenged> followed = new ArrayList<>();
  private final Map<VerdictChallenged, Appeal> chain = new HashMap<>();
  private final AppealMonitor watch = new AppealMonitor(() -> List.copyOf(followed), this::asked);
  private int questions;

  private Appeal asked(VerdictChallenged challenge) {
    questions++;
    return Optional.ofNullable(chain.get(challenge))
        .orElseThrow(() -> new IllegalStateException("no endpoint answers"));
  }

  private static VerdictChallenged challenge(long jobId, long voteUntil) {
    return new VerdictChallenged(jobId, 1, Address.ZERO, voteUntil, Optional.empty());
  }

  private void says(VerdictChallenged of, Panel panel, int member, long voted) {
    Case last = new Case(Address.ZERO, BigInteger.ONE, of.voteUntil(), 1, 1, 0, voted, true, panel);
    chain.put(of, new Appeal(of, last, member));
  }

  @Test
  void aDrawnKeyOwesItsVoteUntilItWasGiven() {
    VerdictChallenged late = challenge(7, 2_000_000_000);
    VerdictChallenged soon = challenge(-1, 1_900_000_000);
    followed.addAll(List.of(late, soon));
    says(late, Panel.AWAITED, -1, 0);
    says(soon, Panel.AWAITED, -1, 0);
    watch.poll();
    assertThat(watch.waiting()).contains(List.of());
    assertThat(watch.health().isUp()).isTrue();

    says(late, Panel.DRAWN, 2, 0b011);
    says(soon, Panel.DRAWN, 0, 0);
    watch.poll();
    assertThat(watch.waiting()).contains(List.of(soon, late));
    assertThat(watch.health().level()).isEqualTo(Level.DEGRADED);
    assertThat(watch.health().reason())
        .isEqualTo(
            "selected for an appeal's panel: vote on job 18446744073709551615 by"
                + " 2030-03-17T17:46:40Z (assay oracle panel judge 18446744073709551615);"
                + " not voting costs stake; so do 1 more");

    says(soon, Panel.DRAWN, 0, 0b001);
    watch.poll();
    assertThat(watch.waiting()).contains(List.of(late));
    followed.clear(); // its time is over
    watch.poll();
    assertThat(watch.health().isUp()).isTrue();
  }

  @Test
  void aPanelOfOthersIsNotAskedForAtEachLook() {
    VerdictChallenged others = challenge(7, 2_000_000_000);
    followed.add(others);
    says(others, Panel.DRAWN, -1, 0);
    for (int poll = 0; poll < 20; poll++) {
      watch.poll();
    }
    assertThat(questions).isEqualTo(1);
    says(others, Panel.DRAWN, 1, 0); // the block that drew it was replaced
    watch.poll();
    assertThat(watch.waiting()).contains(List.of(others));
  }

  @Test
  void whatCannotBeAskedIsNotTakenForNoAppeal() {
    watch.poll();
    followed.add(challenge(7, 2_000_000_000));
    watch.poll();
    watch.poll();
    assertThat(watch.health().isUp()).isTrue();
    watch.poll();
    assertThat(watch.waiting()).isEmpty();
    assertThat(watch.health().reason())
        .isEqualTo(
            "not known whether an appeal waits for this key's vote (assay oracle panel ls):"
                + " no endpoint answers");
  }
}
