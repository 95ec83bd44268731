package network.assay.contracts.protocol.telemetry;

import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.ByteReader;
import network.assay.contracts.protocol.Bytes;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Eip712Domain;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.Signature;

/**
 * One device's readings for one slot, as they travel by HTTP or MQTT: {@code version(1) ‖
 * device(20) ‖ classFileHash(32) ‖ slot(8) ‖ beacon(32) ‖ signature(65) ‖ length(4) ‖ payload ‖
 * length(4) ‖ proofs}. The two hashes in {@link Readings} are computed from the content.
 */
public final class SignedBatch {
  private static final int VERSION = 1;
  private static final int FRAME_BYTES = 166;

  public static final int BYTES_MAX = FRAME_BYTES + Senml.BYTES_MAX + Proofs.BYTES_MAX;

  private final Readings readings;
  private final Signature signature;
  private final byte[] payload;
  private final Proofs proofs;

  private SignedBatch(Readings readings, Signature signature, byte[] payload, Proofs proofs) {
    this.readings = readings;
    this.signature = signature;
    this.payload = payload;
    this.proofs = proofs;
  }

  public static SignedBatch sign(
      Eip712Domain domain,
      Secp256k1.PrivateKey key,
      Bytes32 classFileHash,
      long slot,
      Bytes32 beacon,
      byte[] payload,
      Proofs proofs) {
    Senml.requireSize(payload);
    Bytes32 proofsHash = Keccak.hash(proofs.encode());
    Readings readings =
        new Readings(key.address(), classFileHash, slot, beacon, Keccak.hash(payload), proofsHash);
    return new SignedBatch(readings, readings.sign(domain, key), payload.clone(), proofs);
  }

  /** Checks the framing and the sizes, but neither the signature nor the payload. */
  public static SignedBatch decode(byte[] bytes) {
    ByteReader in = new ByteReader(bytes);
    int version = in.u8();
    if (version != VERSION) {
      throw new ProtocolException("UNKNOWN_VERSION", "a batch of version " + VERSION, version);
    }
    Address device = in.address();
    Bytes32 classFileHash = in.bytes32();
    long slot = in.u64();
    Bytes32 beacon = in.bytes32();
    Signature signature = Signature.of(in.raw(Signature.SIZE));
    byte[] payload = in.raw(in.length32(Senml.BYTES_MAX));
    byte[] proofs = in.raw(in.length32(Proofs.BYTES_MAX));
    in.end();
    Readings readings =
        new Readings(
            device, classFileHash, slot, beacon, Keccak.hash(payload), Keccak.hash(proofs));
    return new SignedBatch(readings, signature, payload, Proofs.decode(proofs));
  }

  public byte[] encode() {
    byte[] proofBytes = proofs.encode();
    return Bytes.start(FRAME_BYTES + payload.length + proofBytes.length)
        .u8(VERSION)
        .raw(device())
        .raw(readings.classFileHash())
        .u64(slot())
        .raw(readings.beacon())
        .raw(signature.toArray())
        .u32(payload.length)
        .raw(payload)
        .u32(proofBytes.length)
        .raw(proofBytes)
        .toArray();
  }

  public Readings readings() {
    return readings;
  }

  public Address device() {
    return readings.device();
  }

  public long slot() {
    return readings.slot();
  }

  public Signature signature() {
    return signature;
  }

  public byte[] payload() {
    return payload.clone();
  }

  public Proofs proofs() {
    return proofs;
  }

  /** Identifies the batch. It does not depend on the signature. */
  public Bytes32 digest(Eip712Domain domain) {
    return readings.digest(domain);
  }

  public boolean signedByDevice(Eip712Domain domain) {
    return Secp256k1.recover(digest(domain), signature).filter(device()::equals).isPresent();
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof SignedBatch that
        && readings.equals(that.readings)
        && signature.equals(that.signature);
  }

  @Override
  public int hashCode() {
    return readings.hashCode();
  }
}
