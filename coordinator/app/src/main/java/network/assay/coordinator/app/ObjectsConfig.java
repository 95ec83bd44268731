package network.assay.coordinator.app;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.KeyFiles;
import network.assay.coordinator.app.objects.DiskStore;
import network.assay.coordinator.app.objects.ObjectStore;
import network.assay.coordinator.app.objects.S3Store;
import network.assay.coordinator.app.objects.StoredObjects;
import network.assay.coordinator.app.store.Database;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Where large files lie, and how many. Coordinators on one database need one store: a bucket, or a
 * folder that all see.
 *
 * @param folder on a local disk; default {@code objects} in the data folder
 * @param s3Endpoint a store that speaks S3, in place of the folder
 * @param s3Bucket made by the operator, used by nobody else
 * @param s3Region default us-east-1
 * @param s3KeyId with the right to read, write and delete there
 * @param s3SecretFile the key's secret, readable by its owner only
 * @param bytesMax of everything; default 20 GiB
 * @param consumerBytesMax of one consumer's inputs and results; default 10 GiB
 * @param objectBytesMax of one file, sealed; default 4 GiB, at most 5 GiB
 * @param volumeBytesPerDollar how far a dollar of rent lets its volume grow; default 1 TiB
 */
public record ObjectsConfig(
    Optional<Path> folder,
    Optional<URI> s3Endpoint,
    Optional<String> s3Bucket,
    @DefaultValue("us-east-1") String s3Region,
    Optional<String> s3KeyId,
    Optional<Path> s3SecretFile,
    @DefaultValue("21474836480") long bytesMax,
    @DefaultValue("10737418240") long consumerBytesMax,
    @DefaultValue("4294967296") long objectBytesMax,
    @DefaultValue("1099511627776") long volumeBytesPerDollar) {
  /** More than this, S3 takes no object in one request. */
  private static final long OBJECT_BYTES_MAX = 5L << 30;

  private static final Duration UNORDERED = Duration.ofHours(6);

  public ObjectsConfig {
    CoordinatorConfig.requireAtMost("objectBytesMax", objectBytesMax, OBJECT_BYTES_MAX);
  }

  /** Opens the store; throws {@link ConfigProblem} where it does not answer. */
  StoredObjects open(Database database, Path dataFolder, boolean mayHaveReplicas) {
    var limits =
        new StoredObjects.Limits(
            bytesMax, consumerBytesMax, objectBytesMax, UNORDERED, volumeBytesPerDollar);
    try {
      ObjectStore store =
          s3Endpoint.isPresent()
              ? s3(s3Endpoint.get())
              : new DiskStore(folder.orElse(dataFolder.resolve("objects")));
      return new StoredObjects(
          database, store, dataFolder.resolve("incoming"), limits, mayHaveReplicas);
    } catch (IOException e) {
      throw new ConfigProblem("The object store cannot be used: " + e.getMessage(), e);
    }
  }

  private S3Store s3(URI endpoint) throws IOException {
    S3Store store =
        new S3Store(
            endpoint,
            s3Region,
            wanted("s3Bucket", s3Bucket),
            wanted("s3KeyId", s3KeyId),
            KeyFiles.password(
                    Optional.of(wanted("s3SecretFile", s3SecretFile)), Optional.empty(), Map.of())
                .orElseThrow());
    try {
      store.check();
      return store;
    } catch (IOException e) {
      store.close();
      throw e;
    }
  }

  private static <T> T wanted(String name, Optional<T> value) {
    return value.orElseThrow(
        () -> new ConfigProblem("objects." + name + " is required with objects.s3Endpoint."));
  }
}
