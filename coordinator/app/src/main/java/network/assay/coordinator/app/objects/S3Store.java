package network.assay.coordinator.app.objects;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import network.assay.contracts.protocol.Bytes32;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.S3Exception;

/** Stores objects in an existing bucket of an S3-compatible service. */
public final class S3Store implements ObjectStore {
  private static final Duration CONNECT_WITHIN = Duration.ofSeconds(5);
  private static final Duration ANSWER_WITHIN = Duration.ofSeconds(60);

  private final S3Client client;
  private final String bucket;
  private final URI endpoint;

  /**
   * @param endpoint such as {@code https://s3.eu-central-1.amazonaws.com}
   * @param region the region for request signatures; most services other than Amazon's accept any
   */
  public S3Store(URI endpoint, String region, String bucket, String keyId, String secret) {
    this.endpoint = endpoint;
    this.bucket = bucket;
    this.client =
        S3Client.builder()
            .endpointOverride(endpoint)
            .region(Region.of(region))
            .forcePathStyle(true)
            .credentialsProvider(
                StaticCredentialsProvider.create(AwsBasicCredentials.create(keyId, secret)))
            // Many services lack the newer checksums, and the content root is checked anyway.
            .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
            .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
            .httpClientBuilder(
                UrlConnectionHttpClient.builder()
                    .connectionTimeout(CONNECT_WITHIN)
                    .socketTimeout(ANSWER_WITHIN))
            .build();
  }

  private static String key(Bytes32 root) {
    return "objects/" + root.hex().substring(2);
  }

  private IOException failed(SdkException e) {
    return new IOException(describe() + ": " + e.getMessage(), e);
  }

  public void check() throws IOException {
    try {
      var _ = client.headBucket(request -> request.bucket(bucket));
    } catch (SdkException e) {
      throw failed(e);
    }
  }

  @Override
  public void put(Bytes32 root, Path file) throws IOException {
    try {
      var _ =
          client.putObject(
              request -> request.bucket(bucket).key(key(root)), RequestBody.fromFile(file));
    } catch (SdkException e) {
      throw failed(e);
    }
    Files.delete(file);
  }

  @Override
  public InputStream open(Bytes32 root, long from, long length) throws IOException {
    String range = "bytes=" + from + "-" + (from + length - 1);
    try {
      return client.getObject(request -> request.bucket(bucket).key(key(root)).range(range));
    } catch (S3Exception e) {
      if (e.statusCode() == 404) {
        throw new NoSuchFileException(key(root), null, "not in " + describe());
      }
      throw failed(e);
    } catch (SdkException e) {
      throw failed(e);
    }
  }

  @Override
  public void delete(Bytes32 root) throws IOException {
    try {
      var _ = client.deleteObject(request -> request.bucket(bucket).key(key(root)));
    } catch (SdkException e) {
      throw failed(e);
    }
  }

  @Override
  public String describe() {
    return "bucket " + bucket + " at " + endpoint;
  }

  @Override
  public void close() {
    client.close();
  }
}
