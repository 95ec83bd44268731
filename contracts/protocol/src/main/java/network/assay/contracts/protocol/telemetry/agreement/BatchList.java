package network.assay.contracts.protocol.telemetry.agreement;

import java.util.Arrays;
import java.util.Collection;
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

/**
 * The batches that one oracle accepted for an hour, with its signature.
 *
 * <p>The encoding is {@code hour u64 ‖ ids ‖ signature}. The ids stay encoded in memory, because an
 * oracle holds a list of every member.
 */
public final class BatchList {
  /** A second batch proves a conflict, and a third would add nothing. */
  public static final int PER_SLOT_MAX = 2;

  public static final int IDS_MAX = 1 << 19;

  private static final int FRAME_BYTES = Long.BYTES + Signature.SIZE;

  public static final int BYTES_MAX = FRAME_BYTES + IDS_MAX * BatchId.SIZE;

  private static final StructType TYPE = StructType.of("BatchList(uint64 hour,bytes32 idsHash)");

  private final byte[] bytes;
  private final Bytes32 hash;
  private final long hour;
  private final Address signer;

  private BatchList(byte[] bytes, long hour, Address signer) {
    this.bytes = bytes;
    this.hash = Keccak.hash(bytes);
    this.hour = hour;
    this.signer = signer;
  }

  /** Sorts and signs the ids. */
  public static BatchList sign(
      long hour, Collection<BatchId> ids, Eip712Domain domain, Function<Bytes32, Signature> key) {
    Bytes sorted = Bytes.start();
    ids.stream().sorted().forEach(id -> id.writeTo(sorted));
    byte[] body = sorted.toArray();
    Signature signature = key.apply(digest(hour, body, domain));
    return decode(Bytes.start().u64(hour).raw(body).raw(signature.toArray()).toArray(), domain);
  }

  /**
   * Checks the order of the ids and recovers the signer.
   *
   * @throws ProtocolException if the bytes are not a canonical, signed list
   */
  public static BatchList decode(byte[] bytes, Eip712Domain domain) {
    int idBytes = bytes.length - FRAME_BYTES;
    if (idBytes < 0 || idBytes % BatchId.SIZE != 0 || bytes.length > BYTES_MAX) {
      throw malformed("at most " + IDS_MAX + " whole ids", bytes.length + " bytes");
    }
    ByteReader in = new ByteReader(bytes);
    long hour = in.u64();
    byte[] ids = in.raw(idBytes);
    Address signer =
        Secp256k1.recover(digest(hour, ids, domain), Signature.of(in.raw(Signature.SIZE)))
            .orElseThrow(() -> malformed("a valid signature", "an invalid one"));
    BatchList list = new BatchList(bytes.clone(), hour, signer);
    list.requireCanonical();
    return list;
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

  private static Bytes32 digest(long hour, byte[] ids, Eip712Domain domain) {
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
    return (bytes.length - FRAME_BYTES) / BatchId.SIZE;
  }

  public BatchId get(int index) {
    int from = Long.BYTES + index * BatchId.SIZE;
    return BatchId.read(new ByteReader(Arrays.copyOfRange(bytes, from, from + BatchId.SIZE)));
  }

  public byte[] encode() {
    return bytes.clone();
  }
}
