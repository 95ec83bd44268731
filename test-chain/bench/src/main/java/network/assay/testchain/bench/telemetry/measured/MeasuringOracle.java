package network.assay.testchain.bench.telemetry.measured;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import network.assay.contracts.protocol.telemetry.Measurement;
import network.assay.contracts.service.limit.ClientAddressResolver;
import network.assay.contracts.service.spring.ServiceApplication;
import network.assay.oracle.node.config.OracleConfig;
import network.assay.oracle.node.measure.ConnectedDevices;
import network.assay.oracle.node.measure.FileRelay;
import network.assay.oracle.node.measure.MeasureController;
import network.assay.oracle.node.measure.Measurer;
import network.assay.oracle.node.measure.Tallies;
import network.assay.oracle.node.read.JsonResponses;
import network.assay.oracle.node.read.ProblemHandler;
import network.assay.oracle.node.telemetry.TelemetryPort;
import org.springframework.context.ConfigurableApplicationContext;

/** An oracle's real telemetry port and measurements. Its rounds start only when they are called. */
record MeasuringOracle(
    URI url,
    ConnectedDevices devices,
    Measurer measurer,
    Tallies tallies,
    ConfigurableApplicationContext server)
    implements AutoCloseable {
  static MeasuringOracle start(int index, String host, ScriptedNetwork network, Path folder)
      throws IOException {
    var config =
        new OracleConfig.Telemetry(
            new OracleConfig.Listen(host, 0), List.of(), 35, 0, List.of(), 2_000, 1_000);
    var devices =
        new ConnectedDevices(network, ScriptedNetwork.oracle(index), config.measuredDevicesMax());
    var tallies = new Tallies(folder);
    var measurer = new Measurer(network, devices, tallies, config.linkMbit());
    var routes =
        new MeasureController(
            devices,
            measurer,
            new FileRelay(network, devices, measurer),
            ClientAddressResolver.trusting(List.of()));
    var port = new TelemetryPort(config);
    ConfigurableApplicationContext server =
        new ServiceApplication("oracle", ProblemHandler.class, JsonResponses.class)
            .singleton(routes)
            .singleton(port)
            .run();
    return new MeasuringOracle(
        URI.create("http://" + host + ":" + port.port()), devices, measurer, tallies, server);
  }

  List<Measurement> list() {
    return tallies.measurements(0);
  }

  @Override
  public void close() {
    measurer.stop();
    server.close();
  }
}
