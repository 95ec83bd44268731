package network.assay.coordinator.app.api;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import network.assay.coordinator.app.objects.DiskStore;
import network.assay.coordinator.app.objects.StoredObjects;
import network.assay.coordinator.app.store.Database;

/** Large files of a test, in its folder. */
public final class TestObjects {
  private TestObjects() {}

  public static StoredObjects in(Path folder, Database database, long bytesMax) throws IOException {
    return new StoredObjects(
        database,
        new DiskStore(folder.resolve("objects")),
        folder.resolve("incoming"),
        new StoredObjects.Limits(2 * bytesMax, bytesMax, bytesMax, Duration.ofHours(1), 1L << 40));
  }
}
