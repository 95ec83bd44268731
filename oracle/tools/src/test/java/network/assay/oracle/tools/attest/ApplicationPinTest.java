package network.assay.oracle.tools.attest;

import static network.assay.oracle.tools.attest.SimulatedService.JSON;
import static network.assay.oracle.tools.attest.SimulatedService.bytes;
import static network.assay.oracle.tools.attest.SimulatedService.event;
import static network.assay.oracle.tools.attest.SimulatedService.host;
import static network.assay.oracle.tools.attest.SimulatedService.withGpu;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.node.ObjectNode;

/** A pin covers the application and the GPUs. */
class ApplicationPinTest {
  private SimulatedService service;

  @BeforeEach
  void start(@TempDir Path folder) throws IOException {
    service = new SimulatedService(folder);
  }

  @Test
  void aPinAcceptsItsApplicationOnAnyMachineAndNoOtherApplication() throws IOException {
    assertThat(service.pin(host("first", "1"))).startsWith("0 ").doesNotContain("any application");
    assertThat(service.verifyPinned(host("first", "2"))).startsWith("0 ");
    assertThat(service.verifyPinned(host("second", "1"))).startsWith("1 ").contains("MEASUREMENTS");
    assertThat(
            service.verifyPinned(
                JSON.createArrayNode().add(host("first", "1")).add(host("second", "1"))))
        .startsWith("1 ")
        .contains("MEASUREMENTS");
  }

  @Test
  void withoutAConfigurationIdRtmr3IsPinned() throws IOException {
    assertThat(service.pin(host(event("compose-hash", "first")))).contains("pin each machine");
    assertThat(service.verifyPinned(host(event("compose-hash", "first")))).startsWith("0 ");
    assertThat(service.verifyPinned(host(event("compose-hash", "second")))).startsWith("1 ");
  }

  @Test
  void aPinSaysWhatItDoesNotCover() throws IOException {
    assertThat(service.pin(host()))
        .startsWith("0 ")
        .contains("may admit any application", "is part of the measured image");
    assertThat(service.pin(host("first", "1"), "--fact", "mrtd", "--json"))
        .contains("\"facts\":{\"mrtd\"", "tdx entry 2", "may admit any application");
  }

  @Test
  void factsOfALowerLayerCanBeChosen() throws IOException {
    ObjectNode response = host("first", "1");
    service.add("quote", bytes(response, "/intel_quote"));
    assertThat(service.pin(response.get("event_log"), "--fact", "rtmr3,xfam"))
        .startsWith("0 ")
        .contains("eventlog rtmr3", "tdx xfam", "tdx mrtd", "tdx mrconfigid");
  }

  @Test
  void theFirstPinnedGpuMakesAVerifiedGpuReportRequired() throws IOException {
    ObjectNode response = withGpu(host("first", "1"));
    assertThat(service.pin(response)).contains("nvidia-gpu driver 535.86.09");
    assertThat(service.verifyPinned(response)).startsWith("0 ");
    assertThat(service.verifyPinned(host("first", "1"))).startsWith("1 ").contains("COMPOSE_GPUS");
    assertThat(service.verifyPinned(JSON.createArrayNode().add(response).add(host("first", "2"))))
        .contains("COMPOSE_GPUS");
    assertThat(service.pin(host("second", "1"))).startsWith("0 ");
    service.remove("driver");
    assertThat(service.verifyPinned(response)).startsWith("2 ");
  }

  @Test
  void oneGpuMeetsTheMinimumOfOnlyOneMachine() throws IOException {
    ObjectNode first = withGpu(host("model", "1"));
    assertThat(service.pin(first)).contains("devices.min is 1");
    var response = JSON.createArrayNode().add(first).add(first);
    assertThat(service.verifyPinned(response)).startsWith("0 ");
    assertThat(service.verifyPinned(response.add(withGpu(host("model", "2")))))
        .contains("COMPOSE_GPUS");
  }

  @Test
  void aGpuWithoutItsCertificatesIsNotPinned() throws IOException {
    ObjectNode response = withGpu(host("first", "1"));
    response.withObject("/gpu_evidence/0").remove("certificate");
    assertThat(service.pin(response))
        .startsWith("0 ")
        .contains("Not pinned")
        .doesNotContain("nvidia-gpu driver");
  }

  @Test
  void aSecondApplicationIsNamedAndNotPinned() throws IOException {
    ObjectNode model = withGpu(host("model", "2"));
    var response = JSON.createArrayNode().add(host("gateway", "1")).add(model);
    assertThat(service.pin(response))
        .contains("Not pinned: other software at $[1].intel_quote")
        .doesNotContain("nvidia-gpu driver");
    assertThat(service.verifyPinned(host("model", "2"))).contains("MEASUREMENTS");
    assertThat(service.pin(response, "--piece", "$[2]"))
        .startsWith("3 ")
        .contains("$[1].intel_quote");
    assertThat(service.pin(response, "--piece", "$[1].intel_quote"))
        .contains("nvidia-gpu driver", "Set devices.min");
    assertThat(service.verifyPinned(response)).startsWith("0 ");
  }

  @Test
  void everyPinWarnsOfGpusWithoutAMinimum() throws IOException {
    ObjectNode model = withGpu(host("model", "1"));
    assertThat(service.pin(JSON.createArrayNode().add(model).add(host("model", "2"))))
        .contains("Set devices.min");
    assertThat(service.pin(model)).contains("Set devices.min").doesNotContain("devices.min is 1");
  }
}
