package network.assay.contracts.protocol;

import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Arrays;

/** Builds the protocol's canonical byte strings by appending fixed-width big-endian fields. */
public final class Bytes {
  private ByteBuffer out;

  private Bytes(int expected) {
    out = ByteBuffer.allocate(expected);
  }

  public static Bytes start() {
    return start(128);
  }

  public static Bytes start(int expected) {
    return new Bytes(expected);
  }

  public Bytes raw(byte[] bytes) {
    room(bytes.length).put(bytes);
    return this;
  }

  public Bytes raw(Bytes32 value) {
    value.putInto(room(Bytes32.SIZE));
    return this;
  }

  public Bytes raw(Address value) {
    return raw(value.toArray());
  }

  public Bytes utf8(String text) {
    return raw(text.getBytes(StandardCharsets.UTF_8));
  }

  public Bytes u8(int value) {
    return number(value, 1);
  }

  public Bytes u16(int value) {
    return number(value, 2);
  }

  public Bytes u32(long value) {
    return number(value, 4);
  }

  public Bytes u40(long value) {
    return number(value, 5);
  }

  /** Appends all 64 bits of the value, treating it as unsigned. */
  public Bytes u64(long value) {
    room(Long.BYTES).putLong(value);
    return this;
  }

  public Bytes u96(BigInteger value) {
    return unsigned(value, 12);
  }

  public Bytes u256(BigInteger value) {
    return unsigned(value, 32);
  }

  public Bytes f32(float value) {
    return number(Float.floatToIntBits(value) & 0xffffffffL, 4);
  }

  private Bytes number(long value, int width) {
    if (value < 0 || value >>> (8 * width) != 0) {
      throw new ProtocolException(
          "OUT_OF_RANGE", "an unsigned number of " + 8 * width + " bits", value);
    }
    for (int shift = 8 * (width - 1); shift >= 0; shift -= 8) {
      room(1).put((byte) (value >>> shift));
    }
    return this;
  }

  private Bytes unsigned(BigInteger value, int width) {
    if (value.signum() < 0 || value.bitLength() > 8 * width) {
      throw new ProtocolException(
          "OUT_OF_RANGE", "an unsigned number of " + 8 * width + " bits", value);
    }
    byte[] magnitude = value.toByteArray();
    int skip = Math.max(0, magnitude.length - width);
    int length = magnitude.length - skip;
    room(width).put(new byte[width - length]).put(magnitude, skip, length);
    return this;
  }

  private ByteBuffer room(int length) {
    if (out.remaining() < length) {
      int needed = Math.addExact(out.position(), length);
      out = ByteBuffer.allocate(Math.max(needed, 2 * out.capacity())).put(out.flip());
    }
    return out;
  }

  public Bytes clear() {
    out.clear();
    return this;
  }

  public void feed(MessageDigest digest) {
    digest.update(out.array(), 0, out.position());
  }

  public int size() {
    return out.position();
  }

  public byte[] toArray() {
    return Arrays.copyOf(out.array(), out.position());
  }
}
