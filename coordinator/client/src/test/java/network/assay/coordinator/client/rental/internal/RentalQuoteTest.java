package network.assay.coordinator.client.rental.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeMap;
import network.assay.contracts.client.sign.KeySigner;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.ContainerJob;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.FakeCoordinator;
import network.assay.coordinator.client.JobRequest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A rental is ordered at the coordinator's price, so the client must check that price. */
@Timeout(60)
class RentalQuoteTest {
  private static final Address DEVICE = Address.fromHex("0x" + "02".repeat(20));
  private static final long PRICE_MAX = 10;
  private static final JobRequest FORM =
      JobRequest.ofContainer(
              new ContainerJob(
                  FakeCoordinator.IMAGE,
                  "",
                  List.of("true"),
                  new TreeMap<>(),
                  List.of(new ContainerJob.Output("out", 1, 100)),
                  List.of(),
                  new ContainerJob.Limits(1_000, 1L << 28, 64, 1L << 26, 100, 60_000, 1_000)),
              new TreeMap<>(),
              BigInteger.valueOf(PRICE_MAX))
          .bySecond(BigInteger.valueOf(1_000));

  @TempDir private Path folder;

  @Test
  void aPriceAboveTheLimitIsNotOrdered() throws IOException {
    assertRefused(PRICE_MAX + 1, "above your limit");
  }

  /** This coordinator quotes the escrow of one second, and the rental asks for a minute's. */
  @Test
  void aPriceAtTheLimitPassesButAnotherEscrowDoesNot() throws IOException {
    assertRefused(PRICE_MAX, "The offer has changed");
  }

  @Test
  void aRefusalStatesTheHourlyPriceThatTheRenterWouldPay() {
    var refusal =
        new ConsumerException("NO_OFFER", "PRICE: the cheapest charges 100, you allow 94");

    assertThat(PriceRefusal.perHour(refusal, true))
        .hasMessage(
            "PRICE: the cheapest interruptible rental costs $0.18/h, which is above your --max-price");
    assertThat(PriceRefusal.perHour(refusal, false)).hasMessageContaining("rental costs $0.36/h");
    assertThat(PriceRefusal.perHour(refusal, false).reason()).isEqualTo("NO_OFFER");
  }

  private void assertRefused(long price, String message) throws IOException {
    KeySigner signer = KeySigner.of(Secp256k1.PrivateKey.of(Keccak.hashUtf8("buyer").toArray()));
    try (FakeCoordinator coordinator = new FakeCoordinator();
        RentalClient client =
            new RentalClient(coordinator.url(), FakeCoordinator.AT, signer, folder)) {
      coordinator.ignoresPriceMax = true;
      coordinator.offer(DEVICE, price);

      assertThatThrownBy(() -> client.order(List.of(FORM), "token", "", 3_600, _ -> {}, _ -> {}))
          .hasMessageContaining(message)
          .isInstanceOfSatisfying(
              ConsumerException.class, e -> assertThat(e.reason()).isEqualTo("QUOTE_DIFFERS"));
      assertThat(coordinator.taken()).isEmpty();
    }
  }
}
