package network.assay.contracts.protocol;

import java.math.BigInteger;
import java.nio.ByteBuffer;

/** An immutable 32-byte value, such as a hash, a Merkle root or a salt. */
public final class Bytes32 implements Comparable<Bytes32> {
  public static final int SIZE = 32;
  public static final Bytes32 ZERO = of(new byte[SIZE]);

  // The value is stored as four big-endian longs instead of an array, to save memory and time: an
  // oracle holds and compares millions of these values.
  private final long w0;
  private final long w1;
  private final long w2;
  private final long w3;

  private Bytes32(byte[] source, int offset) {
    ByteBuffer in = ByteBuffer.wrap(source);
    w0 = in.getLong(offset);
    w1 = in.getLong(offset + 8);
    w2 = in.getLong(offset + 16);
    w3 = in.getLong(offset + 24);
  }

  public static Bytes32 of(byte[] bytes) {
    if (bytes.length != SIZE) {
      throw new ProtocolException("WRONG_LENGTH", "32 bytes", bytes.length);
    }
    return new Bytes32(bytes, 0);
  }

  public static Bytes32 of(byte[] source, int offset) {
    if (offset < 0 || source.length - offset < SIZE) {
      throw new ProtocolException("WRONG_LENGTH", "32 bytes from " + offset, source.length);
    }
    return new Bytes32(source, offset);
  }

  public static Bytes32 fromHex(String hex) {
    return of(Hex.decode(hex, SIZE));
  }

  public byte[] toArray() {
    ByteBuffer out = ByteBuffer.allocate(SIZE);
    putInto(out);
    return out.array();
  }

  void putInto(ByteBuffer out) {
    out.putLong(w0).putLong(w1).putLong(w2).putLong(w3);
  }

  /** Returns the bytes as an unsigned big-endian number. */
  public BigInteger toUnsigned() {
    return new BigInteger(1, toArray());
  }

  public boolean isZero() {
    return equals(ZERO);
  }

  public String hex() {
    return Hex.encode(toArray());
  }

  @Override
  public int compareTo(Bytes32 other) {
    int order = Long.compareUnsigned(w0, other.w0);
    order = order != 0 ? order : Long.compareUnsigned(w1, other.w1);
    order = order != 0 ? order : Long.compareUnsigned(w2, other.w2);
    return order != 0 ? order : Long.compareUnsigned(w3, other.w3);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Bytes32 that
        && w0 == that.w0
        && w1 == that.w1
        && w2 == that.w2
        && w3 == that.w3;
  }

  @Override
  public int hashCode() {
    return Long.hashCode(((w0 * 31 + w1) * 31 + w2) * 31 + w3);
  }

  @Override
  public String toString() {
    return hex();
  }
}
