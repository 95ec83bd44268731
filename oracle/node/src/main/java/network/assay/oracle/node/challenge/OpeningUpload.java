package network.assay.oracle.node.challenge;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.ChallengeReveal;
import network.assay.contracts.wire.ChallengeChunk;
import network.assay.contracts.wire.SignedStruct;
import network.assay.oracle.node.error.Refusal;

/**
 * Receives the upload of one opening, which a virtual thread checks as it arrives. gRPC calls the
 * methods sequentially, and a chunk is requested only after the previous one was consumed.
 */
final class OpeningUpload implements StreamObserver<ChallengeChunk> {
  private static final int CHUNK_BYTES_MAX = 256 * 1024;

  private final ChallengeService service;
  private final ChallengeManager challengeManager;
  private final ServerCallStreamObserver<SignedStruct> answer;
  private final OpeningStream stream;
  private final AtomicBoolean answered = new AtomicBoolean();
  private boolean begun;

  OpeningUpload(
      ChallengeService service,
      ChallengeManager challengeManager,
      ServerCallStreamObserver<SignedStruct> answer) {
    this.service = service;
    this.challengeManager = challengeManager;
    this.answer = answer;
    this.stream = new OpeningStream(() -> answer.request(1));
    answer.disableAutoRequest();
    answer.setOnCancelHandler(stream::end);
    answer.request(1);
  }

  @Override
  public void onNext(ChallengeChunk chunk) {
    try {
      if (chunk.getData().size() > CHUNK_BYTES_MAX) {
        throw Refusal.invalid(
            "CHUNK_TOO_LARGE", "A chunk may have at most " + CHUNK_BYTES_MAX + " bytes.");
      }
      if (!begun) {
        begun = true;
        Address device = Address.of(chunk.getDevice().substring(0, Address.SIZE).toByteArray());
        Map<Address, ChallengeReveal> reveals = service.reveals(chunk.getRevealsList());
        Thread.ofVirtual().start(() -> judge(device, reveals));
      }
      stream.put(chunk.getData().toByteArray());
    } catch (IndexOutOfBoundsException e) {
      refuse(Refusal.invalid("WRONG_LENGTH", "A device address must have 20 bytes."));
    } catch (RuntimeException e) {
      refuse(e);
    }
  }

  private void judge(Address device, Map<Address, ChallengeReveal> reveals) {
    try {
      SignedStruct result = service.signed(challengeManager.judge(device, reveals, stream));
      if (answered.compareAndSet(false, true)) {
        answer.onNext(result);
        answer.onCompleted();
      }
    } catch (RuntimeException e) {
      refuse(e);
    } catch (IOException e) {
      refuse(Refusal.notNow("UPLOAD_TOO_SLOW", String.valueOf(e.getMessage())));
    }
  }

  @Override
  public void onError(Throwable gone) {
    stream.end();
  }

  @Override
  public void onCompleted() {
    stream.end();
  }

  private void refuse(RuntimeException why) {
    stream.end();
    if (answered.compareAndSet(false, true)) {
      answer.onError(Refusal.toStatus(why));
    }
  }
}
