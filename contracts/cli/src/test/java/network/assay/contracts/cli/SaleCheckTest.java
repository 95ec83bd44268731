package network.assay.contracts.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpHandlers;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import network.assay.contracts.client.assay.CheckResult;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.service.Json;
import network.assay.contracts.service.network.SaleStatus;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class SaleCheckTest {
  private static final List<Bytes32> PINS =
      IntStream.rangeClosed(1, 4).mapToObj(i -> Keccak.hashUtf8("pin " + i)).toList();
  private static final Committee COMMITTEE =
      new Committee(
          1,
          IntStream.rangeClosed(1, 4)
              .mapToObj(i -> Address.fromHex("0x%040d".formatted(i)))
              .toList(),
          PINS);

  private Optional<String> pause = Optional.empty();

  private CheckResult modelCheck(Optional<Integer> wakeS) throws IOException {
    var model =
        new SaleStatus.ModelStatus(
            Bytes32.ZERO,
            "tiny",
            PINS,
            SaleStatus.OfferState.NONE,
            Optional.empty(),
            Optional.empty(),
            wakeS,
            Optional.empty(),
            Optional.empty(),
            Optional.empty());
    return lastCheck(model);
  }

  private CheckResult precisionCheck(Optional<List<Bytes32>> drawing) throws IOException {
    return lastCheck(
        new SaleStatus.ModelStatus(
            Bytes32.ZERO,
            "tiny",
            PINS,
            SaleStatus.OfferState.ON_SALE,
            Optional.of(true),
            Optional.empty(),
            Optional.empty(),
            drawing,
            Optional.empty(),
            Optional.empty()));
  }

  private CheckResult lastCheck(SaleStatus.ModelStatus model) throws IOException {
    String status =
        "{\"clockS\":1,\"answering\":%s,\"models\":[%s]}"
            .formatted(Json.write(PINS), Json.write(model));
    HttpServer coordinator =
        HttpServer.create(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
            0,
            SaleStatus.PATH,
            HttpHandlers.of(200, new Headers(), status));
    coordinator.start();
    try {
      URI url = URI.create("http://127.0.0.1:" + coordinator.getAddress().getPort());
      return SaleCheck.run(url, COMMITTEE, Optional.of("tiny"), 1, pause).getLast();
    } finally {
      coordinator.stop(0);
    }
  }

  @Test
  void aSleepingModelIsOnSale() throws IOException {
    CheckResult asleep = modelCheck(Optional.of(42));

    assertThat(asleep).isInstanceOf(CheckResult.Accepted.class);
    assertThat(asleep.toString()).contains("asleep", "assay proxy", "42 s");
    assertThat(modelCheck(Optional.empty())).isInstanceOf(CheckResult.Rejected.class);
  }

  @Test
  void noModelIsOnSaleDuringAPause() throws IOException {
    pause = Optional.of("New inference sessions are paused until Monday.");

    assertThat(modelCheck(Optional.of(42)))
        .isInstanceOf(CheckResult.Rejected.class)
        .asString()
        .contains("paused until Monday")
        .doesNotContain("on sale");
  }

  @Test
  void unenforcedPrecisionNamesTheOraclesAndTheRemedy() throws IOException {
    assertThat(precisionCheck(Optional.of(PINS.subList(0, 2))))
        .isInstanceOf(CheckResult.Noted.class)
        .asString()
        .contains("not enforced", COMMITTEE.keys().subList(2, 4).toString(), "reference server");
    assertThat(precisionCheck(Optional.of(PINS.subList(0, 3))))
        .isEqualTo(new CheckResult.Accepted("precision of tiny", "enforced by 3 of 4 oracles"));
    assertThat(precisionCheck(Optional.empty())).asString().contains("unknown");
  }
}
