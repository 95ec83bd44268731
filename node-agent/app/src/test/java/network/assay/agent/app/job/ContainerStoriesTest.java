package network.assay.agent.app.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import network.assay.agent.execute.Assignment;
import network.assay.agent.execute.Journal;
import network.assay.agent.execute.Journal.Entry;
import network.assay.agent.execute.Phase;
import network.assay.agent.execute.PortException;
import network.assay.agent.execute.container.Availability;
import network.assay.agent.execute.container.ContainerLimits;
import network.assay.agent.execute.container.ContainerOutcome;
import network.assay.agent.execute.container.ContainerSpec;
import network.assay.agent.execute.container.Containers;
import network.assay.agent.execute.container.EndReason;
import network.assay.agent.execute.container.GpuPool;
import network.assay.agent.execute.container.SharedCards;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ContainerEvidence;
import network.assay.contracts.protocol.ContainerFeature;
import network.assay.contracts.protocol.ContainerJob;
import network.assay.contracts.protocol.EvidenceBundle;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.JobState;
import network.assay.contracts.protocol.Order;
import network.assay.contracts.protocol.Replicas;
import network.assay.oracle.verify.fixture.Structs;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Container jobs as the agent drives them; what a sandbox itself does is tested with real ones. */
class ContainerStoriesTest {
  private static final GpuPool CARDS =
      new GpuPool(
          List.of(
              new GpuPool.Card("GPU-c", "nvidia.com/gpu=2"),
              new GpuPool.Card("GPU-a", "nvidia.com/gpu=0"),
              new GpuPool.Card("GPU-b", "nvidia.com/gpu=1")));

  @TempDir Path folder;

  private final WordRuntime runtime = new WordRuntime();
  private final FakeNet net = new FakeNet(runtime, WordRuntime.MODEL);

  private final List<GpuPool.Card> suspected = new CopyOnWriteArrayList<>();
  private final Map<String, String> withheld = new ConcurrentHashMap<>();
  private final Availability availability =
      new Availability() {
        @Override
        public Optional<String> withheld(String uuid) {
          return Optional.ofNullable(withheld.get(uuid));
        }

        @Override
        public void suspect(List<GpuPool.Card> cards) {
          suspected.addAll(cards);
        }
      };

  private Agents.Life agent(PaperSandbox sandbox) {
    return agent(sandbox, SharedCards.NONE);
  }

  private Agents.Life agent(PaperSandbox sandbox, SharedCards models) {
    Containers here =
        new Containers(sandbox, ContainerLimits.small())
            .withCards(CARDS)
            .with(availability)
            .with(models);
    return new Agents.Life(
        net, folder.resolve("agent.db"), runtime, ports -> ports.withContainers(Optional.of(here)));
  }

  private void order(int gpus) {
    net.orderContainer(
        new ContainerJob(
                "sha256:" + "ab".repeat(32),
                "",
                List.of("/bin/work"),
                new TreeMap<>(),
                List.of(new ContainerJob.Output("out", 1, 100)),
                List.of(),
                new ContainerJob.Limits(1_000, 1L << 26, 64, 1L << 20, 100, 10_000, 1_000))
            .withGpus(gpus));
  }

  private String note(Agents.Life life) {
    return life.journal.find(net.assignment().jobId()).map(Entry::note).orElse("unknown");
  }

  @Test
  void givenABrokenEngineTheConsumerIsRefundedAtOnceAndNobodyIsPenalised() {
    order(0);
    PaperSandbox broken = new PaperSandbox(Integer.MAX_VALUE);
    try (Agents.Life life = agent(broken)) {
      net.assignments.add(net.assignment());
      // No time passes on chain: it is not the run window that ends it.
      Agents.await("the refund", () -> net.facts(null).state() == JobState.REFUNDED);
      Agents.await("the end", () -> note(life).startsWith("REFUNDED"));
      assertThat(note(life)).contains("SANDBOX_FAILED: 5 times").contains("no space left");
      assertThat(broken.ran).hasSize(5);
    }
  }

