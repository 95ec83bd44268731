package network.assay.contracts.service;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.UUID;
import java.util.function.Supplier;
import network.assay.contracts.client.HealthReading;

/** Warns before a folder's disk is full, and while the folder cannot be written. */
public final class DiskHealth implements Supplier<HealthReading> {
  private static final long FREE_MIB_MIN = 1_024;
  private final Path folder;
  private final long freeMibMin;

  public DiskHealth(Path folder) {
    this(folder, FREE_MIB_MIN);
  }

  public DiskHealth(Path folder, long freeMibMin) {
    this.folder = folder;
    this.freeMibMin = freeMibMin;
  }

  /** Free space does not show a quota, a lack of inodes or a read-only mount. A write does. */
  public boolean canWrite() {
    Path probe = folder.resolve(".write-test-" + UUID.randomUUID());
    try (OutputStream out =
        Files.newOutputStream(
            probe, StandardOpenOption.CREATE_NEW, StandardOpenOption.DELETE_ON_CLOSE)) {
      out.write(0);
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  @Override
  public HealthReading get() {
    if (!canWrite()) {
      return HealthReading.degraded(
          "Cannot write to the data folder. Free some disk space, and check its permissions.");
    }
    long freeMib = folder.toFile().getUsableSpace() >> 20;
    return freeMib < freeMibMin
        ? HealthReading.degraded(
            "The data folder has %d MiB free. Keep at least %d MiB free."
                .formatted(freeMib, freeMibMin))
        : HealthReading.up("The data folder has enough free space.");
  }
}
