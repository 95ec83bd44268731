package network.assay.coordinator.client.inference;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.node.ObjectNode;

class PrecisionWarningTest {
  @ParameterizedTest
  @CsvSource({
    "precisionEnforced, false, 1",
    "precisionEnforced, true, 0",
    "precisionChecked, false, 1"
  })
  void unenforcedPrecisionIsReportedOnce(
      String field, boolean enforced, int count, @TempDir Path folder) throws IOException {
    List<String> warnings = new CopyOnWriteArrayList<>();
    ApiRequest request = ApiRequest.of(EchoWorkload.ROUTE, "{\"model\":\"acme/echo\"}");
    try (var market = new FakeCoordinator();
        InferenceClient client = market.client(folder).warnings(warnings::add).open()) {
      market.listingEdit =
          listing ->
              listing.path("offers").forEach(offer -> ((ObjectNode) offer).put(field, enforced));
      client.complete(request);
      client.complete(request);
    }
    assertThat(warnings).filteredOn(text -> text.contains("precision")).hasSize(count);
  }
}
