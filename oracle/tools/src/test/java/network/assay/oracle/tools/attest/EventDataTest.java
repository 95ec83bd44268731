package network.assay.oracle.tools.attest;

import static java.nio.charset.StandardCharsets.UTF_8;
import static network.assay.oracle.tools.attest.SimulatedService.JSON;
import static network.assay.oracle.tools.attest.SimulatedService.RUNTIME_EVENT;
import static network.assay.oracle.tools.attest.SimulatedService.bytes;
import static network.assay.oracle.tools.attest.SimulatedService.event;
import static network.assay.oracle.tools.attest.SimulatedService.hash;
import static network.assay.oracle.tools.attest.SimulatedService.host;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import network.assay.oracle.verify.attest.Hashes;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.node.ObjectNode;

/** The data beside a digest is believed only if it gives that digest. */
class EventDataTest {
  private SimulatedService service;

  @BeforeEach
  void start(@TempDir Path folder) throws IOException {
    service = new SimulatedService(folder);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{\"event_payload\":\"00\"}",
        "{\"event_payload\":\"no hex\"}",
        "{\"event\":\"other\"}",
        "{\"event_payload\":\"00\",\"event_type\":13}",
        "{\"preimage\":\"00\"}",
        "{\"imr\":7}"
      })
  void anEditedEventIsRejected(String edit) throws IOException {
    ObjectNode response = host("model", "1");
    response.withObject("/event_log/1").setAll((ObjectNode) JSON.readTree(edit));
    assertThat(service.verify(response)).startsWith("1 ").doesNotContain("compose-hash");
  }

  @Test
  void anEditedLogIsRejectedAsTheMainEvidenceToo() throws IOException {
    ObjectNode response = host("model", "1");
    service.add("quote", bytes(response, "/intel_quote"));
    assertThat(service.verify(response.get("event_log"))).startsWith("0 ");
    response.withObject("/event_log/1").put("event_payload", "00");
    assertThat(service.verify(response.get("event_log")))
        .startsWith("1 ")
        .contains("EVENTLOG_DATA");
  }

  @Test
  void version2IsRecomputedWithOrWithoutItsDigest() throws IOException {
    byte[] input =
        "{\"name\":\"compose-hash\",\"payload\":\"abcd\",\"type\":134217729}".getBytes(UTF_8);
    ObjectNode compose =
        event(3, RUNTIME_EVENT, input)
            .put("version", 2)
            .put("event", "compose-hash")
            .put("event_payload", "abcd");
    ObjectNode response = host(compose);
    assertThat(service.verify(response)).startsWith("0 ").contains("compose-hash abcd");
    compose.remove("digest");
    assertThat(service.verify(response)).startsWith("0 ").contains("compose-hash abcd");
  }

  @Test
  void theResponseCannotStateAnotherApplicationThanItsLog() throws IOException {
    ObjectNode response = host("model", "1");
    ObjectNode info = response.putObject("info").put("compose_hash", Hashes.hex(hash("model")));
    info.put("tcb_info", "{\"app_compose\":\"model\"}");
    assertThat(service.verify(response, "--all")).startsWith("0 ");
    info.put("tcb_info", "{\"app_compose\":\"other\"}");
    assertThat(service.verify(response)).contains("REJECTED EVENTLOG_STATED");
    info.put("compose_hash", Hashes.hex(hash("other"))).remove("tcb_info");
    assertThat(service.verify(response)).contains("REJECTED EVENTLOG_STATED");
  }

  @Test
  void anApplicationThatIsStatedWithoutALogIsUnchecked() throws IOException {
    ObjectNode response = host("model", "1");
    response.remove("event_log");
    assertThat(service.verify(response, "--all")).startsWith("0 ");
    response.putObject("info").put("compose_hash", Hashes.hex(hash("other")));
    assertThat(service.verify(response, "--all")).startsWith("2 ").contains("without a log");
  }

  @Test
  void aLogWithoutItsApplicationIsUnchecked() throws IOException {
    ObjectNode response = host("model", "1");
    response.withObject("/event_log/1").remove(List.of("event", "event_payload"));
    assertThat(service.verify(response)).contains("ACCEPTED, but unchecked: eventlog.application");
    response.withArrayProperty("event_log").removeIf(event -> event.path("imr").intValue() == 3);
    assertThat(service.verify(response, "--all")).startsWith("2 ");
  }

  @Test
  void anApplicationCannotNameItselfLater() throws IOException {
    ObjectNode first = event("compose-hash", "real");
    ObjectNode response = host(first, event("compose-hash", "claimed"));
    assertThat(service.verify(response))
        .contains(Hashes.hex(hash("real")))
        .doesNotContain(Hashes.hex(hash("claimed")));
    first.remove(List.of("event", "event_payload"));
    assertThat(service.verify(response)).startsWith("0 ").doesNotContain("compose-hash");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "\0", "\0_"})
  void aKernelCommandLineIsRecomputed(String ending) throws IOException {
    ObjectNode line = event(2, 13, "ro".getBytes(UTF_8));
    ObjectNode response = host(line);
    line.put("event_payload", Hashes.hex(("grub_kernel_cmdline ro" + ending).getBytes(UTF_8)));
    assertThat(service.verify(response)).startsWith("0 ");
    line.put("event_payload", Hashes.hex(("grub_kernel_cmdline rw" + ending).getBytes(UTF_8)));
    assertThat(service.verify(response)).startsWith("1 ").contains("EVENTLOG_DATA");
  }
}
