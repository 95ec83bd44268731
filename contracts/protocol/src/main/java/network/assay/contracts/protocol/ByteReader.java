package network.assay.contracts.protocol;

import java.math.BigInteger;
import java.util.Arrays;

/** Reads values that {@link Bytes} wrote. Reading past the end throws the error TRUNCATED. */
public final class ByteReader {
  private final byte[] bytes;
  private int at;

  public ByteReader(byte[] bytes) {
    this.bytes = bytes;
  }

  public int remaining() {
    return bytes.length - at;
  }

  public byte[] raw(int length) {
    int from = take(length);
    return Arrays.copyOfRange(bytes, from, from + length);
  }

  /** Advances by this many bytes, and returns the offset at which they begin. */
  private int take(int length) {
    if (length < 0 || length > remaining()) {
      throw new ProtocolException("TRUNCATED", length + " bytes at offset " + at, remaining());
    }
    at += length;
    return at - length;
  }

  public Bytes32 bytes32() {
    return Bytes32.of(bytes, take(Bytes32.SIZE));
  }

  public Address address() {
    return Address.of(raw(Address.SIZE));
  }

  public int u8() {
    return (int) number(1);
  }

  public int u16() {
    return (int) number(2);
  }

  public long u32() {
    return number(4);
  }

  public long u40() {
    return number(5);
  }

  public long u64() {
    return number(8);
  }

  public BigInteger u96() {
    return new BigInteger(1, raw(12));
  }

  public BigInteger u256() {
    return new BigInteger(1, raw(32));
  }

  public float f32() {
    return Float.intBitsToFloat((int) number(4));
  }

  /** Reads a 32-bit length, and rejects one that exceeds the limit or the remaining input. */
  public int length32(int max) {
    long length = u32();
    if (length > max || length > remaining()) {
      throw new ProtocolException(
          "TOO_LONG", "at most " + Math.min(max, remaining()) + " bytes", length);
    }
    return (int) length;
  }

  /** Throws the error TRAILING_BYTES if any input is left unread. */
  public void end() {
    if (remaining() != 0) {
      throw new ProtocolException("TRAILING_BYTES", "none", remaining());
    }
  }

  private long number(int width) {
    if (width > remaining()) {
      throw new ProtocolException("TRUNCATED", width + " bytes at offset " + at, remaining());
    }
    long value = 0;
    for (int i = 0; i < width; i++) {
      value = value << 8 | (bytes[at++] & 0xff);
    }
    return value;
  }
}
