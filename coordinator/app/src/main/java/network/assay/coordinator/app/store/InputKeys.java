package network.assay.coordinator.app.store;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Optional;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Signature;
import network.assay.contracts.protocol.content.InputKey;

/** Stores the devices' public keys for sealing inputs, with their attestation evidence. */
public final class InputKeys {
  /** The most keys kept per device. Keys are renewed hourly, and their evidence is large. */
  private static final int OF_DEVICE_MAX = 4;

  private InputKeys() {}

  /**
   * A device's input key with its signature and evidence, which the consumer verifies.
   *
   * @param evidence one byte for the TEE family, followed by the attestation package, as in section
   *     12 of an evidence bundle; a single zero byte if there is no evidence
   */
  @SuppressWarnings("ArrayRecordComponent") // The record is never compared.
  public record Published(Bytes32 digest, InputKey key, Signature signature, byte[] evidence) {}

  /** Stores a key if it is new, and keeps only the device's {@code OF_DEVICE_MAX} newest keys. */
  public static void put(Transaction tx, Published published) {
    InputKey key = published.key();
    tx.sql(
            "INSERT INTO input_keys(digest, device, words, signature, evidence, valid_until_s)"
                + " VALUES (?,?,?,?,?,?) ON CONFLICT DO NOTHING",
            published.digest(),
            key.device(),
            key.words(),
            published.signature().toArray(),
            published.evidence(),
            key.validUntil())
        .update();
    tx.sql(
            "DELETE FROM input_keys WHERE device=? AND digest NOT IN"
                + " (SELECT digest FROM input_keys WHERE device=? ORDER BY valid_until_s DESC LIMIT "
                + OF_DEVICE_MAX
                + ")",
            key.device(),
            key.device())
        .update();
  }

  private static Published published(ResultSet row) throws SQLException {
    return new Published(
        Bytes32.of(row.getBytes(1)),
        InputKey.fromWords(row.getBytes(2)),
        Signature.of(row.getBytes(3)),
        row.getBytes(4));
  }

  /** Returns the device's key with the latest expiry. */
  public static Optional<Published> newest(Transaction tx, Address device) {
    return tx.sql(
            "SELECT digest, words, signature, evidence FROM input_keys WHERE device=?"
                + " ORDER BY valid_until_s DESC LIMIT 1",
            device)
        .query((row, _) -> published(row))
        .optional();
  }

  public static Optional<Published> find(Transaction tx, Bytes32 digest) {
    return tx.sql(
            "SELECT digest, words, signature, evidence FROM input_keys WHERE digest=?", digest)
        .query((row, _) -> published(row))
        .optional();
  }
}
