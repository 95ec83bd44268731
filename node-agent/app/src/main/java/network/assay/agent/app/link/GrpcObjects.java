package network.assay.agent.app.link;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.BlockingClientCall;
import java.io.IOException;
import java.io.InputStream;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import network.assay.agent.execute.Coordinator.ObjectSource;
import network.assay.agent.execute.PortException;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.wire.AgentObjectsGrpc;
import network.assay.contracts.wire.DataChunk;
import network.assay.contracts.wire.ObjectPart;
import network.assay.contracts.wire.ObjectQuery;
import network.assay.contracts.wire.ObjectState;
import network.assay.contracts.wire.SignedStruct;
import org.jspecify.annotations.Nullable;

/** Resumable uploads and downloads of large files over gRPC, with one chunk in memory at a time. */
final class GrpcObjects {
  private static final int CHUNK_BYTES = 192 * 1024;

  /** The most bytes that the coordinator accepts in one call. */
  private static final long PART_BYTES = 64L << 20;

  /** The timeout of one call. A later call resumes the transfer. */
  private static final int CALL_S = 120;

  /** A transfer fails after this many consecutive attempts without progress. */
  private static final int TRIES_MAX = 5;

  private static final long PAUSE_MS = 500;

  private final ManagedChannel channel;
  private final Supplier<SignedStruct> hello;

  GrpcObjects(ManagedChannel channel, Supplier<SignedStruct> hello) {
    this.channel = channel;
    this.hello = hello;
  }

  private AgentObjectsGrpc.AgentObjectsBlockingV2Stub stub() {
    return AgentObjectsGrpc.newBlockingV2Stub(channel).withDeadlineAfter(CALL_S, TimeUnit.SECONDS);
  }

  private ObjectQuery query(long jobId, Bytes32 root, long bytes, long from) {
    return ObjectQuery.newBuilder()
        .setHello(hello.get())
        .setJobId(jobId)
        .setRoot(ByteString.copyFrom(root.toArray()))
        .setBytes(bytes)
        .setFrom(from)
        .build();
  }

  private static void pause() throws IOException {
    try {
      Thread.sleep(PAUSE_MS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("stopped while sending a large file", e);
    }
  }

  InputStream open(long jobId, Bytes32 root, long bytes) {
    return new Incoming(jobId, root, bytes);
  }

  /** A download stream that reconnects at its current offset. */
  private final class Incoming extends InputStream {
    private final long jobId;
    private final Bytes32 root;
    private final long bytes;
    private long received;
    private ByteString chunk = ByteString.EMPTY;
    private int at;
    private @Nullable BlockingClientCall<?, DataChunk> call;

    Incoming(long jobId, Bytes32 root, long bytes) {
      this.jobId = jobId;
      this.root = root;
      this.bytes = bytes;
    }

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
      if (length == 0) {
        return 0;
      }
      if (at == chunk.size()) {
        if (received == bytes) {
          return -1;
        }
        next();
      }
      int taken = Math.min(length, chunk.size() - at);
      chunk.substring(at, at + taken).copyTo(into, offset);
      at += taken;
      return taken;
    }

    private void next() throws IOException {
      IOException last = new IOException("no try");
      for (int tries = 0; tries < TRIES_MAX; tries++) {
        try {
          BlockingClientCall<?, DataChunk> open = call;
          if (open == null) {
            open = stub().getObject(query(jobId, root, bytes, received));
            call = open;
          }
          DataChunk message = open.read();
          if (message != null && !message.getData().isEmpty()) {
            take(message.getData());
            return;
          }
          last = new IOException("the coordinator ended it after " + received + " bytes");
        } catch (StatusException e) {
          last = new IOException(Wire.failed("coordinator", e).getMessage(), e);
        } catch (InterruptedException e) {
          Thread.currentThread().interrupt();
          throw new IOException("stopped while receiving a large file", e);
        }
        close();
        pause();
      }
      throw new IOException("Cannot download object " + root + ": " + last.getMessage(), last);
    }

    private void take(ByteString data) throws IOException {
      if (received + data.size() > bytes) {
        throw new IOException(
            "The coordinator sent more than the " + bytes + " bytes of object " + root + ".");
      }
      received += data.size();
      chunk = data;
      at = 0;
    }

    @Override
    public void close() {
      if (call != null) {
        call.cancel("done, or to be restarted", null);
        call = null;
      }
    }
  }

  /** Uploads the part of the file that the coordinator does not have yet. */
  void put(long jobId, Bytes32 root, long bytes, ObjectSource source) throws PortException {
    int tries = 0;
    long before = -1;
    while (true) {
      try {
        long received = stub().statObject(query(jobId, root, bytes, 0)).getReceived();
        if (received == bytes) {
          return;
        }
        tries = received > before ? 0 : tries + 1;
        before = received;
        if (tries >= TRIES_MAX) {
          throw new PortException(
              "The upload of object " + root + " stalled at " + received + " bytes.");
        }
        send(query(jobId, root, bytes, received), source);
      } catch (StatusException e) {
        throw Wire.failed("coordinator", e);
      } catch (StatusRuntimeException e) {
        throw Wire.failed("coordinator", e);
      } catch (IOException e) {
        throw new PortException("object " + root + ": " + e.getMessage(), e);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new PortException("stopped while sending a large file", e);
      }
    }
  }

  private void send(ObjectQuery query, ObjectSource source)
      throws IOException, StatusException, InterruptedException {
    BlockingClientCall<ObjectPart, ObjectState> call = stub().putObject();
    try (InputStream in = source.from(query.getFrom())) {
      long left = Math.min(PART_BYTES, query.getBytes() - query.getFrom());
      boolean first = true;
      while (left > 0) {
        byte[] data = in.readNBytes((int) Math.min(CHUNK_BYTES, left));
        if (data.length == 0) {
          throw new IOException("The file shrank during the upload.");
        }
        ObjectPart.Builder part = ObjectPart.newBuilder().setData(ByteString.copyFrom(data));
        if (!call.write((first ? part.setQuery(query) : part).build())) {
          break; // The coordinator has already responded.
        }
        first = false;
        left -= data.length;
      }
      call.halfClose();
      var _ = call.read();
    } finally {
      call.cancel("done", null);
    }
  }
}
