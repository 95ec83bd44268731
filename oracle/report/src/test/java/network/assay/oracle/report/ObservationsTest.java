package network.assay.oracle.report;

import static network.assay.oracle.report.Fixture.commitment;
import static network.assay.oracle.report.Fixture.only;
import static network.assay.oracle.report.Fixture.refusals;
import static network.assay.oracle.report.Fixture.reveal;
import static network.assay.oracle.report.Fixture.said;
import static network.assay.oracle.report.Fixture.verdict;
import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.PackedVerdict;
import network.assay.contracts.protocol.VerdictCode;
import org.junit.jupiter.api.Test;

/** The jobs as member 3 sees them. */
class ObservationsTest {
  private static final PackedVerdict FRAUD =
      new PackedVerdict(1, VerdictCode.FRAUD, BigInteger.ZERO, Bytes32.ZERO);

  private final Set<Long> closed = new HashSet<>();
  private final Observations node = fresh();

  private Observations fresh() {
    return new Observations(
        Fixture.view(3), Fixture.signatures(3), Fixture.TIMINGS, closed::contains);
  }

  private List<Effect> observe(long jobId, long attempt) {
    return node.observe(jobId, attempt, verdict(jobId), Fixture.leaf(jobId), Fixture.salt(3));
  }

  private List<Effect> quorumOfCommits(long attempt) {
    List<Effect> out = new ArrayList<>(node.onCommitments(0, commitment(0, attempt, verdict(1))));
    out.addAll(node.onCommitments(1, commitment(1, attempt, verdict(1))));
    return out;
  }

  @Test
  void the_observation_is_durable_before_its_commitment_is_sent_and_hidden_until_a_quorum() {
    List<Effect> out = observe(1, 1);
    assertThat(out.getFirst()).isInstanceOf(Effect.Persist.class);
    assertThat(out).last().isInstanceOf(Effect.SetTimer.class);
    assertThat(said(PeerMessage.Commitments.class, out)).hasSize(1);
    assertThat(said(PeerMessage.Reveals.class, out)).isEmpty();
    assertThat(said(PeerMessage.Reveals.class, node.onCommitments(0, commitment(0, 1, FRAUD))))
        .isEmpty();
    assertThat(said(PeerMessage.Reveals.class, node.onCommitments(1, commitment(1, 1, FRAUD))))
        .hasSize(1);
  }

  @Test
  void two_f_plus_one_agree() {
    observe(1, 1);
    quorumOfCommits(1);
    node.onReveals(0, reveal(0, 1, verdict(1)));
    assertThat(node.takeNewlySupported()).isFalse();
    List<Effect> out = node.onReveals(1, reveal(1, 1, verdict(1)));
    assertThat(only(Effect.Agreed.class, out)).hasSize(1);
    assertThat(node.takeNewlySupported()).isTrue();
    assertThat(node.supported().findFirst().orElseThrow().own()).isPresent();
  }

  @Test
  void who_saw_something_else_knows_the_agreement_but_cannot_propose_it() {
    observe(1, 1);
    for (int i = 0; i < 3; i++) {
      node.onCommitments(i, commitment(i, 1, FRAUD));
      node.onReveals(i, reveal(i, 1, FRAUD));
    }
    assertThat(node.supported()).singleElement().satisfies(s -> assertThat(s.own()).isEmpty());
  }

  @Test
  void who_sees_it_after_the_others_agreed_can_propose_it_from_then_on() {
    for (int i = 0; i < 3; i++) {
      node.onCommitments(i, commitment(i, 1, verdict(1)));
      node.onReveals(i, reveal(i, 1, verdict(1)));
    }
    assertThat(node.takeNewlySupported()).isTrue();
    assertThat(node.supported().findFirst().orElseThrow().own()).isEmpty();
    observe(1, 1);
    assertThat(node.takeNewlySupported()).isTrue();
    assertThat(node.supported().findFirst().orElseThrow().own()).isPresent();
  }

  @Test
  void observations_signed_by_no_member_are_refused_and_open_nothing() {
    assertThat(refusals(node.onCommitments(0, commitment(9, 1, verdict(1))))).hasSize(1);
    assertThat(refusals(node.onReveals(0, reveal(9, 1, verdict(1))))).hasSize(1);
    assertThat(node.supported()).isEmpty();
  }

  @Test
  void disagreement_is_observed_again() {
    observe(1, 1);
    quorumOfCommits(1);
    node.onCommitments(2, commitment(2, 1, FRAUD));
    node.onReveals(0, reveal(0, 1, verdict(1)));
    node.onReveals(2, reveal(2, 1, FRAUD));
    List<Effect> out = node.onAttemptTimer(1, 1);
    assertThat(out).contains(new Effect.ObserveAgain(1, 2));
    assertThat(node.attempt(1)).isEqualTo(2);
    assertThat(refusals(observe(1, 1))).hasSize(1);
    assertThat(said(PeerMessage.Commitments.class, observe(1, 2))).isEmpty();
    assertThat(said(PeerMessage.Commitments.class, node.onCommitmentsTimer())).hasSize(1);
  }

