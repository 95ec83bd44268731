package network.assay.oracle.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import network.assay.contracts.client.store.SqliteStore;
import network.assay.contracts.client.testing.Await;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.EvidenceBundle;
import network.assay.contracts.protocol.JobState;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.consensus.Prepare;
import network.assay.contracts.wire.Accepted;
import network.assay.contracts.wire.BundleChunk;
import network.assay.contracts.wire.BundleQuery;
import network.assay.contracts.wire.OraclePeerGrpc;
import network.assay.contracts.wire.PeerMessage;
import network.assay.oracle.node.evidence.Wire;
import network.assay.oracle.node.metrics.Metrics;
import network.assay.oracle.node.peer.PinnedTls;
import network.assay.oracle.node.store.EvidenceStore;
import network.assay.oracle.node.store.Schema;
import network.assay.oracle.node.testing.TestAgent;
import network.assay.oracle.node.testing.TestCommittee;
import network.assay.oracle.node.testing.TestJob;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Oracles 0 to 2 work; the fourth member's key is in hostile hands, or a stranger comes. What a
 * peer is refused outright is in {@link RefusalTest}. Some 40 seconds.
 */
@Tag("deep")
class HostilePeersTest {
  private static final Secp256k1.PrivateKey DEVICE =
      Secp256k1.PrivateKey.of(Keccak.hashUtf8("device").toArray());
  private static final List<Integer> HONEST = List.of(0, 1, 2);
  private static final int BUNDLE_BYTES = EvidenceBundle.BYTES_MAX;

  @TempDir private Path folder;
  private TestCommittee committee;
  private TestAgent agent;
  private final List<ManagedChannel> channels = new ArrayList<>();

  @BeforeEach
  void open() {
    committee = new TestCommittee(folder, 4, 60_000);
    agent = new TestAgent(committee);
  }

  @AfterEach
  void close() {
    channels.forEach(ManagedChannel::shutdownNow);
    agent.close();
    committee.close();
  }

  /** One more connection of the hostile member to oracle 0. */
  private OraclePeerGrpc.OraclePeerStub hostile() {
    Bytes32 pin = committee.tls(0).pin();
    ManagedChannel channel =
        new PinnedTls(committee.tls(3), Executors.newVirtualThreadPerTaskExecutor())
            .toPeer("127.0.0.1", committee.peerPort(0), pin::equals)
            .build();
    channels.add(channel);
    return OraclePeerGrpc.newStub(channel);
  }

  private void settles(int number) throws InterruptedException {
    TestJob job = new TestJob(committee.chain().domains(), DEVICE, number, 0);
    committee.chain().put(job.onChain(JobState.RUNNING, 1));
    agent.deliver(job, HONEST);
    Await.until("settled", () -> committee.chain().settled(job.id()).isPresent());
  }

  /** Sends again and again, however it is answered, until told to stop. */
  private static final class Flood implements StreamObserver<Accepted> {
    private final OraclePeerGrpc.OraclePeerStub to;
    private final PeerMessage message;
    private final AtomicBoolean enough;
    private final AtomicInteger busy;

    Flood(
        OraclePeerGrpc.OraclePeerStub to,
        PeerMessage message,
        AtomicBoolean enough,
        AtomicInteger busy) {
      this.to = to;
      this.message = message;
      this.enough = enough;
      this.busy = busy;
    }

    void send() {
      if (!enough.get()) {
        to.deliver(message, new Flood(to, message, enough, busy));
      }
    }

    @Override
    public void onNext(Accepted accepted) {}

    @Override
    public void onError(Throwable refusal) {
      if (Status.fromThrowable(refusal).getCode() == Status.Code.RESOURCE_EXHAUSTED) {
        busy.incrementAndGet();
      }
      send();
    }

    @Override
    public void onCompleted() {
      send();
    }
  }