  @Test
  void onlyAJobThatNoOtherNodeRepeatsIsToldItsCores() {
    order(0);
    PaperSandbox sandbox = new PaperSandbox(0);
    try (Agents.Life _ = agent(sandbox)) {
      net.assignments.add(net.assignment());
      Agents.await("the run", () -> !sandbox.ran.isEmpty());
    }
    assertThat(sandbox.ran.getFirst().options().sizesThreads()).isTrue();

    var offers = new TreeMap<Address, Bytes32>();
    List.of("a", "b").forEach(name -> offers.put(FakeNet.key(name).address(), Bytes32.ZERO));
    var signature = FakeNet.key("matcher").sign(Replicas.listDigest(offers, 1));
    var replicas = new Replicas(2, offers, 1, signature, Optional.empty());
    assertThat(ContainerWork.isRepeated(net.spec.replicated(replicas))).isTrue();
  }

  @Test
  void aJobGetsNoWithheldGpuAndAHostFaultAsksForASelfTest() throws Exception {
    withheld.put("GPU-a", "a model uses it");
    try (Agents.Life life = agent(new PaperSandbox(1))) {
      order(3);
      assertThat(life.loop.book().offerAssignment(net.assignment()))
          .hasValueSatisfying(why -> assertThat(why).startsWith("UNSUPPORTED_WORK"));
      order(1);
      net.assignments.add(net.assignment());
      Agents.await("acknowledged bundles", () -> net.ackedBundle.size() == 4);
    }
    assertThat(suspected).extracting(GpuPool.Card::uuid).containsExactly("GPU-b");
  }

  private PaperSandbox endingOnDelivery(EndReason reason, int exitCode) {
    order(0);
    net.orderContainer(net.spec.container().orElseThrow().with(ContainerFeature.PAID_ON_DELIVERY));
    net.assignments.add(net.assignment());
    PaperSandbox sandbox = new PaperSandbox(0);
    sandbox.ending =
        ran ->
            new ContainerOutcome(
                reason, OptionalInt.of(exitCode), "", ran.counters(), List.of(), ran.log(), 1);
    return sandbox;
  }

  @ParameterizedTest
  @CsvSource({"EXITED,7,7", "TIMED_OUT,137,137", "OUTPUT_REFUSED,0,125", "LOG_FLOOD,0,125"})
  void aContainerCannotAvoidPaymentOnDeliveryByFailing(
      EndReason reason, int exitCode, int reported) {
    try (Agents.Life _ = agent(endingOnDelivery(reason, exitCode))) {
      Agents.await("acknowledged bundles", () -> net.ackedBundle.size() == 4);
    }
    byte[] bundle = net.bundles.values().iterator().next();
    assertThat(ContainerEvidence.parse(EvidenceBundle.parse(bundle).container()).exitCode())
        .isEqualTo(reported);
  }

  @ParameterizedTest
  @CsvSource({"DEVICE_MISSING", "KILLED"})
  void theMachinesFaultIsRefundedEvenOnDelivery(EndReason reason) {
    try (Agents.Life life = agent(endingOnDelivery(reason, 137))) {
      Agents.await("the refund", () -> note(life).startsWith("REFUNDED: " + reason));
    }
  }

  @Test
  void vouchersAtAFixedPriceAreRefused() throws Exception {
    order(0);
    net.orderContainer(net.spec.container().orElseThrow().with(ContainerFeature.VOUCHERS));
    try (Agents.Life life = agent(new PaperSandbox(0))) {
      assertThat(life.loop.book().offerAssignment(net.assignment()))
          .hasValueSatisfying(why -> assertThat(why).startsWith("INVALID_SPEC"));
    }
  }

  @Test
  void givenAnEngineThatFailsForAMomentTheWorkIsDone() {
    order(0);
    PaperSandbox shaky = new PaperSandbox(2);
    try (Agents.Life _ = agent(shaky)) {
      net.assignments.add(net.assignment());
      Agents.await("acknowledged bundles", () -> net.ackedBundle.size() == 4);
      assertThat(shaky.ran).hasSize(3);
    }
  }

  @Test
  void givenAJobForTwoCardsItGetsTheseAloneAndTheEvidenceNamesThem() {
    order(2);
    PaperSandbox sandbox = new PaperSandbox(1);
    try (Agents.Life _ = agent(sandbox)) {
      net.assignments.add(net.assignment());
      Agents.await("acknowledged bundles", () -> net.ackedBundle.size() == 4);
    }
    assertThat(sandbox.ran)
        .extracting(ContainerSpec::devices)
        .as("the same at every try")
        .containsOnly(List.of("nvidia.com/gpu=0", "nvidia.com/gpu=1"));
    byte[] bundle = net.bundles.values().iterator().next();
    assertThat(ContainerEvidence.parse(EvidenceBundle.parse(bundle).container()).devices())
        .containsExactly("GPU-a", "GPU-b");
  }

