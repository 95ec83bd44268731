package network.assay.agent.app.trial;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.inference.InferenceResponse;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AnswerResultsTest {
  @ParameterizedTest
  @CsvSource({
    "FULL FULL FULL NONE, FULL, true",
    "FULL FULL REDUCED NONE, REDUCED, true",
    "FULL FULL NONE NONE, NONE, true",
    "FULL FULL FULL -, FULL, true",
    "FULL REDUCED REDUCED -, REDUCED, true",
    "FULL FULL NONE -, NONE, false",
    "FULL FULL - -, -, false"
  })
  void anAnswerIsAllowedTheBestTierOfAQuorum(String votes, String expected, boolean isDecided) {
    var response =
        new InferenceResponse(
            Bytes32.ZERO,
            Bytes32.ZERO,
            Bytes32.ZERO,
            Bytes32.ZERO,
            1,
            1,
            BigInteger.ONE,
            BigInteger.ZERO);
    List<OracleResult> oracles =
        Stream.of(votes.split(" "))
            .map(vote -> new OracleResult(Address.ZERO, parse(vote), Optional.empty(), ""))
            .toList();

    var results = new AnswerResults("prose", response, 3, oracles);
    assertThat(results.allowed()).isEqualTo(parse(expected));
    assertThat(results.isDecided()).isEqualTo(isDecided);
  }

  private static Optional<Allowed> parse(String vote) {
    return vote.equals("-") ? Optional.empty() : Optional.of(Allowed.valueOf(vote));
  }
}
