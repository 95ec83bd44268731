package network.assay.coordinator.client.inference;

import java.io.File;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.stream.Stream;
import network.assay.oracle.inference.workload.RequestRefused;

/** Bounds what a named key can store without paying: its files and batches. */
final class StorageQuota {
  private static final long BYTES_MAX = 2L << 30;

  /** Even an empty file takes room on the disk. */
  private static final long BLOCK_BYTES = 4096;

  private final Path workspace;

  StorageQuota(Path workspace) {
    this.workspace = workspace;
  }

  /** Runs one addition at a time, so that only the last one can pass the limit. */
  synchronized void add(Runnable addition) {
    if (bytesIn("files") + bytesIn("batches") >= BYTES_MAX) {
      throw new RequestRefused(
          413,
          "CANNOT_STORE",
          "",
          "This key's files and batches have reached its limit of 2 GiB. Delete files, or ask the proxy's owner to remove old batches.");
    }
    addition.run();
  }

  private long bytesIn(String folder) {
    return Stream.ofNullable(workspace.resolve(folder).toFile().listFiles())
        .flatMap(Arrays::stream)
        .mapToLong(File::length)
        .map(bytes -> Math.max(bytes, BLOCK_BYTES))
        .sum();
  }
}
