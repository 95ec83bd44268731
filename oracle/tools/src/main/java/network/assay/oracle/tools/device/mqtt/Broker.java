package network.assay.oracle.tools.device.mqtt;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.hivemq.client.mqtt.MqttGlobalPublishFilter;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.lifecycle.MqttClientDisconnectedContext;
import com.hivemq.client.mqtt.mqtt5.Mqtt5AsyncClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;
import com.hivemq.client.mqtt.mqtt5.Mqtt5ClientBuilder;
import com.hivemq.client.mqtt.mqtt5.message.publish.Mqtt5Publish;
import com.hivemq.client.mqtt.mqtt5.message.publish.Mqtt5PublishResult;
import java.io.IOException;
import java.net.URI;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import network.assay.contracts.protocol.telemetry.SignedBatch;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.network.NetworkDescription;

/** A connection to an MQTT 5 broker that reconnects by itself. Topics are relative to a prefix. */
public final class Broker implements AutoCloseable {
  static final String BEACON = "beacon";
  static final String BATCHES = "batches/";
  static final String REPLIES = "replies/";
  static final long TIMEOUT_S = 15;

  private static final int PACKET_BYTES_MAX = SignedBatch.BYTES_MAX + 1_024;
  private static final int IN_FLIGHT_MAX = 32;

  /** Longer than a batch stays valid. */
  private static final long SESSION_S = 900;

  /**
   * Where a broker is, and how to log in.
   *
   * @param url {@code mqtt[s]://[USER@]HOST[:PORT][/PREFIX]}
   */
  public record Address(URI url, Optional<String> password, BrokerTls tls) {
    public Address {
      if (!String.valueOf(url.getScheme()).matches("mqtts?")
          || url.getHost() == null
          || !url.getRawPath().matches("(/[\\w.-]+){0,8}/?")
          || url.getRawFragment() != null) {
        throw new ConfigProblem("Name the broker as mqtt[s]://[USER@]HOST[:PORT][/TOPIC-PREFIX].");
      }
      if (String.valueOf(url.getUserInfo()).contains(":")) {
        throw new ConfigProblem(
            "Other users can read a command line. Put the password into $ASSAY_MQTT_PASSWORD.");
      }
    }

    String prefix() {
      String path = url.getPath().replaceAll("^/|/$", "");
      return (path.isEmpty() ? "assay" : path) + "/";
    }

    @Override
    public String toString() {
      return url.toString();
    }
  }

  private final Address address;
  private final Mqtt5AsyncClient client;
  private volatile boolean reconnects;

  Broker(Address address, String clientId) {
    this.address = address;
    this.client =
        builder(address).identifier(clientId).addDisconnectedListener(this::lost).buildAsync();
  }

  private static Mqtt5ClientBuilder builder(Address address) {
    URI url = address.url();
    boolean tls = url.getScheme().equals("mqtts");
    int defaultPort = tls ? 8883 : 1883;
    Mqtt5ClientBuilder builder =
        Mqtt5Client.builder()
            .serverHost(url.getHost())
            .serverPort(url.getPort() < 0 ? defaultPort : url.getPort());
    if (url.getUserInfo() != null) {
      byte[] password = address.password().orElse("").getBytes(UTF_8);
      builder =
          builder.simpleAuth().username(url.getUserInfo()).password(password).applySimpleAuth();
    }
    return tls ? builder.sslConfig(address.tls().config()) : builder;
  }

  private void lost(MqttClientDisconnectedContext context) {
    var next = context.getReconnector();
    var _ = next.reconnect(reconnects).delay(pauseMs(next.getAttempts()), TimeUnit.MILLISECONDS);
  }

  /** Doubles up to about a minute. It is random, so that a fleet does not return all at once. */
  static long pauseMs(int failures) {
    long mostMs = 1_000L << Math.min(failures, 6);
    return ThreadLocalRandom.current().nextLong(mostMs / 2, mostMs);
  }

  /**
   * Connects and subscribes. The listener must acknowledge each message.
   *
   * @param durable whether the broker keeps messages while this client is away
   */
  void connect(boolean durable, Consumer<Mqtt5Publish> listener, String... topics)
      throws IOException {
    client.publishes(MqttGlobalPublishFilter.ALL, listener, true);
    var _ =
        await(
            "connect to",
            client
                .connectWith()
                .cleanStart(!durable)
                .sessionExpiryInterval(durable ? SESSION_S : 0)
                .restrictions()
                .maximumPacketSize(PACKET_BYTES_MAX)
                .receiveMaximum(IN_FLIGHT_MAX)
                .applyRestrictions()
                .send());
    reconnects = true;
    for (String topic : topics) {
      var subscription = client.subscribeWith().topicFilter(address.prefix() + topic);
      var _ = await("subscribe at", subscription.qos(MqttQos.AT_LEAST_ONCE).send());
    }
  }

  /** Publishes, and waits until the broker has the message, which expires after {@code validS}. */
  void publish(String topic, byte[] payload, boolean retain, long validS) throws IOException {
    if (!client.getState().isConnected()) {
      throw new IOException("The connection to the MQTT broker " + address + " is lost.");
    }
    Mqtt5PublishResult result =
        await(
            "publish to",
            client
                .publishWith()
                .topic(address.prefix() + topic)
                .qos(MqttQos.AT_LEAST_ONCE)
                .retain(retain)
                .messageExpiryInterval(validS)
                .payload(payload)
                .send());
    if (result.getError().isPresent()) {
      throw failure("publish to", result.getError().get());
    }
  }

  private <T> T await(String action, CompletableFuture<T> future) throws IOException {
    try {
      return future.get(TIMEOUT_S, TimeUnit.SECONDS);
    } catch (ExecutionException e) {
      throw failure(action, e.getCause() == null ? e : e.getCause());
    } catch (TimeoutException e) {
      throw failure(action, new TimeoutException("no response within " + TIMEOUT_S + " s"));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw failure(action, e);
    }
  }

  private IOException failure(String action, Throwable cause) {
    String reason = String.valueOf(cause.getMessage()).replaceAll("^([a-z]+\\.)+[\\w$]+: ", "");
    return new IOException(
        "Cannot %s the MQTT broker %s: %s"
            .formatted(action, address, NetworkDescription.printable(reason)),
        cause);
  }

  @Override
  public void close() {
    reconnects = false;
    var _ = client.disconnect();
  }
}