  /**
   * BOUND: 64 calls of one member are under way, over all its connections; the rest is refused
   * before it is read. Memory: 64 of the largest message.
   */
  @Test
  void aMemberThatFloodsIsHeldToItsPlacesAndNamedWhileJobsSettle() throws InterruptedException {
    HONEST.forEach(committee::start);
    Prepare vote = new Prepare(1, 1, 9, Keccak.hashUtf8("anything"));
    PeerMessage message =
        PeerMessage.newBuilder()
            .setPrepare(
                Wire.struct(vote, vote.sign(committee.chain().domains().ofCommittee(), DEVICE)))
            .build();
    AtomicBoolean enough = new AtomicBoolean();
    AtomicInteger busy = new AtomicInteger();
    for (int connection = 0; connection < 4; connection++) {
      OraclePeerGrpc.OraclePeerStub to = hostile();
      for (int call = 0; call < 60; call++) {
        new Flood(to, message, enough, busy).send();
      }
    }
    Address member = committee.key(3).address();
    Metrics metrics = committee.engine(0).metrics();
    Await.until("refused", () -> busy.get() > 1_000 && metrics.counted("peer_refused") > 1_000);
    settles(1);
    settles(2);
    enough.set(true);
    assertThat(metrics.faultsOf(member)).isGreaterThan(2_000);
    assertThat(metrics.text())
        .contains("assay_oracle_peer_faults_total{oracle=\"" + member.hex() + "\"} ");
    assertThat(metrics.faultsOf(committee.key(1).address())).isZero();
  }

  /**
   * BOUND: 256 handshakes at once, of which the oldest goes, and 10 s for each; then the connection
   * is closed from this side.
   */
  @Test
  void connectionsThatNeverSpeakAreClosedAndKeepNobodyOut()
      throws IOException, InterruptedException {
    HONEST.forEach(committee::start);
    List<Socket> silent = new ArrayList<>();
    try {
      Metrics metrics = committee.engine(0).metrics();
      while (metrics.counted("connections_crowded_out") < 250) {
        assertThat(silent).as("handshakes that the oracle keeps").hasSizeLessThan(3_600);
        silent.add(new Socket(InetAddress.getLoopbackAddress(), committee.peerPort(0)));
        if (silent.size() > 600) {
          Thread.sleep(20); // they are there, and wait for the oracle to accept them
        }
      }
      settles(3);
      for (Socket socket : silent) {
        socket.setSoTimeout(60_000);
        assertThat(socket.getInputStream().read()).as("closed by the oracle").isEqualTo(-1);
      }
      settles(4);
    } finally {
      for (Socket socket : silent) {
        socket.close();
      }
    }
  }

  /** BOUND: 256 KiB a call, so 16 MiB a member; whole bundles would be 240 MiB here. */
  @Test
  void aMemberThatDoesNotReadHoldsOnePieceOfABundleACall() throws InterruptedException {
    Bytes32 hash = Keccak.hashUtf8("bundle");
    try (SqliteStore store = SqliteStore.open(folder.resolve("oracle-0.db"))) {
      store.migrate(Schema.COMPONENT, Schema.STEPS);
      store.inTransaction(tx -> {
        EvidenceStore.putBundle(
            tx, 7, hash, new byte[BUNDLE_BYTES], Instant.now().getEpochSecond());
        return true;
      });
    }
    HONEST.forEach(committee::start);
    settles(5);
    long before = usedBytes();

    BundleQuery query =
        BundleQuery.newBuilder().setJobId(7).setBundleHash(Wire.bytes(hash)).build();
    for (int call = 0; call < 60; call++) {
      // Each call needs its own connection, or one would block the rest. They connect in turn,
      // because the oracle closes a handshake after 10 s.
      Reluctant reader = new Reluctant();
      hostile().getBundle(query, reader);
      Await.until("the first piece of call " + call, reader.firstPiece::isDone);
      assertThat(reader.firstPiece.join()).isEqualTo(256 * 1024);
    }
    assertThat(usedBytes() - before).isLessThan(150L * 1024 * 1024);
    settles(6);
  }

  private static long usedBytes() {
    System.gc();
    return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
  }

  /** Takes one piece and then nothing more. */
  private static final class Reluctant implements ClientResponseObserver<BundleQuery, BundleChunk> {
    private final CompletableFuture<Integer> firstPiece = new CompletableFuture<>();

    @Override
    public void beforeStart(ClientCallStreamObserver<BundleQuery> call) {
      call.disableAutoRequestWithInitial(1);
    }

    @Override
    public void onNext(BundleChunk chunk) {
      firstPiece.complete(chunk.getData().size());
    }

    @Override
    public void onError(Throwable ended) {
      firstPiece.completeExceptionally(ended);
    }

    @Override
    public void onCompleted() {}
  }
}
