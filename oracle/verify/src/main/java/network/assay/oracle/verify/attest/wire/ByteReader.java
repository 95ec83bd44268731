package network.assay.oracle.verify.attest.wire;

import java.util.Arrays;
import network.assay.oracle.verify.attest.AttestException;

/**
 * A bounds-checked cursor over untrusted bytes. A read past the end throws {@link AttestException}
 * with the reason {@code TRUNCATED} before anything is allocated.
 */
public final class ByteReader {
  private final byte[] bytes;
  private final int end;
  private final String what;
  private int position;

  /** Creates a reader of the whole array, named {@code what} in error messages. */
  public ByteReader(byte[] bytes, String what) {
    this(bytes, 0, bytes.length, what);
  }

  private ByteReader(byte[] bytes, int from, int end, String what) {
    this.bytes = bytes;
    this.position = from;
    this.end = end;
    this.what = what;
  }

  /** Returns the offset of the next read, counted from the start of the underlying array. */
  public int position() {
    return position;
  }

  public int remaining() {
    return end - position;
  }

  public int peek() {
    need(1);
    return bytes[position] & 0xff;
  }

  public int u8() {
    need(1);
    return bytes[position++] & 0xff;
  }

  public int u16le() {
    return (int) little(2);
  }

  public long u32le() {
    return little(4);
  }

  /** Reads eight bytes, little-endian. Values of 2^63 or more are returned as negative. */
  public long u64le() {
    return little(8);
  }

  public int u16be() {
    return (int) big(2);
  }

  public long u32be() {
    return big(4);
  }

  /** Reads eight bytes, big-endian. Values of 2^63 or more are returned as negative. */
  public long u64be() {
    return big(8);
  }

  public byte[] bytes(long length) {
    need(length);
    byte[] copy = Arrays.copyOfRange(bytes, position, position + (int) length);
    position += (int) length;
    return copy;
  }

  public void skip(long length) {
    need(length);
    position += (int) length;
  }

  /** Returns a reader limited to the next {@code length} bytes, and advances past them. */
  public ByteReader window(long length, String name) {
    need(length);
    ByteReader window = new ByteReader(bytes, position, position + (int) length, name);
    position += (int) length;
    return window;
  }

  /** Throws if unread bytes remain, because they would escape validation. */
  public void end() {
    if (position != end) {
      throw new AttestException(
          "TRAILING_BYTES", remaining() + " bytes behind " + what, "the end of " + what);
    }
  }

  /** Copies the range {@code [from, to)} of the underlying array, without moving the cursor. */
  public byte[] between(int from, int to) {
    return Arrays.copyOfRange(bytes, from, to);
  }

  private void need(long length) {
    if (length < 0 || length > end - position) {
      throw new AttestException(
          "TRUNCATED",
          remaining() + " bytes left in " + what + " at " + position,
          Long.toUnsignedString(length) + " bytes");
    }
  }

  private long little(int width) {
    need(width);
    long value = 0;
    for (int i = width - 1; i >= 0; i--) {
      value = (value << 8) | (bytes[position + i] & 0xff);
    }
    position += width;
    return value;
  }

  private long big(int width) {
    need(width);
    long value = 0;
    for (int i = 0; i < width; i++) {
      value = (value << 8) | (bytes[position + i] & 0xff);
    }
    position += width;
    return value;
  }
}
