package network.assay.agent.app.inference;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import java.util.List;
import java.util.stream.Stream;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.Keccak;
import org.junit.jupiter.api.Test;

class ExposureTest {
  private static final List<Address> ORACLES =
      Stream.of("a", "b", "c", "d").map(name -> Provider.key(name).address()).toList();
  private static final Committee COMMITTEE =
      new Committee(1, ORACLES, Stream.of("a", "b", "c", "d").map(Keccak::hashUtf8).toList());

  @Test
  void onlyThePassesThatFOraclesCouldHaveFakedStayAtRisk() {
    Exposure exposure = new Exposure();

    exposure.addSampled(BigInteger.valueOf(1), COMMITTEE, List.of());
    exposure.addSampled(BigInteger.valueOf(20), COMMITTEE, ORACLES.subList(0, 1));
    exposure.addSampled(BigInteger.valueOf(20), COMMITTEE, ORACLES.subList(0, 1));
    exposure.addSampled(BigInteger.valueOf(30), COMMITTEE, ORACLES.subList(1, 2));
    exposure.addSampled(BigInteger.valueOf(500), COMMITTEE, ORACLES.subList(0, 2));

    assertThat(exposure.total()).isEqualTo(41);
  }
}
