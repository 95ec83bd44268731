package network.assay.agent.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import network.assay.agent.app.inference.journal.ExpiredPay;
import network.assay.contracts.service.Json;
import org.junit.jupiter.api.Test;

class PayHistoryTest {
  @Test
  void expiredPayIsLostOnItsDay() {
    var day =
        new PayHistory.Day(
            LocalDate.of(2027, 1, 2), BigInteger.ZERO, BigInteger.ZERO, BigInteger.ONE);
    var expired =
        List.of(
            new ExpiredPay.Day("2027-01-01", BigInteger.TWO),
            new ExpiredPay.Day("2027-01-02", BigInteger.TEN));
    var status =
        Json.mapper().readTree(Json.write(Map.of("inference", Map.of("expired", expired))));

    PayHistory history =
        new PayHistory(List.of(), List.of(day), List.of()).with(EarningsCommand.expired(status));

    assertThat(history.days().getFirst().lost()).isEqualTo(11);
  }
}
