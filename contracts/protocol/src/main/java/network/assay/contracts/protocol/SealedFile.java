package network.assay.contracts.protocol;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.security.GeneralSecurityException;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Encrypts a file that is too large for memory under its own key, using the STREAM construction
 * (Hoang, Reyhanitabar, Rogaway, Vizár 2015) with AES-256-GCM.
 *
 * <p>The file is split into 64 KiB segments, of which the last may be shorter. An empty file is one
 * empty segment. Each segment is encrypted with the nonce {@code u88 segment ‖ u8 last} (1 for the
 * last segment, otherwise 0) and no associated data. Decryption therefore detects a changed,
 * missing, repeated or reordered segment, and a truncated file.
 */
public final class SealedFile {
  public static final int SEGMENT_BYTES = 64 * 1024;
  private static final int TAG_BYTES = 16;
  private static final int SEALED_SEGMENT_BYTES = SEGMENT_BYTES + TAG_BYTES;

  private SealedFile() {}

  public static long sealedBytes(long bytes) {
    long segments = Math.max(1, Math.ceilDiv(bytes, (long) SEGMENT_BYTES));
    return Math.addExact(bytes, segments * TAG_BYTES);
  }

  /**
   * Returns a stream that encrypts the file as it is read.
   *
   * @param plain the plaintext, positioned at its start
   * @param bytes the length of {@code plain}; reading fails if it ends earlier
   * @param key a key that is used only for this file
   * @param from the offset in the encrypted file at which to resume; earlier segments are skipped
   */
  public static InputStream seal(InputStream plain, long bytes, Bytes32 key, long from)
      throws IOException {
    if (from >= sealedBytes(bytes)) {
      return InputStream.nullInputStream();
    }
    long segment = from / SEALED_SEGMENT_BYTES;
    plain.skipNBytes(segment * SEGMENT_BYTES);
    Segments out = new Segments(plain, bytes, key, segment, Cipher.ENCRYPT_MODE);
    out.skipNBytes(from % SEALED_SEGMENT_BYTES);
    return out;
  }

  /**
   * Returns a decrypting stream, which throws {@link IOException} at the first invalid segment.
   *
   * @param bytes the length of the plaintext
   */
  public static InputStream open(InputStream sealed, long bytes, Bytes32 key) {
    return new Segments(sealed, bytes, key, 0, Cipher.DECRYPT_MODE);
  }

  /** Encrypts or decrypts a stream one segment at a time. */
  private static final class Segments extends InputStream {
    private final InputStream in;
    private final SecretKeySpec key;
    private final int mode;
    private long segment;
    private long left;
    private boolean over;
    private byte[] ready = new byte[0];
    private int at;

    Segments(InputStream in, long bytes, Bytes32 key, long segment, int mode) {
      this.in = in;
      this.key = new SecretKeySpec(key.toArray(), "AES");
      this.mode = mode;
      this.segment = segment;
      this.left = bytes - segment * SEGMENT_BYTES;
    }

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
      if (length == 0) {
        return 0;
      }
      while (at == ready.length) {
        if (over) {
          return -1;
        }
        next();
      }
      int taken = Math.min(length, ready.length - at);
      System.arraycopy(ready, at, into, offset, taken);
      at += taken;
      return taken;
    }

    private void next() throws IOException {
      boolean last = left <= SEGMENT_BYTES;
      int plain = (int) Math.min(SEGMENT_BYTES, left);
      int want = mode == Cipher.ENCRYPT_MODE ? plain : plain + TAG_BYTES;
      byte[] got = in.readNBytes(want);
      if (got.length < want) {
        throw new EOFException(
            "expected " + want + " bytes of segment " + segment + ", got " + got.length);
      }
      byte[] nonce = Bytes.start().raw(new byte[3]).u64(segment).u8(last ? 1 : 0).toArray();
      try {
        Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(mode, key, new GCMParameterSpec(8 * TAG_BYTES, nonce));
        ready = cipher.doFinal(got);
      } catch (GeneralSecurityException e) {
        throw new IOException("segment " + segment + " was not sealed with this key and length", e);
      }
      at = 0;
      left -= plain;
      segment++;
      over = last;
    }

    @Override
    public void close() throws IOException {
      in.close();
    }
  }
}
