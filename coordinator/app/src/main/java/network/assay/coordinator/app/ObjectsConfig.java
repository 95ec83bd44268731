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
 * The location and size limits of the store for large files. Coordinators that share a database
 * must also share this store: an S3 bucket, or a folder that all of them can access.
 *
 * @param folder the store's folder; default {@code objects} in the data folder
 * @param s3Endpoint an S3-compatible service to use instead of the folder
 * @param s3Bucket an existing bucket that nothing else uses
 * @param s3Region default us-east-1
 * @param s3KeyId an access key that may read, write and delete in the bucket
 * @param s3SecretFile the file with the key's secret, readable by its owner only
 * @param bytesMax the limit for the whole store; default 20 GiB
 * @param consumerBytesMax the limit for one consumer's inputs and results; default 10 GiB
 * @param objectBytesMax the limit for one encrypted file; default 4 GiB, at most 5 GiB
 * @param volumeBytesPerDollar the storage that a rental may use per dollar paid; default 1 TiB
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
  /** The largest object that S3 accepts in a single request. */
  private static final long OBJECT_BYTES_MAX = 5L << 30;

  private static final Duration UNORDERED = Duration.ofHours(6);

  public ObjectsConfig {
    CoordinatorConfig.requireAtMost("objectBytesMax", objectBytesMax, OBJECT_BYTES_MAX);
  }

  /** Opens the store, or throws {@link ConfigProblem} if it cannot be used. */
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
