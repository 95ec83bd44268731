package network.assay.coordinator.app.agents;

import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.function.Function;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.wire.ObjectPart;
import network.assay.contracts.wire.ObjectQuery;
import network.assay.contracts.wire.ObjectState;
import network.assay.coordinator.app.objects.Claim;
import network.assay.coordinator.app.objects.StoredObjects;
import org.jspecify.annotations.Nullable;

/** Receives one part of an object's upload. Received bytes are kept even if the call fails. */
final class ObjectReceiver implements StreamObserver<ObjectPart> {
  private final StoredObjects objects;
  private final Function<ObjectQuery, Claim> authenticator;
  private final StreamObserver<ObjectState> reply;
  private @Nullable Claim claim;
  private StoredObjects.@Nullable Incoming part;
  private long taken;
  private boolean over;

  ObjectReceiver(
      StoredObjects objects,
      Function<ObjectQuery, Claim> authenticator,
      StreamObserver<ObjectState> reply) {
    this.objects = objects;
    this.authenticator = authenticator;
    this.reply = reply;
  }

  @Override
  public void onNext(ObjectPart message) {
    if (over) {
      return;
    }
    try {
      StoredObjects.Incoming open = part;
      if (open == null) {
        Claim admitted = authenticator.apply(message.getQuery());
        objects.reserve(admitted);
        open = objects.append(admitted, message.getQuery().getFrom());
        claim = admitted;
        part = open;
      }
      byte[] data = message.getData().toByteArray();
      taken += data.length;
      if (taken > StoredObjects.PART_BYTES_MAX) {
        throw new ProtocolException(
            "TOO_LONG", "a part of at most " + StoredObjects.PART_BYTES_MAX + " bytes", taken);
      }
      open.write(data, 0, data.length);
    } catch (IOException e) {
      refuse(new UncheckedIOException(e));
    } catch (RuntimeException e) {
      refuse(e);
    }
  }

  private void refuse(RuntimeException e) {
    reply.onError(AgentService.refusal(e));
    onError(e);
  }

  /** Closes the part after the agent has disconnected or its upload was rejected. */
  @Override
  public void onError(Throwable problem) {
    over = true;
    try {
      close();
    } catch (IOException | RuntimeException e) {
      // The call has ended, so the error cannot be reported. The agent resumes the upload later.
    }
  }

  private void close() throws IOException {
    StoredObjects.Incoming open = part;
    part = null;
    if (open != null) {
      open.close();
    }
  }

  @Override
  public void onCompleted() {
    Claim known = claim;
    if (over) {
      return;
    }
    over = true;
    try {
      close();
      if (known == null) {
        throw new ProtocolException("NO_QUERY", "a first part with a query", "none");
      }
      reply.onNext(ObjectState.newBuilder().setReceived(objects.received(known)).build());
      reply.onCompleted();
    } catch (IOException e) {
      reply.onError(AgentService.refusal(new UncheckedIOException(e)));
    } catch (RuntimeException e) {
      reply.onError(AgentService.refusal(e));
    }
  }
}
