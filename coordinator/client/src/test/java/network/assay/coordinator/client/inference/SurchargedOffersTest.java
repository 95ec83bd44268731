package network.assay.coordinator.client.inference;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import network.assay.contracts.protocol.inference.InferenceReceipt;
import network.assay.contracts.protocol.inference.Surcharge;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.node.ObjectNode;

/** The provider asks $1 for a million tokens, and the model's audits add 40 %. */
class SurchargedOffersTest {
  @TempDir Path folder;
  private FakeCoordinator market;

  @BeforeEach
  void start() throws IOException {
    market = new FakeCoordinator();
    market.devices.remove(market.dear);
    market.cheap.surcharge = new Surcharge(40);
  }

  @AfterEach
  void stop() {
    market.close();
  }

  private static Completion ask(InferenceClient client, String fields) {
    String body = "{'model':'" + FakeCoordinator.NAME + "'" + fields + "}";
    return client.complete(ApiRequest.of(EchoWorkload.ROUTE, body.replace('\'', '"')));
  }

  @Test
  void theSurchargeIsPaidAndTheSignedPricesStayTheProviders() throws IOException {
    try (InferenceClient client = market.client(folder).priceMax(1_400_000).open()) {
      InferenceReceipt receipt = ask(client, "").receipt();

      assertThat(receipt.session().inputPrice()).isEqualTo(1_000_000);
      assertThat(receipt.cost()).isEqualTo(140).isEqualTo(client.spent());
    }
  }

  @Test
  void priceLimitsCountTheTotalBeforeAnyPayment() throws IOException {
    try (InferenceClient client = market.client(folder).priceMax(1_399_999).open()) {
      assertThatThrownBy(() -> ask(client, "")).hasMessageContaining("surcharge of 40 %");
    }
    try (InferenceClient client = market.client(folder).open()) {
      assertThatThrownBy(() -> ask(client, ",'provider':{'max_price':{'prompt':1.39}}"))
          .hasMessageContaining("max_price");
    }
    assertThat(market.sessions).isEmpty();
  }

  @Test
  void aHigherSurchargeThanTheListedOneIsRejected() throws IOException {
    market.listingEdit =
        listing -> ((ObjectNode) listing.at("/offers/0")).put("surchargePercent", 39);
    try (InferenceClient client = market.client(folder).open()) {
      assertThatThrownBy(() -> ask(client, "")).hasMessageContaining("audit fee");
    }
  }
}
