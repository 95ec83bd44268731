package network.assay.agent.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import network.assay.contracts.client.send.GasOutlook;
import network.assay.contracts.protocol.Address;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SalesGateTest {
  private static final long CALL_WEI = 1_000;

  private BigInteger balanceWei = BigInteger.valueOf(100 * CALL_WEI);
  private final Path folder;
  private final SalesGate gate;

  SalesGateTest(@TempDir Path folder) {
    this.folder = folder;
    this.gate = new SalesGate(this::outlook, folder, 1);
  }

  private Optional<GasOutlook> outlook() {
    return Optional.of(
        new GasOutlook(
            Address.ZERO,
            balanceWei,
            BigInteger.ZERO,
            BigInteger.ONE,
            CALL_WEI,
            BigInteger.valueOf(CALL_WEI)));
  }

  private boolean sells() {
    gate.refresh();
    return gate.obstacle().isEmpty();
  }

  @Test
  void theWarningComesBeforeTheStopAndItsAmountCoversOpenClaims() {
    gate.reserve(callGas -> 94 * callGas);
    assertThat(sells()).isTrue();
    assertThat(gate.gas().orElseThrow().health().isUp()).isFalse();

    gate.reserve(callGas -> 500 * callGas);
    assertThat(sells()).isFalse();

    balanceWei = balanceWei.add(gate.gas().orElseThrow().topUpWei());
    assertThat(sells()).isTrue();
    assertThat(gate.gas().orElseThrow().health().isUp()).isTrue();
  }

  @Test
  void aFolderThatCannotBeWrittenPausesSales() throws IOException {
    Files.delete(folder);
    assertThat(sells()).isFalse();

    Files.createDirectory(folder);
    assertThat(sells()).isTrue();
  }
}
