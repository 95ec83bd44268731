package network.assay.contracts.protocol.service.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.internal.RentalTerms;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServiceTermsTest {
  private static final ServiceTerms TERMS =
      new ServiceTerms(
          "chat", 8000, "/health", Optional.of(RentalTerms.hash("t")), List.of("a.example.org"));

  @Test
  void theVariablesCarryEveryTerm() {
    assertThat(ServiceTerms.of(TERMS.toVariables())).isEqualTo(TERMS);
  }

  @ParameterizedTest
  @CsvSource({
    "ASSAY_SERVICE, Chat",
    "ASSAY_SERVICE, a.b",
    "ASSAY_SERVICE, a-",
    "ASSAY_SERVICE_PORT, 70000",
    "ASSAY_SERVICE_HEALTH, / HTTP/1.0",
    "ASSAY_SERVICE_HEALTH, health",
    "ASSAY_SERVICE_ACCESS, ''",
    "ASSAY_SERVICE_DOMAINS, *.example.org",
    "ASSAY_SERVICE_DOMAINS, 10.0.0.1"
  })
  void wrongTermsAreRefusedAndAMissingTokenIsNotPublic(String variable, String value) {
    Map<String, String> env = new HashMap<>(TERMS.toVariables());
    env.put(variable, value);

    assertThatThrownBy(() -> ServiceTerms.of(env)).isInstanceOf(ProtocolException.class);
  }

  @Test
  void aHostNameBelongsToOneWalletAndFitsALabel() {
    String name = "a".repeat(40);
    String label = ServiceTerms.label(Address.fromHex("0x" + "11".repeat(20)), name);

    assertThat(label)
        .matches(name + "-[0-9a-f]{20}")
        .isNotEqualTo(ServiceTerms.label(Address.ZERO, name));
  }

  @Test
  void aRateBudgetAllowsOneSecondAtOnceAndThenItsRate() {
    RateBudget budget = new RateBudget(10, 0);

    assertThat(IntStream.range(0, 50).filter(_ -> budget.tryTake(0)).count()).isEqualTo(10);
    assertThat(budget.tryTake(100_000_000)).isTrue();
    assertThat(budget.reserveNs(20, 100_000_000)).isEqualTo(2_000_000_000L);
    assertThat(budget.reserveNs(10, 60_000_000_000L)).isZero();
  }
}
