package network.assay.agent.app.chain;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import network.assay.agent.execute.PortException;
import network.assay.contracts.support.AtomicWriter;

/** The value of the setting {@code stake} at the agent's last start, kept in its data folder. */
final class StakeSetting {
  private final Path file;

  StakeSetting(Path dataFolder) {
    this.file = dataFolder.resolve("stake-setting");
  }

  /** Empty if it was never saved, or is unreadable. */
  Optional<BigInteger> last() {
    try {
      return Optional.of(new BigInteger(Files.readString(file).strip()));
    } catch (IOException | NumberFormatException e) {
      return Optional.empty();
    }
  }

  void save(BigInteger value) throws PortException {
    try {
      AtomicWriter.DURABLE.write(file, (value + "\n").getBytes(UTF_8));
    } catch (IOException e) {
      throw new PortException("Cannot write " + file + ": " + e.getMessage(), e);
    }
  }
}