  @Test
  void who_has_a_quorum_keeps_it_and_still_helps_f_plus_one_who_could_not_count_it() {
    observe(1, 1);
    quorumOfCommits(1);
    node.onReveals(0, reveal(0, 1, verdict(1)));
    node.onReveals(1, reveal(1, 1, verdict(1)));
    node.onCommitments(1, commitment(1, 2, verdict(1)));
    assertThat(only(Effect.ObserveAgain.class, node.onAttemptTimer(1, 1)))
        .as("one may lie")
        .isEmpty();
    assertThat(node.onCommitments(2, commitment(2, 2, verdict(1))))
        .contains(new Effect.ObserveAgain(1, 2));
    assertThat(node.supported()).singleElement().satisfies(s -> assertThat(s.own()).isPresent());
  }

  @Test
  void what_gathers_while_the_node_is_silent_is_signed_at_once() {
    assertThat(commitsIn(observe(1, 1))).as("an idle node speaks at once").isEqualTo(1);
    for (long job = 2; job <= 10; job++) {
      assertThat(commitsIn(observe(job, 1))).isZero();
    }
    List<Effect> out = node.onCommitmentsTimer();
    assertThat(commitsIn(out)).isEqualTo(9);
    assertThat(
            said(PeerMessage.Commitments.class, out).getFirst().commits().stream()
                .map(Listed::list)
                .distinct())
        .as("one signature")
        .hasSize(1);
    assertThat(said(PeerMessage.Commitments.class, node.onCommitmentsTimer())).isEmpty();
  }

  @Test
  void a_full_list_does_not_wait() {
    observe(1, 1);
    for (long job = 2; job <= 256; job++) {
      assertThat(commitsIn(observe(job, 1))).isZero();
    }
    assertThat(commitsIn(observe(257, 1))).isEqualTo(256);
  }

  @Test
  void after_a_full_list_the_next_has_its_whole_time_which_grows_with_the_work() {
    for (long job = 1; job <= 512; job++) {
      observe(job, 1);
    }
    assertThat(observe(513, 1)).contains(silence(2));
  }

  @Test
  void jobs_that_a_peer_makes_up_slow_nobody() {
    for (long job = 2; job <= 1_000; job++) {
      node.onCommitments(0, commitment(0, 1, verdict(job)));
    }
    assertThat(observe(1, 1)).contains(silence(1));
  }

  @Test
  void what_peers_said_thousands_of_jobs_ago_counts_when_this_node_comes_to_it() {
    quorumOfCommits(1);
    for (long job = 2; job <= 4_000; job++) {
      node.onCommitments(0, commitment(0, 1, verdict(job)));
    }
    assertThat(said(PeerMessage.Reveals.class, observe(1, 1))).hasSize(1);
  }

  @Test
  void
      a_busy_node_spends_no_list_on_the_first_job_of_a_burst_and_a_calm_one_speaks_at_once_again() {
    for (long job = 1; job <= 257; job++) {
      observe(job, 1);
    }
    assertThat(node.onCommitmentsTimer()).containsExactly(silence(1));
    assertThat(commitsIn(observe(258, 1))).isZero();
    assertThat(commitsIn(node.onCommitmentsTimer())).isEqualTo(1);
    for (long job = 1; job <= 258; job++) {
      node.forget(job);
    }
    assertThat(node.onCommitmentsTimer()).isEmpty();
    assertThat(commitsIn(observe(259, 1))).isEqualTo(1);
  }

  private static Effect silence(int times) {
    return new Effect.SetTimer(new TimerId.Commitments(), times * Fixture.TIMINGS.gatherMs());
  }

  private static int commitsIn(List<Effect> effects) {
    return said(PeerMessage.Commitments.class, effects).stream()
        .mapToInt(message -> message.commits().size())
        .sum();
  }

  @Test
  void a_late_reveal_still_completes_an_old_attempt() {
    observe(1, 1);
    quorumOfCommits(1);
    node.onReveals(0, reveal(0, 1, verdict(1)));
    node.onAttemptTimer(1, 1);
    assertThat(node.attempt(1)).isEqualTo(2);
    node.onReveals(1, reveal(1, 1, verdict(1)));
    assertThat(node.supported()).hasSize(1);
  }

  @Test
  void one_member_cannot_hurry_us_but_f_plus_one_can() {
    observe(1, 1);
    node.onCommitments(0, commitment(0, 60, verdict(1)));
    assertThat(node.attempt(1)).isEqualTo(1);
    node.onAttemptTimer(1, 1);
    assertThat(node.attempt(1)).as("by one, and only when ours had its time").isEqualTo(2);
    List<Effect> out = node.onCommitments(1, commitment(1, 5, verdict(1)));
    assertThat(out).contains(new Effect.ObserveAgain(1, 5));
  }

