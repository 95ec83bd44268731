package network.assay.coordinator.app.store;

import java.math.BigInteger;
import java.sql.Array;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Offer;
import network.assay.contracts.protocol.Signature;

/** Stores signed offers: each device's current ones, and those that jobs were matched with. */
public final class Offers {
  private Offers() {}

  /** A device's current offer. The name, models and node claims are unverified. */
  public record Standing(
      Bytes32 offerHash,
      Offer offer,
      Signature signature,
      String name,
      Set<Bytes32> models,
      NodeClaims says) {
    public Standing {
      models = Set.copyOf(models);
    }

    public Standing(
        Bytes32 offerHash, Offer offer, Signature signature, String name, Set<Bytes32> models) {
      this(offerHash, offer, signature, name, models, NodeClaims.NOTHING);
    }
  }

  public record Signed(Offer offer, Signature signature) {}

  private static Standing standing(ResultSet row) throws SQLException {
    Array models = row.getArray(5);
    return new Standing(
        Bytes32.of(row.getBytes(1)),
        Offer.fromWords(row.getBytes(2)),
        Signature.of(row.getBytes(3)),
        row.getString(4),
        Arrays.stream((byte[][]) models.getArray())
            .map(Bytes32::of)
            .collect(Collectors.toUnmodifiableSet()),
        HardwareText.says(row.getString(6)));
  }

  public static List<Standing> all(Transaction tx) {
    return tx.sql(
            "SELECT offer_hash, words, signature, name, models, hardware FROM offers ORDER BY device")
        .query((row, _) -> standing(row))
        .list();
  }

  public static Optional<Standing> of(Transaction tx, Address device, int unit) {
    return tx.sql(
            "SELECT offer_hash, words, signature, name, models, hardware FROM offers"
                + " WHERE device=? AND unit=?",
            device,
            unit)
        .query((row, _) -> standing(row))
        .optional();
  }

  /**
   * Stores the offer, replacing the device's previous offer with the same pricing unit.
   *
   * @return false if the stored offer has a higher nonce, and is therefore kept
   */
  public static boolean put(Transaction tx, Standing standing, long nowMs) {
    byte[][] models =
        standing.models().stream().sorted().map(Bytes32::toArray).toArray(byte[][]::new);
    return tx.sql(
                "INSERT INTO offers(offer_hash, device, words, signature, name, models, nonce, expiry_s,"
                    + " received_at_ms, hardware, unit) VALUES (?,?,?,?,?,?,?,?,?,?,?)"
                    + " ON CONFLICT (device, unit) DO UPDATE SET"
                    + " offer_hash=excluded.offer_hash, words=excluded.words,"
                    + " signature=excluded.signature, name=excluded.name, models=excluded.models,"
                    + " nonce=excluded.nonce, expiry_s=excluded.expiry_s,"
                    + " received_at_ms=excluded.received_at_ms, hardware=excluded.hardware WHERE offers.nonce<=excluded.nonce",
                standing.offerHash(),
                standing.offer().device(),
                standing.offer().words(),
                standing.signature().toArray(),
                standing.name(),
                models,
                new BigInteger(Long.toUnsignedString(standing.offer().nonce())),
                standing.offer().expiry(),
                nowMs,
                HardwareText.of(standing.says()),
                standing.offer().unit())
            .update()
        == 1;
  }

  /** Deletes this pricing unit's expired offers, by chain time, and returns their hashes. */
  public static List<Bytes32> dropExpired(Transaction tx, int unit, long nowS) {
    return tx.sql("DELETE FROM offers WHERE expiry_s<? AND unit=? RETURNING offer_hash", nowS, unit)
        .query((row, _) -> Bytes32.of(row.getBytes(1)))
        .list();
  }

  public static void drop(Transaction tx, Bytes32 offerHash) {
    tx.sql("DELETE FROM offers WHERE offer_hash=?", offerHash).update();
  }

  /** Stores a copy of a job's offer, which remains after the device replaces the offer. */
  public static void keepJoined(
      Transaction tx, Bytes32 offerHash, Offer offer, Signature signature) {
    tx.sql(
            "INSERT INTO joined_offers(offer_hash, words, signature) VALUES (?,?,?)"
                + " ON CONFLICT DO NOTHING",
            offerHash,
            offer.words(),
            signature.toArray())
        .update();
  }

  public static Optional<Signed> joined(Transaction tx, Bytes32 offerHash) {
    return tx.sql("SELECT words, signature FROM joined_offers WHERE offer_hash=?", offerHash)
        .query(
            (row, _) -> new Signed(Offer.fromWords(row.getBytes(1)), Signature.of(row.getBytes(2))))
        .optional();
  }
}
