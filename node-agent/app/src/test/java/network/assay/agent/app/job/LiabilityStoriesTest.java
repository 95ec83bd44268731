package network.assay.agent.app.job;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import network.assay.agent.execute.Clock;
import network.assay.agent.execute.Journal;
import network.assay.agent.execute.Phase;
import network.assay.agent.execute.Ports;
import network.assay.agent.execute.Signed;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.BlockPace;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Draw;
import network.assay.contracts.protocol.DrawReveal;
import network.assay.contracts.protocol.EvidenceBundle;
import network.assay.contracts.protocol.JobState;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.OpenedRow;
import network.assay.contracts.protocol.WorkCommit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A whole agent over its journal, on a simulated chain with a liability window. */
class LiabilityStoriesTest {
  private static final long LIABILITY_WINDOW_S = 7_200;

  @TempDir Path folder;

  private final WordRuntime runtime = new WordRuntime();
  private final FakeNet net = new FakeNet(runtime, WordRuntime.MODEL);
  private final long jobId = net.assignment().jobId();

  private Agents.Life agent() {
    net.liabilityWindowS = LIABILITY_WINDOW_S;
    return new Agents.Life(net, folder.resolve("agent.db"), runtime, ports -> ports);
  }

  private void awaitPhase(Agents.Life life, Phase phase) {
    Agents.await(
        phase.name(),
        () -> life.journal.find(jobId).filter(job -> job.phase() == phase).isPresent());
  }

  private List<Integer> rowsOpenedTo(Address oracle) {
    synchronized (net) {
      return net.openings.getOrDefault(oracle, List.of()).stream()
          .flatMap(opening -> OpenedRow.decode(opening.bytes()).stream())
          .map(row -> (int) row.row())
          .toList();
    }
  }

  @Test
  void anAgentThatReturnsAfterTheExpiryOpensItsSamplesThenReleasesAndPrunes() {
    net.silent.addAll(net.committee.keys());
    byte[] bundle;
    try (Agents.Life life = agent()) {
      net.assignments.add(net.assignment());
      awaitPhase(life, Phase.COMMITTED);
      bundle = life.journal.artifact(jobId, Journal.Artifact.BUNDLE).orElseThrow();
    }
    Address oracle = net.committee.keys().getFirst();
    Bytes32 seed = Keccak.hashUtf8("a seed that only the peers saw");
    DrawReveal reveal = new DrawReveal(1, jobId, EvidenceBundle.hash(bundle), seed);
    net.bundles.put(oracle, bundle);
    net.revealed.add(oracle);
    net.unopened.put(
        oracle,
        List.of(
            new Signed<>(reveal, reveal.sign(net.domains.committee(), net.oracleKeys.getLast()))));
    net.silent.clear();
    net.passTime(600);
    net.expire(null);

    try (Agents.Life life = agent()) {
      awaitPhase(life, Phase.LIABLE);
      Agents.await("the opening", () -> !rowsOpenedTo(oracle).isEmpty());
      WorkCommit commit = EvidenceBundle.parse(bundle).workCommit();
      assertThat(rowsOpenedTo(oracle))
          .hasSameElementsAs(Draw.rows(seed, jobId, commit.workRoot(), (int) commit.rows()));

      net.passTime(LIABILITY_WINDOW_S);
      Agents.await("pruning", () -> life.journal.unitCount(jobId) == 0);
      assertThat(net.facts(null).liableUntilS()).isZero();
    }
  }

  @Test
  void theEvidenceOfAReportedJobSurvivesARestartForAnAppeal() {
    try (Agents.Life life = agent()) {
      net.assignments.add(net.assignment());
      awaitPhase(life, Phase.REPORTED);
    }
    try (Agents.Life life = agent()) {
      Agents.await("the kept job", () -> !life.loop.book().kept().isEmpty());
      KeptJob job = life.loop.book().kept().getFirst();

      assertThat(job.bundle())
          .hasValueSatisfying(
              bundle -> assertThat(net.ackedBundle).containsValue(EvidenceBundle.hash(bundle)));
      assertThat(
              job.certificate().stream()
                  .flatMap(ack -> ack.signer(net.domains.committee()).stream()))
          .hasSizeGreaterThanOrEqualTo(3)
          .isSubsetOf(net.committee.keys());
      assertThat(job.openings(List.of(Keccak.hashUtf8("a panel's seed"))))
          .singleElement()
          .matches(opening -> opening.signed().signedBy(net.deviceKey.address(), net.market));
    }
  }

  @Test
  void aJobThatWasOpenedAndExpiredWhileTheAgentWasOfflineHasItsLockReleased() {
    net.state = JobState.NONE;
    net.tellsOfOpened = false;
    net.opensAccepted = false;
    try (Agents.Life life = agent()) {
      net.assignments.add(net.assignment());
      Agents.await("the promise", () -> !life.journal.promises().isEmpty());
    }
    net.expire(null);
    net.passTime(2 * LIABILITY_WINDOW_S);

    try (Agents.Life life = agent()) {
      awaitPhase(life, Phase.CLOSED);
      assertThat(net.facts(null).liableUntilS()).isZero();
    }
  }

  @Test
  void theCommitmentIsPostedInTimeWhileTheChainCannotBeRead() {
    net.silent.addAll(net.committee.keys());
    AtomicLong skippedS = new AtomicLong();
    try (Agents.Life life =
        new Agents.Life(
            net, folder.resolve("agent.db"), runtime, ports -> skipping(ports, skippedS))) {
      net.assignments.add(net.assignment());
      awaitPhase(life, Phase.COMMITTED);
      net.passTime(10);
      Agents.await(
          "the last reading", () -> life.loop.clock().get().chainTimeS() > FakeNet.START_S);
      net.readsTimeOut = true;
      Agents.await("the outage", () -> life.loop.lastError().contains("timed out"));

      net.passTime(105);
      skippedS.set(115);

      Agents.await("the commitment", () -> net.facts(null).state() == JobState.COMMITTED);
    }
  }

  private Ports skipping(Ports ports, AtomicLong skippedS) {
    Clock clock =
        new Clock() {
          @Override
          public long monotonicNs() {
            return ports.clock().monotonicNs() + skippedS.get() * 1_000_000_000;
          }

          @Override
          public long wallMs() {
            return ports.clock().wallMs();
          }
        };
    return new Ports(
        runtime,
        ports.acceptance(),
        ports.gpu(),
        ports.tee(),
        clock,
        ports.journal(),
        net,
        net,
        net,
        Optional.empty());
  }

  @Test
  void onASlowChainAShortOrderIsDeclinedBeforeItIsPaid() throws Exception {
    net.state = JobState.NONE;
    net.pace = BlockPace.ofSeconds(15);
    try (Agents.Life life = agent()) {
      assertThat(life.loop.book().offerAsked(net.assignment()))
          .hasValueSatisfying(why -> assertThat(why).startsWith("RUN_WINDOW_TOO_SHORT"));
      assertThat(net.signedByDevice).isEmpty();
      Agents.await("an offer", () -> !net.offers.isEmpty());
      assertThat(net.offers.getFirst().message().durationMinS()).isEqualTo(150);
    }
  }
}
