package network.assay.coordinator.app.agents;

import io.grpc.stub.StreamObserver;
import java.io.ByteArrayOutputStream;
import network.assay.contracts.protocol.EvidenceBundle;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.WorkCommit;
import network.assay.contracts.wire.Accepted;
import network.assay.contracts.wire.ResultChunk;
import org.jspecify.annotations.Nullable;

/** Receives a result in chunks. The first chunk has the signed commitment with the total size. */
final class ResultReceiver implements StreamObserver<ResultChunk> {
  private final AgentAuthenticator authenticator;
  private final StreamObserver<Accepted> reply;
  private final ByteArrayOutputStream content = new ByteArrayOutputStream();
  private @Nullable WorkCommit commit;
  private byte[] signature = new byte[0];
  private boolean over;

  ResultReceiver(AgentAuthenticator authenticator, StreamObserver<Accepted> reply) {
    this.authenticator = authenticator;
    this.reply = reply;
  }

  @Override
  public void onNext(ResultChunk chunk) {
    if (over) {
      return;
    }
    try {
      if (commit == null) {
        begin(chunk);
      }
      if (content.size() + chunk.getData().size() > commit().ciphertextBytes()) {
        throw new ProtocolException("TOO_LONG", commit().ciphertextBytes() + " bytes", "more");
      }
      content.writeBytes(chunk.getData().toByteArray());
    } catch (RuntimeException e) {
      refuse(e);
    }
  }

  private void begin(ResultChunk chunk) {
    int total = chunk.getTotalBytes();
    if (total < 1 || total > EvidenceBundle.CIPHERTEXT_BYTES_MAX) {
      throw new ProtocolException(
          "TOO_LONG", "1 to " + EvidenceBundle.CIPHERTEXT_BYTES_MAX + " bytes", total);
    }
    WorkCommit first = WorkCommit.fromWords(chunk.getWorkCommit().getWords().toByteArray());
    signature = chunk.getWorkCommit().getSignature().toByteArray();
    authenticator.admit(first, signature, chunk.getJobId(), total);
    commit = first;
  }

  private WorkCommit commit() {
    WorkCommit known = commit;
    if (known == null) {
      throw new ProtocolException("NO_COMMIT", "a first chunk with the WorkCommit", "none");
    }
    return known;
  }

  @Override
  public void onError(Throwable problem) {
    over = true; // The agent disconnected, and will send the result again.
  }

  @Override
  public void onCompleted() {
    if (over) {
      return;
    }
    try {
      authenticator.keep(commit(), signature, content.toByteArray());
    } catch (RuntimeException e) {
      refuse(e);
      return;
    }
    over = true;
    reply.onNext(Accepted.getDefaultInstance());
    reply.onCompleted();
  }

  private void refuse(RuntimeException e) {
    over = true;
    reply.onError(AgentService.refusal(e));
  }
}
