package network.assay.oracle.tools;

import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.Receipt;
import network.assay.contracts.protocol.inference.InferenceReceipt;
import network.assay.contracts.protocol.text.SavedText;
import network.assay.contracts.service.BoundedHttp;

/** Reads the input of {@code assay verify}, up to a size limit. */
final class ReceiptSource {
  static final String WHAT_TO_GIVE =
      "Give a receipt's URL, or the file that assay run or assay job receipt saved.";

  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  private ReceiptSource() {}

  static boolean isUrl(String fileOrUrl) {
    return fileOrUrl.matches("https?://.*");
  }

  static byte[] read(String fileOrUrl) throws IOException {
    try {
      return isUrl(fileOrUrl)
          ? download(new URI(fileOrUrl))
          : read(Path.of(fileOrUrl), PaidResponse.BYTES_MAX);
    } catch (URISyntaxException | InvalidPathException e) {
      throw new IOException(fileOrUrl + ": it is not a valid path or URL", e);
    } catch (NoSuchFileException e) {
      throw new IOException(fileOrUrl + ": there is no such file. " + WHAT_TO_GIVE, e);
    }
  }

  static byte[] read(Path file, int bytesMax) throws IOException {
    if (Files.isDirectory(file)) {
      throw new IOException(file + ": it is a folder. Name the files in it.");
    }
    if (Files.size(file) > bytesMax) {
      throw new ProtocolException("TOO_LONG", "at most " + bytesMax + " bytes", Files.size(file));
    }
    return Files.readAllBytes(file);
  }

  /** A large binary file stays as it is, so that the parser names its size. */
  static byte[] utf8(byte[] saved, String name) {
    try {
      return SavedText.decode(saved, name).utf8();
    } catch (SavedText.NotTextException e) {
      if (saved.length > Receipt.BYTES_MAX) {
        return saved;
      }
      throw e;
    }
  }

  private static byte[] download(URI url) throws IOException {
    if (url.getHost() == null) {
      throw new IOException(url + ": it names no host");
    }
    try (BoundedHttp http = new BoundedHttp(TIMEOUT, InferenceReceipt.BYTES_MAX)) {
      BoundedHttp.Answer response = http.get(url);
      if (!response.isOk()) {
        throw new IOException(url + ": HTTP " + response.status());
      }
      return response.body().toArray();
    }
  }
}
