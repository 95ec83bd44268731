package network.assay.oracle.tools.device.mqtt;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.hivemq.client.mqtt.mqtt5.message.publish.Mqtt5Publish;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.telemetry.Schedule;
import network.assay.contracts.protocol.telemetry.SignedBatch;
import network.assay.contracts.service.Json;
import network.assay.contracts.service.network.NetworkDescription;
import network.assay.contracts.service.telemetry.BatchTransport;
import network.assay.contracts.service.telemetry.Beacon;
import network.assay.contracts.service.telemetry.Delivery;

/**
 * Forwards the batches on a broker to all oracles, and publishes their beacon and replies. It holds
 * no key, so it can drop a batch but not change one.
 */
public final class Bridge implements AutoCloseable {
  private static final int PARALLEL_MAX = 32;
  private static final long BEACON_MS = 10_000;
  private static final long BEACON_MIN_MS = 250;

  /** What became of one message, or a problem of the bridge itself. */
  public record Event(String topic, int accepted, String detail) {}

  private final Broker broker;
  private final BatchTransport oracles;
  private final Schedule schedule;
  private final Consumer<Event> events;
  private final Semaphore forwarding = new Semaphore(PARALLEL_MAX);

  private Bridge(Broker broker, BatchTransport oracles, Schedule schedule, Consumer<Event> events) {
    this.broker = broker;
    this.oracles = oracles;
    this.schedule = schedule;
    this.events = events;
  }

  /** Starts forwarding. Under the same client id, a restart gets the batches that it missed. */
  public static Bridge connect(
      Broker.Address address, String clientId, BatchTransport oracles, Consumer<Event> events)
      throws IOException {
    Beacon first = oracles.beacon();
    Schedule schedule = new Schedule(first.slotS(), first.hourS());
    Bridge bridge = new Bridge(new Broker(address, clientId), oracles, schedule, events);
    try {
      bridge.broker.connect(true, bridge::receive, Broker.BATCHES + "+");
      bridge.publish(first);
      return bridge;
    } catch (IOException e) {
      bridge.close();
      throw e;
    }
  }

  /** Keeps the retained beacon fresh until the thread is interrupted. */
  public void run() throws InterruptedException {
    String lastProblem = "";
    while (true) {
      Thread.sleep(Math.max(BEACON_MIN_MS, schedule.scaleMs(BEACON_MS)));
      try {
        publish(oracles.beacon());
        lastProblem = "";
      } catch (IOException e) {
        String problem = String.valueOf(e.getMessage());
        if (!problem.equals(lastProblem)) {
          events.accept(new Event(Broker.BEACON, 0, problem));
        }
        lastProblem = problem;
      }
    }
  }

  private void publish(Beacon beacon) throws IOException {
    broker.publish(Broker.BEACON, Json.write(beacon).getBytes(UTF_8), true, schedule.slotS());
  }

  /** A message is acknowledged only after the oracles had their turn, so a crash loses none. */
  private void receive(Mqtt5Publish message) {
    forwarding.acquireUninterruptibly();
    Thread.ofVirtual()
        .start(() -> {
          try {
            forward(message.getTopic().getLevels().getLast(), message.getPayloadAsBytes());
          } finally {
            forwarding.release();
            message.acknowledge();
          }
        });
  }

  private void forward(String sender, byte[] envelope) {
    String topic = NetworkDescription.printable(Broker.BATCHES + sender);
    try {
      Delivery delivery = deliver(envelope);
      events.accept(new Event(topic, delivery.accepted(), delivery.summary()));
      byte[] reply = Json.write(new Reply(Keccak.hash(envelope), delivery)).getBytes(UTF_8);
      broker.publish(Broker.REPLIES + sender, reply, false, schedule.slotS());
    } catch (IOException e) {
      events.accept(new Event(topic, 0, String.valueOf(e.getMessage())));
    }
  }

  private Delivery deliver(byte[] envelope) throws IOException {
    try {
      SignedBatch _ = SignedBatch.decode(envelope);
    } catch (ProtocolException e) {
      // Forwarding it would use up the rate limit that the bridge's other devices share.
      String detail = "The bridge did not forward this message. It is not a signed batch.";
      var refusal = new Delivery.Reply(URI.create("assay:bridge"), false, "MALFORMED", detail);
      return new Delivery(List.of(refusal), Optional.empty());
    }
    return oracles.post(envelope);
  }

  @Override
  public void close() {
    broker.close();
  }
}
