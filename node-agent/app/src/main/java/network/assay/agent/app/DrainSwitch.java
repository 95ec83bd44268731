package network.assay.agent.app;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import network.assay.agent.execute.Drain;
import network.assay.agent.runtime.files.StateFiles;
import network.assay.contracts.support.AtomicWriter;

/**
 * The flag that stops this agent from accepting jobs. It is a file in the data folder, so that it
 * survives a restart.
 */
final class DrainSwitch {
  private final Path file;

  DrainSwitch(Path dataDir) {
    this.file = dataDir.resolve("draining");
  }

  boolean isOn() {
    return Files.exists(file);
  }

  void set(boolean on) {
    try {
      if (on) {
        Files.createDirectories(file.toAbsolutePath().getParent());
        Path _ = Files.writeString(file, "assay agent drain\n");
      } else {
        boolean _ = Files.deleteIfExists(file);
      }
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot change " + file + ".", e);
    }
  }

  void endRentalsAt(Instant end) {
    set(true);
    try {
      AtomicWriter.STATE.write(file, Long.toString(end.getEpochSecond()));
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot change " + file + ".", e);
    }
  }

  Optional<Drain> read() {
    try {
      return StateFiles.read(file).map(DrainSwitch::parse);
    } catch (IOException e) {
      return Optional.of(new Drain(Optional.empty()));
    }
  }

  private static Drain parse(String text) {
    return new Drain(
        Optional.of(text)
            .filter(each -> each.matches("[0-9]{1,12}"))
            .map(Long::valueOf)
            .map(Instant::ofEpochSecond));
  }
}
