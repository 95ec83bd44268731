package network.assay.coordinator.app.inference;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import java.util.Random;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Hex;
import network.assay.oracle.verify.attest.Hashes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import tools.jackson.databind.JsonNode;

/** What a list of offers holds for a new client, and for a released one. */
@Timeout(120)
class OfferListsTest extends RigTest {
  private static final String OFFERS = "/v1/inference/offers";
  private static final int BOARD_BYTES = 209_000;

  private void offerBoards(int count) {
    for (int i = 0; i < count; i++) {
      FakeDevice device = rig.connect();
      byte[] evidence = new byte[BOARD_BYTES];
      new Random(i).nextBytes(evidence);
      var offer = device.offer(EchoWorkload.MODEL.id(), device.key, true).toBuilder();
      offer.setSealedRules(5).getEnclaveBuilder().setEvidence(ByteString.copyFrom(evidence));
      device.hello(device.key, offer.build());
    }
    await("the offers")
        .atMost(InferenceRig.TIMEOUT)
        .until(() -> rig.module.offers().available(rig.market.nowS()).size() == count);
  }

  @Test
  void aHundredBoardsFitAListWithOrWithoutTheirEvidence() {
    offerBoards(100);

    InferenceRig.Reply byHash = rig.get(OFFERS + "?evidence=hash");
    assertThat(byHash.raw().body()).hasSizeLessThan(300_000);
    assertThat(byHash.json().path("offers")).hasSize(100);
    JsonNode last = byHash.json().at("/offers/99");
    assertThat(last.path("sealedRules").asInt()).isEqualTo(5);
    String hash = last.path("evidenceHash").asString();
    byte[] fetched =
        rig.get("/v1/inference/evidence/" + hash).json().path("evidence").binaryValue();
    assertThat(Hex.encode(Hashes.sha256(fetched))).isEqualTo(hash);
    rig.get("/v1/inference/evidence/" + Bytes32.ZERO.hex()).assertError(404, "NOT_FOUND");

    InferenceRig.Reply released = rig.get(OFFERS);
    assertThat(released.raw().body().length()).isLessThan(16 << 20);
    assertThat(released.json().path("offers")).hasSize(100);
    assertThat(released.json().path("offers").valueStream().limit(45))
        .allMatch(offer -> offer.path("evidence").binaryValue().length == BOARD_BYTES);
  }
}
