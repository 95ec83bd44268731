package network.assay.coordinator.app.agents;

import com.google.protobuf.ByteString;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.function.LongSupplier;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.JobSpec;
import network.assay.contracts.protocol.JobState;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.SealedFile;
import network.assay.contracts.wire.AgentObjectsGrpc;
import network.assay.contracts.wire.DataChunk;
import network.assay.contracts.wire.ObjectPart;
import network.assay.contracts.wire.ObjectQuery;
import network.assay.contracts.wire.ObjectState;
import network.assay.coordinator.app.objects.Claim;
import network.assay.coordinator.app.objects.StoredObjects;
import network.assay.coordinator.app.store.Database;
import network.assay.coordinator.app.store.Deletions;
import network.assay.coordinator.app.store.Jobs;
import network.assay.coordinator.app.store.Jobs.Attempt;

/** Streams jobs' large files to and from agents in constant memory; see coordinator.proto. */
public final class AgentObjectService extends AgentObjectsGrpc.AgentObjectsImplBase {
  private static final int CHUNK_BYTES = 256 * 1024;

  private final Database database;
  private final StoredObjects objects;
  private final AgentAuthenticator authenticator;

  public AgentObjectService(
      Database database, StoredObjects objects, Eip712Domain marketDomain, LongSupplier clockMs) {
    this.database = database;
    this.objects = objects;
    this.authenticator = new AgentAuthenticator(database, marketDomain, clockMs);
  }

  private Attempt own(ObjectQuery query) {
    return authenticator.own(
        query.getJobId(),
        authenticator.greet(
            query.getHello().getWords().toByteArray(),
            query.getHello().getSignature().toByteArray()));
  }

  @Override
  public void getObject(ObjectQuery query, StreamObserver<DataChunk> reply) {
    try {
      Attempt attempt = own(query);
      Bytes32 root = Bytes32.of(query.getRoot().toByteArray());
      long total = objects.bytes(Claim.orderHolder(attempt.orderHash()), root);
      if (query.getFrom() < 0 || query.getFrom() >= total) {
        throw new ProtocolException("OUT_OF_RANGE", "an offset below " + total, query.getFrom());
      }
      InputStream in = objects.open(root, query.getFrom(), total - query.getFrom());
      new Sending(in, (ServerCallStreamObserver<DataChunk>) reply).begin();
    } catch (IOException e) {
      reply.onError(AgentService.refusal(new UncheckedIOException(e)));
    } catch (RuntimeException e) {
      reply.onError(AgentService.refusal(e));
    }
  }

  /** Streams a file under gRPC flow control, with one chunk in memory at a time. */
  private static final class Sending {
    private final InputStream in;
    private final ServerCallStreamObserver<DataChunk> reply;
    private boolean over;

    Sending(InputStream in, ServerCallStreamObserver<DataChunk> reply) {
      this.in = in;
      this.reply = reply;
    }

    void begin() {
      reply.setOnReadyHandler(this::go);
      reply.setOnCancelHandler(this::end);
    }

    private synchronized void go() {
      try {
        while (!over && reply.isReady()) {
          byte[] chunk = in.readNBytes(CHUNK_BYTES);
          if (chunk.length == 0) {
            end();
            reply.onCompleted();
          } else {
            reply.onNext(DataChunk.newBuilder().setData(ByteString.copyFrom(chunk)).build());
          }
        }
      } catch (IOException | RuntimeException e) {
        end();
        reply.onError(AgentService.refusal(new IllegalStateException("an object broke off", e)));
      }
    }

    private synchronized void end() {
      over = true;
      try {
        in.close();
      } catch (IOException e) {
        // Ignore the failure: the stream was only read, so no data is lost.
      }
    }
  }

  /** Authorizes a result upload, after checking the job's state and the file's size. */
  private Claim claim(ObjectQuery query) {
    Attempt attempt = own(query);
    // A verified container job uploads its result only after it is paid, which may take longer than
    // the challenge window. So a paid job may upload in any state, until its data is deleted.
    if (!(attempt.isPaid()
            && database.transaction(tx -> Deletions.ofJob(tx, attempt.jobId())).isEmpty())
        && attempt.state() != JobState.RUNNING
        && attempt.state() != JobState.COMMITTED
        && attempt.state() != JobState.REPORTED) {
      throw new ProtocolException("WRONG_STATE", "RUNNING, COMMITTED or REPORTED", attempt.state());
    }
    Jobs.Job job = database.transaction(tx -> Jobs.find(tx, attempt.orderHash())).orElseThrow();
    long most =
        JobSpec.parse(job.spec())
            .container()
            .map(container ->
                container.outputs().stream().mapToLong(out -> out.bytesMax()).max().orElse(0))
            .orElse(0L);
    if (query.getBytes() < 1
        || query.getBytes() > SealedFile.sealedBytes(Math.min(most, 1L << 50))) {
      throw new ProtocolException(
          "TOO_LONG", "a file of at most " + most + " bytes, sealed", query.getBytes());
    }
    return Claim.ofResult(
        attempt.jobId(),
        job.order().consumer(),
        Bytes32.of(query.getRoot().toByteArray()),
        query.getBytes());
  }

  @Override
  public void statObject(ObjectQuery query, StreamObserver<ObjectState> reply) {
    try {
      Claim claim = claim(query);
      objects.reserve(claim);
      reply.onNext(state(claim));
      reply.onCompleted();
    } catch (IOException e) {
      reply.onError(AgentService.refusal(new UncheckedIOException(e)));
    } catch (RuntimeException e) {
      reply.onError(AgentService.refusal(e));
    }
  }

  private ObjectState state(Claim claim) throws IOException {
    return ObjectState.newBuilder().setReceived(objects.received(claim)).build();
  }

  @Override
  public StreamObserver<ObjectPart> putObject(StreamObserver<ObjectState> reply) {
    return new ObjectReceiver(objects, this::claim, reply);
  }
}
