package network.assay.oracle.tools.device.mqtt;

import com.hivemq.client.mqtt.mqtt5.message.publish.Mqtt5Publish;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.random.RandomGenerator;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.service.Json;
import network.assay.contracts.service.JsonProblem;
import network.assay.contracts.service.telemetry.BatchTransport;
import network.assay.contracts.service.telemetry.Beacon;
import network.assay.contracts.service.telemetry.Delivery;

/** A device's side of the MQTT path. It needs a {@link Bridge} on the same broker. */
public final class MqttTransport implements BatchTransport {
  private final Broker broker;
  private final Address device;
  private final Map<Bytes32, CompletableFuture<Delivery>> waiting = new ConcurrentHashMap<>();
  private final CompletableFuture<Beacon> firstBeacon = new CompletableFuture<>();
  private volatile Optional<Beacon> newest = Optional.empty();

  private MqttTransport(Broker broker, Address device) {
    this.broker = broker;
    this.device = device;
  }

  public static MqttTransport connect(Broker.Address address, Address device) throws IOException {
    String clientId = "assay-" + Long.toHexString(RandomGenerator.getDefault().nextLong());
    MqttTransport transport = new MqttTransport(new Broker(address, clientId), device);
    try {
      transport.broker.connect(false, transport::receive, Broker.BEACON, Broker.REPLIES + device);
      return transport;
    } catch (IOException e) {
      transport.close();
      throw e;
    }
  }

  private void receive(Mqtt5Publish message) {
    message.acknowledge();
    try {
      if (message.getTopic().getLevels().getLast().equals(Broker.BEACON)) {
        Beacon beacon = Json.read(message.getPayloadAsBytes(), Beacon.class, "beacon");
        newest = Optional.of(beacon);
        firstBeacon.complete(beacon);
      } else {
        Reply reply = Json.read(message.getPayloadAsBytes(), Reply.class, "reply");
        Optional.ofNullable(waiting.get(reply.message()))
            .ifPresent(sent -> sent.complete(reply.delivery()));
      }
    } catch (JsonProblem notFromBridge) {
      // The caller's timeout reports a missing bridge.
    }
  }

  @Override
  public Beacon beacon() throws IOException {
    Beacon first = await(firstBeacon, "beacon", Broker.TIMEOUT_S);
    return newest.orElse(first);
  }

  @Override
  public Delivery post(byte[] envelope) throws IOException {
    long slotS = beacon().slotS();
    Bytes32 id = Keccak.hash(envelope);
    CompletableFuture<Delivery> reply = new CompletableFuture<>();
    waiting.put(id, reply);
    try {
      broker.publish(Broker.BATCHES + device, envelope, false, 2 * slotS);
      return await(reply, "reply", Math.min(slotS, 2 * Broker.TIMEOUT_S));
    } finally {
      waiting.remove(id);
    }
  }

  private static <T> T await(CompletableFuture<T> future, String what, long timeoutS)
      throws IOException {
    try {
      return future.get(timeoutS, TimeUnit.SECONDS);
    } catch (ExecutionException | TimeoutException e) {
      throw new IOException(
          "No %s came within %d s. Is assay device bridge running on this broker and topic prefix?"
              .formatted(what, timeoutS),
          e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("Interrupted.");
    }
  }

  @Override
  public void close() {
    broker.close();
  }
}
