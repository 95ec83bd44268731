package network.assay.contracts.protocol.telemetry.agreement;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.ByteReader;
import network.assay.contracts.protocol.Bytes;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.StructType;
import network.assay.contracts.protocol.telemetry.Measurement;

/**
 * The batches that one oracle accepted for an hour, with its signature.
 *
 * <p>The encoding is {@code hour u64 ‖ ids ‖ signature}, or with measurements {@code 2 u8 ‖ hour
 * u64 ‖ length u32 ‖ ids ‖ measurements ‖ signature}. The ids stay encoded in memory, because an
 * oracle holds a list of every member.
 */
public final class BatchList {
  /** A second batch proves a conflict, and a third would add nothing. */
  public static final int PER_SLOT_MAX = 2;

  public static final int IDS_MAX = 1 << 19;

  private static final int FRAME_BYTES = Long.BYTES + Signature.SIZE;

  public static final int BYTES_MAX = FRAME_BYTES + IDS_MAX * BatchId.SIZE;

  private static final StructType TYPE = StructType.of("BatchList(uint64 hour,bytes32 idsHash)");

  private static final StructType MEASURED_TYPE =
      StructType.of("MeasuredList(uint64 hour,bytes32 idsHash,bytes32 measurementsHash)");

  /** Starts a list with measurements. A list without them starts with its hour's first byte, 0. */
  private static final int MEASURED = 2;

  private static final int MEASURED_HEAD_BYTES = 1 + Long.BYTES + Integer.BYTES;

  private final byte[] bytes;
  private final Bytes32 hash;
  private final long hour;
  private final Address signer;
  private final int size;
  private final List<Measurement> measurements;

  private BatchList(
      byte[] bytes, long hour, Address signer, int size, List<Measurement> measurements) {
    this.bytes = bytes;
    this.hash = Keccak.hash(bytes);
    this.hour = hour;
    this.signer = signer;
    this.size = size;
    this.measurements = measurements;
  }

  /** Sorts and signs the ids. */
  public static BatchList sign(
      long hour, Collection<BatchId> ids, Eip712Domain domain, Function<Bytes32, Signature> key) {
    return sign(hour, ids, List.of(), domain, key);
  }

  /** Sorts and signs the ids and the oracle's own measurements. */
  public static BatchList sign(
      long hour,
      Collection<BatchId> ids,
      Collection<Measurement> measurements,
      Eip712Domain domain,
      Function<Bytes32, Signature> key) {
    Bytes sorted = Bytes.start();
    ids.stream().sorted().forEach(id -> id.writeTo(sorted));
    byte[] body = sorted.toArray();
    Bytes measured = Bytes.start();
    measurements.stream()
        .sorted(Comparator.comparing(Measurement::device))
        .forEach(each -> each.writeTo(measured));
    Signature signature = key.apply(digest(hour, body, measured.toArray(), domain));
    Bytes head =
        measurements.isEmpty()
            ? Bytes.start().u64(hour)
            : Bytes.start().u8(MEASURED).u64(hour).u32(body.length);
    return decode(
        head.raw(body).raw(measured.toArray()).raw(signature.toArray()).toArray(), domain);
  }

  /**
   * Checks the order of the ids and recovers the signer.
   *
   * @throws ProtocolException if the bytes are not a canonical, signed list
   */
  public static BatchList decode(byte[] bytes, Eip712Domain domain) {
    if (bytes.length < FRAME_BYTES) {
      throw notWholeIds(bytes);
    }
    ByteReader in = new ByteReader(bytes);
    boolean isMeasured = bytes[0] == MEASURED;
    if (isMeasured) {
      int _ = in.u8();
    }
    long hour = in.u64();
    long idBytes = isMeasured ? in.u32() : bytes.length - FRAME_BYTES;
    if (idBytes % BatchId.SIZE != 0 || idBytes / BatchId.SIZE > IDS_MAX) {
      throw notWholeIds(bytes);
    }
    byte[] ids = in.raw((int) idBytes);
    byte[] measured = in.raw(in.remaining() - Signature.SIZE);
    Address signer =
        Secp256k1.recover(digest(hour, ids, measured, domain), Signature.of(in.raw(Signature.SIZE)))
            .orElseThrow(() -> malformed("a valid signature", "an invalid one"));
    List<Measurement> measurements = isMeasured ? readMeasurements(measured) : List.of();
    BatchList list =
        new BatchList(bytes.clone(), hour, signer, ids.length / BatchId.SIZE, measurements);
    list.requireCanonical();
    return list;
  }

  private static ProtocolException notWholeIds(byte[] list) {
    return malformed("at most " + IDS_MAX + " whole ids", list.length + " bytes");
  }

  /** There is at least one, so that a list has only one encoding. */
  private static List<Measurement> readMeasurements(byte[] bytes) {
    ByteReader in = new ByteReader(bytes);
    List<Measurement> all = new ArrayList<>(List.of(Measurement.read(in)));
    while (in.remaining() > 0) {
      Measurement next = Measurement.read(in);
      if (all.size() == Measurement.DEVICES_MAX
          || all.getLast().device().compareTo(next.device()) >= 0) {
        throw malformed(
            "at most " + Measurement.DEVICES_MAX + " measured devices, ascending", next.device());
      }
      all.add(next);
    }
    return List.copyOf(all);
  }

  private void requireCanonical() {
    int inSlot = 1;
    for (int i = 1; i < size(); i++) {
      BatchId previous = get(i - 1);
      BatchId id = get(i);
      inSlot = id.sharesSlotWith(previous) ? inSlot + 1 : 1;
      if (previous.compareTo(id) >= 0 || inSlot > PER_SLOT_MAX) {
        throw malformed("ascending ids, at most two for a device and slot", id);
      }
    }
  }

  private static Bytes32 digest(long hour, byte[] ids, byte[] measurements, Eip712Domain domain) {
    if (measurements.length > 0) {
      byte[] words = MEASURED_TYPE.encode(hour, Keccak.hash(ids), Keccak.hash(measurements));
      return domain.digest(Keccak.hash(MEASURED_TYPE.typeHash().toArray(), words));
    }
    return domain.digest(
        Keccak.hash(TYPE.typeHash().toArray(), TYPE.encode(hour, Keccak.hash(ids))));
  }

  private static ProtocolException malformed(String expected, Object actual) {
    return new ProtocolException("MALFORMED_BATCH_LIST", expected, actual);
  }

  public long hour() {
    return hour;
  }

  public Address signer() {
    return signer;
  }

  /** The hash of the encoding, by which a manifest names this list. */
  public Bytes32 hash() {
    return hash;
  }

  public int size() {
    return size;
  }

  /** Ordered by device. */
  public List<Measurement> measurements() {
    return measurements;
  }

  public BatchId get(int index) {
    int from = (measurements.isEmpty() ? Long.BYTES : MEASURED_HEAD_BYTES) + index * BatchId.SIZE;
    return BatchId.read(new ByteReader(Arrays.copyOfRange(bytes, from, from + BatchId.SIZE)));
  }

  public byte[] encode() {
    return bytes.clone();
  }
}
