package network.assay.oracle.inference.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import network.assay.oracle.inference.manifest.ModelException;

/** Checks that a model fits its disk before it is downloaded or converted. */
public final class DiskSpace {
  private static final long RESERVE_BYTES = 100_000_000;

  private DiskSpace() {}

  /** Fails if writing so many bytes would leave the folder's disk nearly full. */
  public static void require(Path folder, long bytes) throws IOException {
    long free = Files.getFileStore(folder).getUsableSpace();
    if (free - bytes < RESERVE_BYTES) {
      throw new ModelException(
          "The model needs %d MB in %s, but only %d MB are free."
              .formatted((bytes + RESERVE_BYTES) / 1_000_000, folder, free / 1_000_000));
    }
  }
}
