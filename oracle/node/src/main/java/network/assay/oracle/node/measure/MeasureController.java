package network.assay.oracle.node.measure;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.websocket.DeploymentException;
import java.io.IOException;
import java.net.InetAddress;
import network.assay.contracts.protocol.Bytes;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.service.limit.ClientAddressResolver;
import network.assay.contracts.service.spring.WebSockets;
import network.assay.contracts.service.telemetry.TelemetryHttp;
import network.assay.oracle.node.read.ReadProblem;
import org.springframework.http.MediaType;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/** The routes for measured devices and for the sponsors of files. */
@RestController
@RequestMapping(TelemetryHttp.ROOT)
public final class MeasureController {
  private final ConnectedDevices devices;
  private final Measurer measurer;
  private final FileRelay relay;
  private final ClientAddressResolver clients;

  public MeasureController(
      ConnectedDevices devices, Measurer measurer, FileRelay relay, ClientAddressResolver clients) {
    this.devices = devices;
    this.measurer = measurer;
    this.relay = relay;
    this.clients = clients;
  }

  @GetMapping("/measure")
  void measure(HttpServletRequest request, HttpServletResponse response)
      throws IOException, DeploymentException {
    upgrade(request, response, devices.forDevice(InetAddress.ofLiteral(clients.of(request))));
  }

  @GetMapping("/seed/{id}")
  void seed(@PathVariable("id") long id, HttpServletRequest request, HttpServletResponse response)
      throws IOException, DeploymentException {
    upgrade(request, response, devices.forSponsor(id));
  }

  private static void upgrade(
      HttpServletRequest request, HttpServletResponse response, DeviceSocket socket)
      throws IOException, DeploymentException {
    if (!WebSockets.isRequested(request)) {
      throw new ReadProblem(400, "MALFORMED", "This route is a WebSocket.");
    }
    WebSockets.upgrade(request, response, socket);
  }

  @GetMapping(path = "/holders/{id}", produces = MediaType.APPLICATION_OCTET_STREAM_VALUE)
  byte[] holders(@PathVariable("id") long id) {
    Bytes out = Bytes.start();
    measurer.holders(id).forEach(out::raw);
    return out.toArray();
  }

  @GetMapping(path = "/files/{id}", produces = MediaType.APPLICATION_OCTET_STREAM_VALUE)
  byte[] read(
      @PathVariable("id") long id,
      @RequestParam("from") long from,
      @RequestParam("hour") long hour,
      @RequestParam("signature") String signature) {
    try {
      return relay.read(id, from, hour, Signature.fromHex(signature));
    } catch (ProtocolException e) {
      throw new ReadProblem(400, "MALFORMED", String.valueOf(e.getMessage()));
    }
  }
}
