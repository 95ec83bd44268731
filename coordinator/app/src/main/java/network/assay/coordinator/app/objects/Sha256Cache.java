package network.assay.coordinator.app.objects;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Collections;
import java.util.HexFormat;
import java.util.Map;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.cache.BoundedMap;
import org.bouncycastle.crypto.digests.SHA256Digest;
import org.bouncycastle.crypto.io.DigestOutputStream;
import org.springframework.core.io.InputStreamSource;
import org.springframework.util.function.SingletonSupplier;

/**
 * Hashes each object once. Anyone can repeat a request to publish a file, which must not make the
 * coordinator read gigabytes again. Thread-safe.
 */
final class Sha256Cache {
  private static final int OBJECTS_MAX = 16_384;

  /** Each holder declares its own length, and a false one must not affect the others. */
  private record Key(Bytes32 root, long length) {}

  private final Map<Key, SingletonSupplier<String>> hashes =
      Collections.synchronizedMap(BoundedMap.lru(OBJECTS_MAX));

  /** The hash in hex. Concurrent callers wait for one read, and a failed read is not remembered. */
  String of(Bytes32 root, long length, InputStreamSource content) throws IOException {
    try {
      return hashes
          .computeIfAbsent(new Key(root, length), _ -> SingletonSupplier.of(() -> hash(content)))
          .obtain();
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  private static String hash(InputStreamSource content) {
    try (InputStream in = content.getInputStream();
        var out = new DigestOutputStream(new SHA256Digest())) {
      in.transferTo(out);
      return HexFormat.of().formatHex(out.getDigest());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
