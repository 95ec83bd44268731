package network.assay.oracle.node.peer;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import network.assay.contracts.client.store.Transactions;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.wire.BundleChunk;
import network.assay.oracle.node.error.Refusal;
import network.assay.oracle.node.store.EvidenceStore;

/**
 * Streams a bundle from the database, one chunk whenever the connection is ready. A peer that never
 * reads therefore ties up 256 KiB per call instead of the whole bundle.
 */
final class BundleStream {
  private static final int CHUNK_BYTES = 256 * 1024;

  private final Transactions store;
  private final long jobId;
  private final Bytes32 hash;
  private final ServerCallStreamObserver<BundleChunk> answer;
  private int at;
  private boolean over;

  BundleStream(
      Transactions store, long jobId, Bytes32 hash, ServerCallStreamObserver<BundleChunk> answer) {
    this.store = store;
    this.jobId = jobId;
    this.hash = hash;
    this.answer = answer;
  }

  void start() {
    answer.setOnReadyHandler(this::goOn);
    goOn();
  }

  private void goOn() {
    try {
      send();
    } catch (RuntimeException e) {
      over = true;
      answer.onError(Refusal.toStatus(e));
    }
  }

  private void send() {
    while (!over && answer.isReady()) {
      EvidenceStore.BundlePart part =
          store
              .inTransaction(tx -> EvidenceStore.bundlePart(tx, jobId, hash, at, CHUNK_BYTES))
              .orElseThrow(() ->
                  new Refusal(Status.Code.NOT_FOUND, "UNKNOWN_BUNDLE", "no such bundle here"));
      BundleChunk.Builder chunk =
          BundleChunk.newBuilder().setData(ByteString.copyFrom(part.bytes()));
      if (at == 0) {
        chunk.setJobId(jobId).setTotalBytes(part.total());
      }
      answer.onNext(chunk.build());
      at += part.bytes().length;
      if (at >= part.total()) {
        over = true;
        answer.onCompleted();
      }
    }
  }
}