  @Test
  void an_agreement_is_kept_however_far_f_plus_one_carry_us() {
    observe(1, 1);
    quorumOfCommits(1);
    node.onReveals(0, reveal(0, 1, verdict(1)));
    node.onReveals(1, reveal(1, 1, verdict(1)));
    quorumOfCommits(7);
    assertThat(node.attempt(1)).isEqualTo(7);
    observe(1, 7);
    node.onAttemptTimer(1, 7);
    assertThat(node.attempt(1)).as("no time-out moves who has one").isEqualTo(7);
    assertThat(node.supported()).singleElement().satisfies(s -> assertThat(s.own()).isPresent());
  }

  @Test
  void a_peer_can_open_only_so_many_jobs_and_takes_no_room_from_others() {
    observe(5, 1);
    for (long job = 1; job <= JobTable.shareOfAPeer(Fixture.view(3)) + 10; job++) {
      node.onCommitments(0, commitment(0, 1, verdict(job)));
    }
    assertThat(node.size()).isEqualTo(JobTable.shareOfAPeer(Fixture.view(3)) + 1);
    long fresh = 1_000_000;
    node.onCommitments(1, commitment(1, 1, verdict(fresh)));
    assertThat(node.size()).isEqualTo(JobTable.shareOfAPeer(Fixture.view(3)) + 2);
    List<Effect> ours = node.onCommitments(1, commitment(1, 1, verdict(5)));
    assertThat(said(PeerMessage.Reveals.class, ours)).as("ours was not pushed out").hasSize(1);
  }

  @Test
  void whoever_has_room_for_a_job_has_room_for_its_observation() {
    for (long job = 1; job <= Observations.JOBS_MAX; job++) {
      assertThat(refusals(observe(job, 1))).isEmpty();
    }
    long next = Observations.JOBS_MAX + 1;
    assertThat(refusals(observe(next, 1))).hasSize(1);
    node.decided(1, VerdictCode.OK);
    assertThat(refusals(observe(next, 1))).isEmpty();
  }

  @Test
  void what_makes_an_agreement_is_passed_on_until_the_job_is_decided() {
    observe(1, 1);
    quorumOfCommits(1);
    node.onReveals(0, reveal(0, 1, verdict(1)));
    node.onReveals(1, reveal(1, 1, verdict(1)));
    var _ = node.onCommitmentsTimer();
    var _ = node.onRevealsTimer();
    assertThat(commitsIn(node.onResendTimer(1))).as("its own").isEqualTo(1);
    var _ = node.onCommitmentsTimer();
    var _ = node.onRevealsTimer();
    List<Effect> again = node.onResendTimer(1);
    assertThat(commitsIn(again)).as("all, each f+1st time").isEqualTo(3);
    assertThat(said(PeerMessage.Reveals.class, again).getFirst().observations()).hasSize(3);
    closed.add(1L);
    node.decided(1, VerdictCode.OK);
    assertThat(node.onResendTimer(1)).isEmpty();
    assertThat(node.onCommitments(2, commitment(2, 1, verdict(1)))).isEmpty();
  }

  @Test
  void what_only_waits_for_its_height_is_not_repeated_while_heights_are_decided() {
    observe(1, 1);
    quorumOfCommits(1);
    node.onReveals(0, reveal(0, 1, verdict(1)));
    node.onReveals(1, reveal(1, 1, verdict(1)));
    var _ = node.onCommitmentsTimer();
    var _ = node.onRevealsTimer();
    node.decided(99, VerdictCode.OK);
    assertThat(commitsIn(node.onResendTimer(1))).isZero();
    assertThat(commitsIn(node.onResendTimer(1))).as("nothing was decided since").isEqualTo(3);
  }

  @Test
  void after_a_checkpoint_the_next_observation_is_a_later_attempt() {
    observe(1, 1);
    node.decided(1, VerdictCode.CHECKPOINT);
    assertThat(node.attempt(1)).isEqualTo(2);
  }

  @Test
  void a_restarted_node_stands_by_its_observation() {
    Durable written = only(Effect.Persist.class, observe(1, 1)).getFirst().record();
    PeerMessage.Commitments before = commitment(3, 1, verdict(1));
    Observations next = fresh();
    next.restore((Durable.Observed) DurableCodec.decode(DurableCodec.encode(written)));
    assertThat(said(PeerMessage.Commitments.class, next.resume())).containsExactly(before);
    List<Effect> other = next.observe(1, 1, FRAUD, Fixture.leaf(1), Fixture.salt(3));
    assertThat(refusals(other)).hasSize(1);
  }
}
