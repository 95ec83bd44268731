package network.assay.agent.app.job;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import network.assay.agent.app.journal.SqliteJournal;
import network.assay.agent.execute.Assignment;
import network.assay.agent.execute.Journal;
import network.assay.agent.execute.Phase;
import network.assay.agent.execute.container.ContainerLimits;
import network.assay.agent.execute.container.Containers;
import network.assay.agent.execute.container.GpuPool;
import network.assay.agent.execute.container.SharedCards;
import network.assay.contracts.client.store.SqliteStore;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ContainerFeature;
import network.assay.contracts.protocol.ContainerJob;
import network.assay.contracts.protocol.JobIds;
import network.assay.contracts.protocol.JobSpec;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.admission.Resource;
import network.assay.contracts.protocol.admission.Resources;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A machine with four slots and two GPUs. On GPU-b, models earn more than half the rent. */
class EvictionsTest {
  private static final Duration NOTICE = Duration.ofMinutes(2);
  private static final GpuPool POOL =
      GpuPool.of(List.of("GPU-a", "GPU-b"), Set.of("nvidia.com/gpu=0", "nvidia.com/gpu=1"));
  private double onSecondGpu = 51;
  private final SharedCards models =
      new SharedCards() {
        @Override
        public double earningsPerHour(String uuid) {
          return uuid.equals("GPU-a") ? 50 : onSecondGpu;
        }

        @Override
        public double rentPerHour() {
          return 101;
        }
      };

  private final FakeNet net = new FakeNet(new WordRuntime(), WordRuntime.MODEL);
  private SqliteStore store;
  private Journal journal;

  @BeforeEach
  void open(@TempDir Path folder) {
    store = SqliteStore.open(folder.resolve("agent.db"));
    journal = new SqliteJournal(store, _ -> {});
  }

  @AfterEach
  void close() {
    store.close();
  }

  /** A new one for each question, as after a restart. */
  private Evictions evictions() {
    Containers here =
        new Containers(new PaperSandbox(0), ContainerLimits.small()).withCards(POOL).with(models);
    return new Evictions(journal, here, 4, NOTICE);
  }

  private static JobSpec job(int gpus, ContainerFeature... features) {
    ContainerJob job =
        new ContainerJob(
                "sha256:" + "0".repeat(64),
                "",
                List.of("true"),
                new TreeMap<>(),
                List.of(new ContainerJob.Output("out", 1, 1_024)),
                List.of(),
                new ContainerJob.Limits(1_000, 64 << 20, 64, 64 << 20, 100, 60_000, 1_024))
            .withGpus(gpus)
            .with(ContainerFeature.VOUCHERS)
            .with(ContainerFeature.WRITABLE_ROOT);
    for (ContainerFeature feature : features) {
      job = job.with(feature);
    }
    return JobSpec.ofContainer(job, Bytes32.ZERO, 2, 1 << 20);
  }

  private static JobSpec ordinary(int gpus) {
    return job(gpus, ContainerFeature.RENTAL);
  }

  private static JobSpec interruptible(int gpus) {
    return job(gpus, ContainerFeature.RENTAL, ContainerFeature.INTERRUPTIBLE);
  }

  private long acceptUnpaid(String name, JobSpec spec) {
    long jobId = JobIds.metered(Keccak.hashUtf8(name), 1);
    journal.open(new Assignment(jobId, net.order, net.offer, spec.toBytes()));
    journal.phase(jobId, Phase.EXECUTING, "");
    return jobId;
  }

  private long accept(String name, JobSpec spec) {
    long jobId = acceptUnpaid(name, spec);
    byte[] _ = journal.putOnce(jobId, Journal.Artifact.MAY_EVICT, new byte[1]);
    return jobId;
  }

  private void end(long jobId) {
    byte[] _ = journal.putOnce(jobId, Journal.Artifact.RENTAL_END, "Ended.".getBytes(UTF_8));
  }

  private boolean offersInterruptible() {
    Resources limits = Resources.NONE.with(Resource.INTERRUPTIBLE, 1);
    return evictions().offered(limits).limit(Resource.INTERRUPTIBLE) == 1;
  }

  @Test
  void interruptibleRentalsGetOnlyGpusThatEarnAtMostHalfTheRent() throws Exception {
    assertThat(offersInterruptible()).isTrue();
    assertThat(evictions().decline(interruptible(1))).isEmpty();
    assertThat(evictions().decline(interruptible(2))).isPresent();

    long first = accept("first", interruptible(1));
    assertThat(offersInterruptible()).isFalse();
    assertThat(new ResourceAllocator(journal).cards(first, 1, POOL, models))
        .extracting(GpuPool.Card::uuid)
        .containsExactly("GPU-a");

    assertThat(offersInterruptible()).isFalse();
    assertThat(evictions().decline(interruptible(1))).isPresent();
  }

  @Test
  void onlyARentalMayOrderTheRoomOfAnInterruptibleOne() {
    long _ = accept("cheap", interruptible(1));

    assertThat(evictions().decline(job(1))).isEmpty();
    assertThat(evictions().decline(job(2))).isPresent();
    assertThat(evictions().decline(ordinary(2))).isEmpty();
  }

  @Test
  void anUnpaidOrderEvictsNobody() {
    long cheap = accept("cheap", interruptible(1));
    long unpaid = acceptUnpaid("unpaid", ordinary(2));

    assertThat(evictions().mustWait(unpaid)).isTrue();
    assertThat(evictions().noticeFor(cheap)).isEmpty();
  }

  @Test
  void theNoticeLastsWhileAnOrdinaryRentalWaits() {
    long cheap = accept("cheap", interruptible(1));
    long stopped = accept("stopped", ordinary(2));
    assertThat(evictions().noticeFor(cheap)).contains(NOTICE);

    end(stopped);
    assertThat(evictions().noticeFor(cheap)).isEmpty();

    long next = accept("next", ordinary(2));
    assertThat(evictions().mustWait(next)).isTrue();
    assertThat(evictions().mustWait(cheap)).isFalse();

    end(cheap);
    assertThat(evictions().mustWait(next)).isFalse();
  }

  @Test
  void anInterruptibleRentalYieldsBeforeAModelThatEarnsMoreThanTheRent() throws Exception {
    onSecondGpu = 500;
    long cheap = accept("cheap", interruptible(1));
    var _ = new ResourceAllocator(journal).cards(cheap, 1, POOL, models);

    long next = accept("next", ordinary(1));

    assertThat(evictions().noticeFor(cheap)).contains(NOTICE);
    assertThat(evictions().mustWait(next)).isTrue();
  }

  @Test
  void gpusAreOfferedOnlyWhileTogetherTheyEarnNoMoreThanOneRent() {
    assertThat(evictions().containers().offeredCards().cards()).hasSize(2);
    onSecondGpu = 52;
    assertThat(evictions().containers().offeredCards().cards())
        .extracting(GpuPool.Card::uuid)
        .containsExactly("GPU-a");
  }

  @Test
  void theLoadOfTheGpusCountsOrdinaryJobsAmongTheGpusForRent() throws Exception {
    MachineUse use = new MachineUse(journal, evictions().containers(), 4);
    long cheap = accept("cheap", interruptible(1));
    assertThat(use.gpuLoad()).isZero();
    end(cheap);

    var _ = new ResourceAllocator(journal).cards(accept("full", ordinary(1)), 1, POOL, models);
    assertThat(use.gpuLoad()).isEqualTo(0.5);

    onSecondGpu = 500;
    assertThat(use.gpuLoad()).isEqualTo(1);
  }
}