  @Test
  void theEvidenceNamesTheGpuThatAClusterAssigned() {
    order(1);
    PaperSandbox sandbox = new PaperSandbox(0);
    sandbox.assignedGpus = List.of("GPU-c");
    try (Agents.Life _ = agent(sandbox)) {
      net.assignments.add(net.assignment());
      Agents.await("acknowledged bundles", () -> net.ackedBundle.size() == 4);
    }
    assertThat(sandbox.ran.getFirst().devices()).containsExactly("nvidia.com/gpu=0");
    byte[] bundle = net.bundles.values().iterator().next();
    assertThat(ContainerEvidence.parse(EvidenceBundle.parse(bundle).container()).devices())
        .containsExactly("GPU-c");
  }

  @Test
  void givenAJobForMoreCardsThanThereAreItIsLeftAlone() throws Exception {
    order(4);
    try (Agents.Life life = agent(new PaperSandbox(0))) {
      assertThat(life.loop.book().offerAssignment(net.assignment()))
          .hasValueSatisfying(why -> assertThat(why).startsWith("UNSUPPORTED_WORK"));
    }
  }

  @Test
  void aCardIsOneJobsUntilItsWorkIsOver() throws Exception {
    order(2);
    Assignment first = net.assignment();
    net.order = Order.fromWords(Structs.with(net.order, "salt", 8L));
    Assignment second = net.assignment();
    try (Agents.Life life = agent(new PaperSandbox(0))) {
      Journal journal = life.journal;
      ResourceAllocator loans = new ResourceAllocator(journal);
      for (Assignment one : List.of(first, second)) {
        journal.open(one);
        journal.phase(one.jobId(), Phase.EXECUTING, "");
      }
      assertThat(loans.cards(first.jobId(), 2, CARDS, SharedCards.NONE))
          .extracting(GpuPool.Card::uuid)
          .containsExactly("GPU-a", "GPU-b");
      assertThatThrownBy(() -> loans.cards(second.jobId(), 2, CARDS, SharedCards.NONE))
          .as(JobIds.text(second.jobId()))
          .isInstanceOf(PortException.class)
          .hasMessageContaining("Too few CARDS are free");
      assertThat(loans.cards(second.jobId(), 1, CARDS, SharedCards.NONE))
          .extracting(GpuPool.Card::uuid)
          .containsExactly("GPU-c");
      assertThat(new ResourceAllocator(journal).cards(first.jobId(), 2, CARDS, SharedCards.NONE))
          .hasSize(2);
      net.order = Order.fromWords(Structs.with(net.order, "salt", 9L));
      journal.open(net.assignment());
      journal.phase(first.jobId(), Phase.COMMITTED, "");
      assertThat(loans.cards(net.assignment().jobId(), 2, CARDS, SharedCards.NONE))
          .extracting(GpuPool.Card::uuid)
          .containsExactly("GPU-a", "GPU-b");
    }
  }

  @Test
  void aCommandThatFailsWithAGpuAsksForASelfTest() {
    order(1);
    net.assignments.add(net.assignment());
    PaperSandbox sandbox = new PaperSandbox(0);
    sandbox.ending =
        ran ->
            new ContainerOutcome(
                EndReason.EXITED, OptionalInt.of(1), "", ran.counters(), List.of(), ran.log(), 1);
    try (Agents.Life life = agent(sandbox)) {
      Agents.await("the refund", () -> note(life).startsWith("REFUNDED"));
    }
    assertThat(suspected).extracting(GpuPool.Card::uuid).containsExactly("GPU-a");
  }

  @Test
  void theConsumerIsToldThatItsJobWaitsForAModel() {
    SharedCards busy =
        new SharedCards() {
          @Override
          public boolean vacate(List<String> uuids, Runnable onWait) {
            onWait.run();
            return true;
          }
        };
    order(1);
    net.assignments.add(net.assignment());
    try (Agents.Life _ = agent(new PaperSandbox(0), busy)) {
      Agents.await("acknowledged bundles", () -> net.ackedBundle.size() == 4);
    }
    assertThat(net.progressNotes).containsSubsequence(ModelWait.WAITING, ModelWait.OVER);
  }
}
