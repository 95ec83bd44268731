package network.assay.agent.evidence.tee;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** File operations on the kernel's configfs, as an interface so that tests can fake the kernel. */
interface TsmFiles {
  /** Creates an entry's folder, which the kernel fills with attribute files. */
  void make(Path entry) throws IOException;

  void write(Path attribute, byte[] bytes) throws IOException;

  /** Reads an attribute, and throws if it has more than {@code bytesMax} bytes. */
  byte[] read(Path attribute, int bytesMax) throws IOException;

  boolean exists(Path path);

  void remove(Path entry) throws IOException;

  static TsmFiles real() {
    return new TsmFiles() {
      @Override
      public void make(Path entry) throws IOException {
        Files.createDirectory(entry);
      }

      @Override
      public void write(Path attribute, byte[] bytes) throws IOException {
        Files.write(attribute, bytes, StandardOpenOption.WRITE);
      }

      @Override
      public byte[] read(Path attribute, int bytesMax) throws IOException {
        // The size that stat reports for these files is meaningless, so read until the end.
        try (InputStream in = Files.newInputStream(attribute)) {
          byte[] bytes = in.readNBytes(bytesMax + 1);
          if (bytes.length > bytesMax) {
            throw new IOException(attribute + " holds more than " + bytesMax + " bytes");
          }
          return bytes;
        }
      }

      @Override
      public boolean exists(Path path) {
        return Files.exists(path);
      }

      @Override
      public void remove(Path entry) throws IOException {
        Files.delete(entry);
      }
    };
  }
}
