package network.assay.contracts.protocol.work;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ProtocolException;

/**
 * Streams the sampled rows of a matrix job, which can be large: three rounds of 128 rows are 25 MB
 * at n = 16,384.
 *
 * <p>Sampled rounds appear in ascending order. Each starts with {@code u32 round ‖ root ‖ path}.
 * Except in round 0, {@code root ‖ path} of the previous round follows. Then each sampled row
 * appears in ascending order as {@code u32 row ‖ path ‖ n × int32}. A path is {@code u8 count ‖
 * hashes}, bottom up. The reader knows the sample, so no round or row counts are written.
 */
public final class MatrixOpening {
  private static final int PATH_MAX = 32;

  private MatrixOpening() {}

  /**
   * The header of a sampled round.
   *
   * @param root this round's root and its proof
   * @param previous the previous round's root and its proof, from which this round's seed is
   *     derived; a placeholder in round 0, which uses the commitment's seed
   */
  public record Round(int round, Proved root, Proved previous) {
    /** The placeholder for the previous round of round 0. */
    public static final Proved NOBODY = new Proved(Bytes32.ZERO, List.of());
  }

  /** A round's Merkle root, and the proof that the WorkCommit's workRoot includes it. */
  public record Proved(Bytes32 root, List<Bytes32> path) {
    public Proved {
      path = List.copyOf(path);
    }
  }

  /**
   * A sampled row of the product.
   *
   * @param path the Merkle proof from the row's root to the round's root
   * @param entries the row's n entries
   */
  @SuppressWarnings("ArrayRecordComponent") // The arrays are large, and never compared.
  public record Row(int row, List<Bytes32> path, int[] entries) {
    public Row {
      path = List.copyOf(path);
    }
  }

  public static void write(DataOutputStream out, Round round) throws IOException {
    out.writeInt(round.round());
    proved(out, round.root());
    if (round.round() > 0) {
      proved(out, round.previous());
    }
  }

  public static void write(DataOutputStream out, Row row) throws IOException {
    out.writeInt(row.row());
    path(out, row.path());
    byte[] entries = new byte[row.entries().length * Integer.BYTES];
    ByteBuffer.wrap(entries).asIntBuffer().put(row.entries());
    out.write(entries);
  }

  private static void proved(DataOutputStream out, Proved proved) throws IOException {
    out.write(proved.root().toArray());
    path(out, proved.path());
  }

  private static void path(DataOutputStream out, List<Bytes32> path) throws IOException {
    out.writeByte(path.size());
    for (Bytes32 hash : path) {
      out.write(hash.toArray());
    }
  }

  /**
   * Reads the header of round {@code want}.
   *
   * @throws ProtocolException if a different round is next or the input is truncated
   */
  public static Round readRound(DataInputStream in, int want) throws IOException {
    try {
      requireNumber("round", in.readInt(), want);
      Proved root = proved(in);
      return new Round(want, root, want > 0 ? proved(in) : Round.NOBODY);
    } catch (EOFException e) {
      throw new ProtocolException("TRUNCATED", "round " + want, "the end of the opening");
    }
  }

  /**
   * Reads row {@code want}.
   *
   * @param n the number of entries in a row
   * @throws ProtocolException if a different row is next or the input is truncated
   */
  public static Row readRow(DataInputStream in, int want, int n) throws IOException {
    try {
      requireNumber("row", in.readInt(), want);
      List<Bytes32> path = path(in);
      byte[] bytes = in.readNBytes(n * Integer.BYTES);
      if (bytes.length < n * Integer.BYTES) {
        throw new EOFException();
      }
      int[] entries = new int[n];
      ByteBuffer.wrap(bytes).asIntBuffer().get(entries);
      return new Row(want, path, entries);
    } catch (EOFException e) {
      throw new ProtocolException("TRUNCATED", "row " + want, "the end of the opening");
    }
  }

  public static void readEnd(DataInputStream in) throws IOException {
    if (in.read() >= 0) {
      throw new ProtocolException("TRAILING_BYTES", "none", "more after the last row");
    }
  }

  private static void requireNumber(String what, int got, int want) {
    if (got != want) {
      throw new ProtocolException(
          "OPENING_WITHHELD", what + " " + want, what + " " + Integer.toUnsignedString(got));
    }
  }

  private static Proved proved(DataInputStream in) throws IOException {
    return new Proved(hash(in), path(in));
  }

  private static List<Bytes32> path(DataInputStream in) throws IOException {
    int count = in.readUnsignedByte();
    if (count > PATH_MAX) {
      throw new ProtocolException("TOO_LONG", PATH_MAX + " steps", count);
    }
    List<Bytes32> path = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      path.add(hash(in));
    }
    return path;
  }

  private static Bytes32 hash(DataInputStream in) throws IOException {
    byte[] hash = new byte[Bytes32.SIZE];
    in.readFully(hash);
    return Bytes32.of(hash);
  }
}
