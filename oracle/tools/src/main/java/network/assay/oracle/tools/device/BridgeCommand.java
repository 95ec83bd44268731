package network.assay.oracle.tools.device;

import java.io.IOException;
import java.net.URI;
import java.util.Optional;
import java.util.concurrent.Callable;
import network.assay.contracts.service.Json;
import network.assay.contracts.service.telemetry.BatchTransport;
import network.assay.oracle.tools.device.mqtt.Bridge;
import network.assay.oracle.tools.device.mqtt.Broker;
import network.assay.oracle.tools.device.mqtt.BrokerTls;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code assay device bridge}. */
@Command(
    name = "bridge",
    description = "Forward signed batches from your MQTT broker to all oracles. It needs no key.")
final class BridgeCommand implements Callable<Integer> {
  static final String BROKER_HELP =
      "mqtt[s]://[USER@]HOST[:PORT][/PREFIX]. The password comes from $ASSAY_MQTT_PASSWORD, and PEM files from $ASSAY_MQTT_CA, $ASSAY_MQTT_CERT and $ASSAY_MQTT_KEY.";

  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--mqtt",
      paramLabel = "URL",
      required = true,
      description = "The broker: " + BROKER_HELP)
  private URI url = URI.create("");

  @Option(
      names = "--client-id",
      paramLabel = "ID",
      defaultValue = "assay-bridge",
      description = "Each bridge on a broker needs its own. Default: ${DEFAULT-VALUE}.")
  private String clientId = "";

  @Mixin private NetworkOptions network = new NetworkOptions();

  @Option(names = "--json", description = "Print one JSON object for each message.")
  private boolean json;

  static Broker.Address broker(URI url) {
    return new Broker.Address(
        url,
        Optional.ofNullable(System.getenv("ASSAY_MQTT_PASSWORD")),
        BrokerTls.of(System.getenv()));
  }

  @Override
  public Integer call() throws IOException {
    Broker.Address broker = broker(url);
    try (BatchTransport oracles =
            new FollowingTransport(network.follow(spec.commandLine().getErr()::println));
        Bridge bridge = Bridge.connect(broker, clientId, oracles, this::print)) {
      spec.commandLine().getErr().println("Forwarding batches from " + broker + ".");
      bridge.run();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return 0;
  }

  private void print(Bridge.Event event) {
    spec.commandLine()
        .getOut()
        .println(json ? Json.write(event) : event.topic() + ": " + event.detail());
  }
}
