package network.assay.contracts.protocol.telemetry;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.ByteReader;
import network.assay.contracts.protocol.Bytes;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.ProtocolException;

/**
 * The evidence in a batch for a grade above signed. Each part may be empty.
 *
 * @param confirmation the oracles' results of a GPU challenge
 * @param payloadHashes the hour's payloads that the attestation covers
 * @param attestation TEE evidence over {@link #reportData}
 */
@SuppressWarnings("ArrayRecordComponent") // Copied in and out, and compared by content.
public record Proofs(byte[] confirmation, List<Bytes32> payloadHashes, byte[] attestation) {
  public static final int BYTES_MAX = 256 * 1024;
  public static final Proofs NONE = new Proofs(new byte[0], List.of(), new byte[0]);

  private static final int LENGTHS_BYTES = 10;

  public Proofs {
    long size =
        LENGTHS_BYTES + confirmation.length + 32L * payloadHashes.size() + attestation.length;
    if (size > BYTES_MAX) {
      throw new ProtocolException("TOO_LONG", "proofs of at most " + BYTES_MAX + " bytes", size);
    }
    confirmation = confirmation.clone();
    payloadHashes = List.copyOf(payloadHashes);
    attestation = attestation.clone();
  }

  /** What a quote must cover. {@code beacon} is that of the batch which carries the quote. */
  public static Bytes32 reportData(Address device, Bytes32 beacon, List<Bytes32> payloadHashes) {
    Bytes out = Bytes.start().utf8("assay/attestation/telemetry/v1").raw(device).raw(beacon);
    payloadHashes.forEach(out::raw);
    return Keccak.hash(out.toArray());
  }

  @Override
  public byte[] confirmation() {
    return confirmation.clone();
  }

  @Override
  public byte[] attestation() {
    return attestation.clone();
  }

  public boolean isEmpty() {
    return confirmation.length == 0 && payloadHashes.isEmpty() && attestation.length == 0;
  }

  /** Empty proofs take no bytes, so that a plain sensor need not know this format. */
  public byte[] encode() {
    if (isEmpty()) {
      return new byte[0];
    }
    Bytes out = Bytes.start().u32(confirmation.length).raw(confirmation).u16(payloadHashes.size());
    payloadHashes.forEach(out::raw);
    return out.u32(attestation.length).raw(attestation).toArray();
  }

  public static Proofs decode(byte[] bytes) {
    if (bytes.length == 0) {
      return NONE;
    }
    ByteReader in = new ByteReader(bytes);
    byte[] confirmation = in.raw(in.length32(BYTES_MAX));
    List<Bytes32> hashes = new ArrayList<>();
    for (int left = in.u16(); left > 0; left--) {
      hashes.add(in.bytes32());
    }
    Proofs proofs = new Proofs(confirmation, hashes, in.raw(in.length32(BYTES_MAX)));
    in.end();
    if (proofs.isEmpty()) {
      throw new ProtocolException("WRONG_LENGTH", "no bytes for empty proofs", bytes.length);
    }
    return proofs;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Proofs that && Arrays.equals(encode(), that.encode());
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(encode());
  }
}
