package network.assay.coordinator.app.inference;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Base64;
import java.util.Map;
import network.assay.contracts.protocol.Hex;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.inference.InferenceRequest;
import network.assay.contracts.protocol.inference.SignedMessage;
import network.assay.coordinator.app.inference.http.InferenceController;
import network.assay.coordinator.app.inference.http.LocalMarket;
import network.assay.coordinator.client.hosting.internal.Market;
import network.assay.oracle.inference.workload.RequestRefused;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class LocalMarketTest extends RigTest {
  /** The relay itself waits ten minutes for such a device. */
  @Test
  @Timeout(120)
  void aRequestThatIsGivenUpDoesNotWaitForADeviceThatIgnoresTheCancellation() {
    FakeDevice device = rig.device(false);
    Map<String, String> sent = rig.buyer(device).request("hello", 0);
    device.behaviour = FakeDevice.Behaviour.SILENT;
    var request =
        new SignedMessage<>(
            InferenceRequest.fromWords(Hex.decode(sent.get("request"), 1_024)),
            Signature.fromHex(sent.get("signature")));
    var market = new LocalMarket(rig.bean(InferenceController.class), rig.module, "caller", null);
    var silence = new RequestRefused(504, "DEVICE_SILENT", "", "No token came in time.");

    assertThatThrownBy(() ->
            market.request(
                request,
                Base64.getDecoder().decode(sent.get("payload")),
                Market.Route.QUEUED,
                _ -> {
                  throw silence;
                }))
        .isSameAs(silence);
  }
}
