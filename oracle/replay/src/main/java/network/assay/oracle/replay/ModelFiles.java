package network.assay.oracle.replay;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import network.assay.oracle.verify.attest.Hashes;
import org.jspecify.annotations.Nullable;

/**
 * Reads a model's files into memory and checks their hashes there, so that a file cannot be
 * replaced between the check and its use.
 *
 * <p>The files are on the class path. Those too large for the build are in the folder {@code
 * $ASSAY_MODELS}, under the last segment of their resource name.
 */
final class ModelFiles {

  /** The size limit of a model file. The largest registered one has 133 MB. */
  static final int BYTES_MAX = 256 << 20;

  private static final String FOLDER = "ASSAY_MODELS";

  private ModelFiles() {}

  /** Whether the weights and the tokenizer exist. Their hashes are checked only on reading. */
  static boolean areThere(ModelId model) {
    return isThere(model.weightsResource()) && isThere(model.tokenizerResource());
  }

  private static boolean isThere(String resource) {
    return ModelFiles.class.getResource(resource) != null
        || inFolder(resource).filter(Files::isRegularFile).isPresent();
  }

  private static Optional<Path> inFolder(String resource) {
    return Optional.ofNullable(System.getenv(FOLDER))
        .map(folder -> Path.of(folder).resolve(resource.substring(resource.lastIndexOf('/') + 1)));
  }

  private static @Nullable InputStream open(String resource) throws IOException {
    InputStream onClassPath = ModelFiles.class.getResourceAsStream(resource);
    Optional<Path> file = inFolder(resource).filter(Files::isRegularFile);
    return onClassPath == null && file.isPresent() ? Files.newInputStream(file.get()) : onClassPath;
  }

  static byte[] weights(ModelId model) {
    return checked(model.weightsResource(), model.weightsSha256(), BYTES_MAX);
  }

  static byte[] tokenizer(ModelId model) {
    return checked(model.tokenizerResource(), model.tokenizerSha256(), TokenizerJson.BYTES_MAX);
  }

  private static byte[] checked(String resource, String wantSha256, int bytesMax) {
    byte[] bytes = read(resource, bytesMax);
    String got = Hashes.sha256Hex(bytes);
    if (!got.equals(wantSha256)) {
      throw new IllegalStateException(
          "The model file %s must have SHA-256 %s, but has %s."
              .formatted(resource, wantSha256, got));
    }
    return bytes;
  }

  private static byte[] read(String resource, int bytesMax) {
    try (InputStream in = open(resource)) {
      if (in == null) {
        throw new IllegalStateException(
            "The model file %s is neither on the class path nor in the folder $%s."
                .formatted(resource, FOLDER));
      }
      byte[] bytes = in.readNBytes(bytesMax);
      if (in.read() >= 0) {
        throw new IllegalStateException(
            "The model file " + resource + " exceeds " + bytesMax + " bytes.");
      }
      return bytes;
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read the model file " + resource, e);
    }
  }
}
