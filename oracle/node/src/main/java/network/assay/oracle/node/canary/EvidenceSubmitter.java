package network.assay.oracle.node.canary;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.BlockingClientCall;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import network.assay.contracts.protocol.Ack;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.Draw;
import network.assay.contracts.protocol.DrawReveal;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.EvidenceBundle;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.service.NodeCertificate;
import network.assay.contracts.wire.Accepted;
import network.assay.contracts.wire.AckCertificate;
import network.assay.contracts.wire.BundleChunk;
import network.assay.contracts.wire.JobQuery;
import network.assay.contracts.wire.JobView;
import network.assay.contracts.wire.OpeningMessage;
import network.assay.contracts.wire.OracleIngressGrpc;
import network.assay.contracts.wire.OracleIngressGrpc.OracleIngressBlockingV2Stub;
import network.assay.contracts.wire.SignedStruct;
import network.assay.oracle.node.config.OracleConfig.Listen;
import network.assay.oracle.node.error.OracleProblem;
import network.assay.oracle.node.evidence.SignedWords;
import network.assay.oracle.node.evidence.Wire;
import network.assay.oracle.node.peer.PinnedTls;

/** Submits a canary's evidence to a committee as an agent would, and queries the outcome. */
final class EvidenceSubmitter implements AutoCloseable {
  private static final int CALL_S = 20;

  /** How long to retry an upload, which oracles refuse until the job is confirmed on chain. */
  private static final Duration UNTIL_SEEN = Duration.ofSeconds(60);

  private static final Duration PAUSE = Duration.ofMillis(500);

  @FunctionalInterface
  private interface Call<T> {
    T ask(Address oracle, OracleIngressBlockingV2Stub stub)
        throws StatusException, InterruptedException;
  }

  private final Committee committee;
  private final Eip712Domain domain;
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final Map<Address, ManagedChannel> channels = new LinkedHashMap<>();

  /**
   * Opens channels to the committee's members.
   *
   * @param domain the EIP-712 domain in which the committee signs
   * @param at the address at which each member accepts uploads
   */
  EvidenceSubmitter(Committee committee, Eip712Domain domain, Map<Address, Listen> at) {
    this.committee = committee;
    this.domain = domain;
    PinnedTls tls = new PinnedTls(NodeCertificate.generate(), threads);
    at.forEach((oracle, place) -> {
      int index = committee.indexOf(oracle);
      if (index >= 0) {
        Bytes32 pin = committee.pins().get(index);
        channels.put(oracle, tls.toPeer(place.host(), place.port(), pin::equals).build());
      }
    });
    if (channels.size() < committee.quorum()) {
      close();
      throw new OracleProblem(
          ("The addresses of at least %s committee members are needed, but %s were given. The"
                  + " members are %s.")
              .formatted(committee.quorum(), channels.size(), committee.keys()));
    }
  }

  /**
   * Delivers the job to the oracles in three steps. It uploads the evidence and collects a quorum's
   * acknowledgements. It sends those to the oracles, which respond with their samples. It then
   * sends the sampled rows.
   */
  void deliver(CanaryJob job) {
    Bytes32 bundleHash = EvidenceBundle.hash(job.bundle());
    Map<Address, SignedStruct> acks =
        fromEach((oracle, stub) -> acknowledged(oracle, stub, job, bundleHash));
    if (acks.size() < committee.quorum()) {
      throw new OracleProblem(
          ("Only %s of the %s required oracles acknowledged the evidence. Check their"
                  + " addresses and that they are running.")
              .formatted(acks.size(), committee.quorum()));
    }
    AckCertificate certificate =
        AckCertificate.newBuilder()
            .setJobId(job.id())
            .setBundleHash(Wire.bytes(bundleHash))
            .addAllAcks(acks.values())
            .build();
    SortedSet<Integer> drawn = new TreeSet<>();
    for (Set<Integer> rows :
        fromEach((_, stub) -> drawn(job, stub.putCertificate(certificate))).values()) {
      drawn.addAll(rows);
    }
    if (drawn.isEmpty()) {
      throw new OracleProblem(
          "No oracle requested a sample of job " + job.id() + ". Check that they are running.");
    }
    OpeningMessage message = opening(job, drawn);
    var _ = fromEach((_, stub) -> stub.putOpening(message));
  }

