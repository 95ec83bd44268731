package network.assay.testchain.devnet;

import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Locates the Assay checkout: the launcher's {@code assay.home} property, or else the nearest
 * parent folder that contains contracts/foundry.toml.
 */
public final class AssayHome {
  private AssayHome() {}

  /**
   * Returns the folder for state files: the {@code assay.state} property, or else .assay in the
   * checkout. The property exists because an installed package may be read-only.
   */
  static Path state() {
    String configured = System.getProperty("assay.state");
    return configured == null ? find().resolve(".assay") : Path.of(configured);
  }

  public static Path find() {
    String configured = System.getProperty("assay.home");
    if (configured != null) {
      return Path.of(configured);
    }
    for (@Nullable Path at = Path.of("").toAbsolutePath(); at != null; at = at.getParent()) {
      if (Files.isRegularFile(at.resolve("contracts/foundry.toml"))) {
        return at;
      }
    }
    throw new DevnetException(
        "no Assay checkout here: start through ./assay, or set -Dassay.home=FOLDER");
  }
}
