package network.assay.oracle.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The simulation can fail: each of these mistakes, any one of which would cost somebody money, is
 * found by some schedule as a breach of safety.
 */
class MutantsTest {
  private static final int SCHEDULES_MAX = 100_000;

  private static final Mutant QUORUM =
      new Mutant(
          "a quorum of 2f",
          "OutcomeAgreement Certificates",
          "view.quorum()",
          "(view.quorum() - 1)");

  private static final List<Mutant> MUTANTS =
      List.of(
          new Mutant(
              "votes without a lock", "OutcomeAgreement", "lock = Optional.of(certificate);", ""),
          new Mutant(
              "a leader may pass over the highest lock",
              "OutcomeAgreement",
              "hash.equals(body.outcomeHash())",
              "true"),
          new Mutant(
              "a lock needs no certificate",
              "Certificates",
              "return objection(certificate, seq, body.round());",
              "return Optional.empty();"),
          new Mutant(
              "one COMMIT decides",
              "OutcomeAgreement",
              "decision.isPresent() || votes.size() < view.quorum()",
              "decision.isPresent() || votes.isEmpty()"),
          new Mutant(
              "the report is signed before the commit certificate",
              "CommitteeMember",
              "out.add(effect);",
              """
              out.add(effect);
              if (effect instanceof Effect.Persist(Durable.Locked(PreparedCertificate held))) {
                out.addAll(reports.onRestored(held.outcome()));
              }
              """),
          new Mutant(
              "votes are forgotten on restart", "CommitteeMember", "log.restoreVote(voted);", "{}"),
          new Mutant(
              "locks are forgotten on restart",
              "CommitteeMember",
              "log.restoreVote(locked);",
              "{}"),
          new Mutant(
              "observations are forgotten on restart",
              "CommitteeMember",
              "observations.restore(observed);",
              "{}"),
          new Mutant(
              "an older copy of the store is trusted",
              "StoreRollbackCheck",
              "rollbackDetected = true;",
              ""),
          new Mutant(
              "a member votes before it has asked what it signed",
              "CommitteeLog",
              "abstainUntil = StoreRollbackCheck.NOT_KNOWN;",
              ""),
          new Mutant(
              "a vote is sent before it is durable",
              "Ballots",
              "effects.add(new Effect.Persist(new Durable.Voted(vote)));",
              ""),
          new Mutant(
              "a verdict needs no 2f+1 observations",
              "OutcomeRules",
              "observerCount >= view.quorum()",
              "observerCount >= 1"),
          new Mutant(
              "a decided job may be decided again",
              "OutcomeRules",
              "if (before.isEmpty()) {",
              "if (true) {"),
          new Mutant(
              "what was decided before a restart is not looked up",
              "DecidedHeights",
              "byJob.computeIfAbsent(jobId, past::of)",
              "byJob.getOrDefault(jobId, Optional.empty())"));

  static Stream<Mutant> mutants() {
    return MUTANTS.stream();
  }

  @Test
  void a_quorum_of_2f_is_found() {
    found(QUORUM);
  }

  /** Some 2 minutes together: the rarest is found by one schedule in thousands. */
  @Tag("deep")
  @ParameterizedTest
  @MethodSource("mutants")
  void a_mistake_is_found(Mutant mutant) {
    found(mutant);
  }

  private static void found(Mutant mutant) {
    LongFunction<String> simulation = mutant.simulation();
    Random seeds = new Random(1);
    String breach = "";
    int schedules = 0;
    while (breach.isEmpty() && schedules < SCHEDULES_MAX) {
      schedules++;
      breach = simulation.apply(seeds.nextLong());
      breach = breach.startsWith("not live") ? "" : breach;
    }
    System.out.printf("\"%s\" is found by schedule %d: %s%n", mutant.mistake(), schedules, breach);
    assertThat(breach).as(mutant.mistake()).isNotEmpty();
  }
}