  /** Asks each oracle which sampled rows it still lacks, and sends them, as an agent does. */
  void openRemaining(CanaryJob job) {
    JobQuery query = JobQuery.newBuilder().setJobId(job.id()).build();
    var _ =
        fromEach((_, stub) -> {
          SortedSet<Integer> rows = new TreeSet<>();
          stub.getUnopened(query).getDrawRevealsList().stream()
              .limit(committee.n())
              .forEach(reveal -> rows.addAll(drawn(job, reveal)));
          return rows.isEmpty()
              ? Accepted.getDefaultInstance()
              : stub.putOpening(opening(job, rows));
        });
  }

  private static OpeningMessage opening(CanaryJob job, SortedSet<Integer> rows) {
    byte[] content = job.opened(rows);
    var opening = job.opening(content);
    return OpeningMessage.newBuilder()
        .setOpening(Wire.struct(opening, job.sign(opening)))
        .setContent(ByteString.copyFrom(content))
        .build();
  }

  /** Returns each oracle's record of a job, omitting oracles that do not respond. */
  Map<Address, JobView> views(long jobId) {
    JobQuery query = JobQuery.newBuilder().setJobId(jobId).build();
    return fromEach((_, stub) -> stub.getJob(query));
  }

  private SignedStruct acknowledged(
      Address oracle, OracleIngressBlockingV2Stub stub, CanaryJob job, Bytes32 bundleHash)
      throws StatusException, InterruptedException {
    Instant until = Instant.now().plus(UNTIL_SEEN);
    while (true) {
      try {
        SignedStruct ack = upload(stub.withDeadlineAfter(CALL_S, TimeUnit.SECONDS), job);
        requireAck(oracle, ack, bundleHash);
        return ack;
      } catch (StatusException | StatusRuntimeException early) {
        if (Instant.now().isAfter(until)) {
          throw early;
        }
        Thread.sleep(PAUSE);
      }
    }
  }

  private static SignedStruct upload(OracleIngressBlockingV2Stub stub, CanaryJob job)
      throws StatusException, InterruptedException {
    BlockingClientCall<BundleChunk, SignedStruct> call = stub.putBundle();
    byte[] bundle = job.bundle(); // the bundle is small enough for one chunk
    boolean taken =
        call.write(
            BundleChunk.newBuilder()
                .setJobId(job.id())
                .setTotalBytes(bundle.length)
                .setData(ByteString.copyFrom(bundle))
                .build());
    if (taken) {
      call.halfClose(); // a rejected write means the oracle has already responded
    }
    SignedStruct ack = call.read();
    if (ack == null) {
      throw new ProtocolException("NO_ACK", "an Ack", "the end of the call");
    }
    return ack;
  }

  /** Verifies an oracle's acknowledgement, since one bad signature would invalidate the quorum. */
  private void requireAck(Address oracle, SignedStruct ack, Bytes32 bundleHash) {
    SignedWords signed = Wire.words(ack);
    Ack body = Ack.fromWords(signed.words());
    if (!body.bundleHash().equals(bundleHash)
        || !Secp256k1.recover(body.digest(domain), signed.signature())
            .equals(Optional.of(oracle))) {
      throw new ProtocolException("WRONG_ACK", "an Ack of " + bundleHash + " by " + oracle, body);
    }
  }

  private static Set<Integer> drawn(CanaryJob job, SignedStruct reveal) {
    DrawReveal words = DrawReveal.fromWords(Wire.words(reveal).words());
    return Draw.rows(
        words.drawSeed(), job.id(), job.commit().workRoot(), Math.toIntExact(job.commit().rows()));
  }

  /** Calls all oracles in parallel and omits failures, since up to f oracles may be faulty. */
  private <T> Map<Address, T> fromEach(Call<T> call) {
    Map<Address, T> answers = new ConcurrentHashMap<>();
    try {
      var _ =
          threads.invokeAll(
              channels.entrySet().stream()
                  .map(to ->
                      Executors.callable(() -> ask(to.getKey(), to.getValue(), call, answers)))
                  .toList());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new OracleProblem("interrupted", e);
    }
    return answers;
  }

  private static <T> void ask(
      Address oracle, ManagedChannel channel, Call<T> call, Map<Address, T> answers) {
    try {
      answers.put(
          oracle,
          call.ask(
              oracle,
              OracleIngressGrpc.newBlockingV2Stub(channel)
                  .withDeadlineAfter(CALL_S, TimeUnit.SECONDS)));
    } catch (StatusException | StatusRuntimeException | ProtocolException absent) {
      // Skip this oracle. Other oracles may still have recorded its signed verdict.
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void close() {
    channels.values().forEach(ManagedChannel::shutdownNow);
    threads.shutdownNow();
  }
}
