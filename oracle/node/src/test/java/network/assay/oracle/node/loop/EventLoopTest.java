package network.assay.oracle.node.loop;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.stream.IntStream;
import network.assay.contracts.client.sign.KeySigner;
import network.assay.contracts.client.store.SqliteStore;
import network.assay.contracts.client.store.StoreException;
import network.assay.contracts.client.store.Transactions;
import network.assay.contracts.client.testing.Await;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.PackedVerdict;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.VerdictCode;
import network.assay.contracts.wire.PeerMessage;
import network.assay.oracle.node.chain.Chain;
import network.assay.oracle.node.committee.CommitteeManager;
import network.assay.oracle.node.evidence.Cases;
import network.assay.oracle.node.evidence.PeerOut;
import network.assay.oracle.node.metrics.Metrics;
import network.assay.oracle.node.store.CommitteeStore;
import network.assay.oracle.node.store.Schema;
import network.assay.oracle.node.testing.TestChain;
import network.assay.oracle.report.Durable;
import network.assay.oracle.report.Timings;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A member of a committee over a disk that takes its time, or fails: what does it say when? */
@Timeout(60)
class EventLoopTest {
  private static final List<Secp256k1.PrivateKey> KEYS =
      IntStream.range(0, 4)
          .mapToObj(i -> Secp256k1.PrivateKey.of(Keccak.hashUtf8("oracle " + i).toArray()))
          .toList();
  private static final Bytes32 LEAF = Keccak.hashUtf8("leaf");

  /** Has everything written, and commits when it is told to. */
  private static final class Disk implements Transactions {
    private final SqliteStore store;
    private final Semaphore written = new Semaphore(0);
    private final Semaphore commits = new Semaphore(0);
    private volatile boolean full;

    Disk(SqliteStore store) {
      this.store = store;
    }

    @Override
    public <T extends @Nullable Object> T inTransaction(Work<T> work) {
      return store.inTransaction(tx -> {
        T result = work.run(tx);
        written.release();
        commits.acquireUninterruptibly();
        if (full) {
          throw new StoreException("the disk is full");
        }
        return result;
      });
    }
  }

  @TempDir private Path folder;
  private final TestChain chain = new TestChain();
  private final List<String> said = new CopyOnWriteArrayList<>();
  private volatile boolean heard = true;
  private SqliteStore store;
  private Disk disk;
  private EventLoop loop;
  private CommitteeManager committeeManager;

  @BeforeEach
  void open() {
    store = SqliteStore.open(folder.resolve("oracle.db"));
    store.migrate(Schema.COMPONENT, Schema.STEPS);
    disk = new Disk(store);
    loop = new EventLoop("test", disk, () -> said.add("a defect"));
    chain.rotate(
        new Committee(
            1,
            KEYS.stream().map(Secp256k1.PrivateKey::address).toList(),
            KEYS.stream().map(key -> Keccak.hash(key.address().toArray())).toList()));
    committeeManager = committeeManager(60_000);
    loop.start();
  }

  /**
   * @param gatherMs until more is said of other jobs
   */
  private CommitteeManager committeeManager(long gatherMs) {
    PeerOut peers =
        new PeerOut() {
          @Override
          public void broadcast(long epoch, PeerMessage message) {
            said.add(message.getBodyCase().name());
          }

          @Override
          public void send(long epoch, int index, PeerMessage message) {
            said.add(message.getBodyCase().name());
          }

          @Override
          public boolean isHeard(long epoch) {
            return heard;
          }
        };
    Chain view = chain.view();
    Metrics metrics = new Metrics();
    return new CommitteeManager(
        new CommitteeManager.Parts(
            loop,
            view,
            new Cases(() -> view.head().timestampS(), metrics),
            peers,
            (_, _, _) -> {
              said.add("a question");
              return Optional.empty();
            },
            Runnable::run,
            KeySigner.of(KEYS.getFirst()),
            new Timings(60_000, 60_000, 60_000, 60_000, 60_000, 60_000, 60_000, gatherMs),
            metrics));
  }

  @AfterEach
  void close() {
    disk.commits.release(1_000);
    loop.close();
    chain.close();
    store.close();
  }

  /** Its first observation, written and not committed. */
  private CompletableFuture<Boolean> observes() {
    CompletableFuture<Boolean> answer = observes(7);
    disk.written.acquireUninterruptibly();
    return answer;
  }

  private CompletableFuture<Boolean> observes(long job) {
    return loop.call(turn -> {
      committeeManager.observe(
          turn, 1, new PackedVerdict(job, VerdictCode.OK, BigInteger.ONE, LEAF), LEAF);
      return true;
    });
  }

  private long words() {
    return said.stream().filter("OBSERVATION_COMMITS"::equals).count();
  }

  private List<Durable> kept() {
    return store.inTransaction(tx -> CommitteeStore.records(tx, 1));
  }

  @Test
  void nothingIsSaidBeforeItIsOnTheDisk() {
    CompletableFuture<Boolean> answer = observes();
    assertThat(said).isEmpty();
    assertThat(answer).isNotDone();
    disk.commits.release();
    assertThat(answer).succeedsWithin(Duration.ofMinutes(1)).isEqualTo(true);
    assertThat(said).contains("RECALL", "OBSERVATION_COMMITS", "a question");
    assertThat(kept()).hasSize(1);
  }

  @Test
  void whatTheDiskRefusedIsNeverSaidAndNothingAfterIt() throws InterruptedException {
    CompletableFuture<Boolean> answer = observes();
    disk.full = true;
    disk.commits.release();
    Await.until("the loop to halt", () -> loop.haltedBy() != null);
    assertThat(loop.haltedBy()).hasMessage("the disk is full");
    assertThat(loop.offer(turn -> turn.afterCommit(() -> said.add("more")))).isFalse();
    assertThat(said).isEmpty();
    assertThat(answer).isNotDone();
    assertThat(kept()).isEmpty();
  }

  /** Or a busy committee would be kept from deciding by all that it hears. */
  @Test
  void whoIsNotHeardInTimeGathersMoreForItsNextWord() throws InterruptedException {
    disk.commits.release(1_000_000);
    heard = false;
    committeeManager = committeeManager(500);
    observes(7).join();
    observes(8).join();
    Await.polling("one message, and no second while the first is not heard", 10)
        .during(Duration.ofMillis(1_200))
        .until(() -> words() == 1);
    heard = true;
    observes(9).join();
    Await.until("the second message", () -> words() >= 2);
  }
}
