package network.assay.coordinator.client;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;

/** Files on which the consumer's commands once failed. They lie beside the checkout. */
public final class ReportedInputs {
  private ReportedInputs() {}

  /** Skips the test if the file is absent. */
  public static Path file(String name) {
    Path file = Path.of("../../../shared/inputs/consumer", name);
    assumeTrue(Files.exists(file), "shared/inputs/consumer is absent");
    return file;
  }
}
