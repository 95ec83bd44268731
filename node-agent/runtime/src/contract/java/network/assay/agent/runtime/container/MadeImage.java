package network.assay.agent.runtime.container;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.github.luben.zstd.Zstd;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.zip.GZIPOutputStream;
import network.assay.agent.execute.container.ContainerSpec;
import network.assay.agent.execute.container.ImageDigest;
import network.assay.agent.runtime.image.OciImage;
import network.assay.contracts.protocol.image.ImageManifest;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;

/**
 * A BusyBox image as build tools publish it: two layers, an ENTRYPOINT and a numeric user, under an
 * index that lists another platform first.
 *
 * @param blobs the configuration and the layers
 */
record MadeImage(Part index, Part manifest, List<Part> blobs) {
  /** A file of the second layer, named like one in every image with CA certificates. */
  static final String FILE = "/etc/Főtanúsítvány.crt";

  private static final String OCI = "application/vnd.oci.image.";
  private static final String DOCKER = "application/vnd.docker.";

  enum Format {
    DOCKER_GZIP,
    OCI_ZSTD
  }

  /** A blob, a manifest or an index. */
  static final class Part {
    final String type;
    final byte[] bytes;

    Part(String type, byte[] bytes) {
      this.type = type;
      this.bytes = bytes;
    }

    String digest() {
      return ImageManifest.digestOf(bytes);
    }

    String descriptor(String more) {
      return "{\"mediaType\":\"%s\",\"digest\":\"%s\",\"size\":%s%s}"
          .formatted(type, digest(), bytes.length, more);
    }
  }

  /** The image whose {@link #FILE} holds this text. */
  static MadeImage of(Format format, String text) throws IOException {
    boolean docker = format == Format.DOCKER_GZIP;
    List<byte[]> tars = List.of(TestImage.busyboxLayer(), tar(text));
    Part config =
        json(
            docker ? DOCKER + "container.image.v1+json" : OCI + "config.v1+json",
            """
            {"architecture":"%s","os":"linux","config":{"Env":["PATH=/bin"],"User":"1000",
             "Entrypoint":["/bin/echo","entry"],"Cmd":["default"]},"history":[{},{}],
             "rootfs":{"type":"layers","diff_ids":["%s","%s"]}}
            """
                .formatted(
                    OciImage.PLATFORM.architecture(),
                    ImageManifest.digestOf(tars.get(0)),
                    ImageManifest.digestOf(tars.get(1))));
    Part first = layer(docker, tars.get(0));
    Part second = layer(docker, tars.get(1));
    String type = docker ? DOCKER + "distribution.manifest.v2+json" : OCI + "manifest.v1+json";
    Part manifest =
        json(
            type,
            "{\"schemaVersion\":2,\"mediaType\":\"%s\",\"config\":%s,\"layers\":[%s,%s]}"
                .formatted(
                    type, config.descriptor(""), first.descriptor(""), second.descriptor("")));
    return new MadeImage(index(docker, manifest), manifest, List.of(config, first, second));
  }

  private static Part index(boolean docker, Part manifest) {
    String type = docker ? DOCKER + "distribution.manifest.list.v2+json" : OCI + "index.v1+json";
    return json(
        type,
        "{\"schemaVersion\":2,\"mediaType\":\"%s\",\"manifests\":[%s,%s]}"
            .formatted(
                type,
                manifest.descriptor(platform("s390x")),
                manifest.descriptor(platform(OciImage.PLATFORM.architecture()))));
  }

  private static String platform(String architecture) {
    return ",\"platform\":{\"os\":\"linux\",\"architecture\":\"" + architecture + "\"}";
  }

  private static Part json(String type, String text) {
    return new Part(type, text.getBytes(UTF_8));
  }

  private static byte[] tar(String text) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (TarArchiveOutputStream out = new TarArchiveOutputStream(bytes, UTF_8.name())) {
      TestImage.file(out, FILE.substring(1), text.getBytes(UTF_8), 0644);
    }
    return bytes.toByteArray();
  }

  private static Part layer(boolean docker, byte[] tar) throws IOException {
    if (!docker) {
      return new Part(OCI + "layer.v1.tar+zstd", Zstd.compress(tar));
    }
    ByteArrayOutputStream packed = new ByteArrayOutputStream();
    try (OutputStream gzip = new GZIPOutputStream(packed)) {
      gzip.write(tar);
    }
    return new Part(DOCKER + "image.rootfs.diff.tar.gzip", packed.toByteArray());
  }

  ImageDigest digest() {
    return new ImageDigest(index.digest());
  }

  /** Every part by its digest. */
  Map<String, byte[]> parts() {
    Map<String, byte[]> parts = new HashMap<>();
    blobs.forEach(blob -> parts.put(blob.digest(), blob.bytes));
    parts.put(manifest.digest(), manifest.bytes);
    parts.put(index.digest(), index.bytes);
    return parts;
  }

  /** Writes it as an OCI layout. */
  ImageDigest writeTo(Path layout) throws IOException {
    Files.createDirectories(layout.resolve("blobs/sha256"));
    for (Map.Entry<String, byte[]> part : parts().entrySet()) {
      Files.write(OciImage.blob(layout, part.getKey()), part.getValue());
    }
    Files.writeString(
        layout.resolve("index.json"), "{\"manifests\":[" + index.descriptor("") + "]}");
    return digest();
  }

  /** A container of this image, pulled by name. */
  ContainerSpec pulled(String name, String... argv) {
    ContainerSpec base =
        ContainerSpec.of(SandboxContract.nextRun(), digest(), SandboxContract.small(), argv);
    return new ContainerSpec(
        base.run(),
        base.image(),
        Optional.of(name),
        base.argv(),
        base.env(),
        List.of(),
        List.of(),
        base.limits(),
        base.network(),
        List.of());
  }
}
