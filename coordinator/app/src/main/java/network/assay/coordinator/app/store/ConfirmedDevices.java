package network.assay.coordinator.app.store;

import java.util.List;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;

/** Stores the currently valid confirmations of devices' classes by the oracles. */
public final class ConfirmedDevices {
  private ConfirmedDevices() {}

  /**
   * The oracles' confirmation of a device's GPU class by a challenge. In each slot (a fixed
   * period), devices are drawn at random to repeat the challenge.
   *
   * @param slotS the length of a slot in seconds
   * @param slot the slot of the challenge on which the confirmation is based
   * @param seenSlot the last slot that has been checked for a missed challenge
   */
  public record Confirmed(
      Address device, Bytes32 deviceClass, long slotS, long slot, long seenSlot) {}

  /** Stores a confirmation, unless the device already has a later one. */
  public static void put(Transaction tx, Confirmed confirmed) {
    tx.sql(
            "INSERT INTO confirmed_devices AS old (device, device_class, slot_s, slot, seen_slot)"
                + " VALUES (?,?,?,?,?) ON CONFLICT (device) DO UPDATE SET"
                + " device_class=excluded.device_class, slot_s=excluded.slot_s, slot=excluded.slot,"
                + " seen_slot=excluded.seen_slot, excused_by=NULL"
                + " WHERE old.slot*old.slot_s < excluded.slot*excluded.slot_s",
            confirmed.device(),
            confirmed.deviceClass(),
            confirmed.slotS(),
            confirmed.slot(),
            confirmed.seenSlot())
        .update();
  }

  /**
   * Returns whether the oracles have confirmed the device's GPU class. If the device missed a
   * challenge because of a rental (see {@link #excuse}), returns false until that rental ends.
   */
  public static boolean has(Transaction tx, Address device, Bytes32 deviceClass) {
    return tx.sql(
            "SELECT 1 FROM confirmed_devices c WHERE device=? AND device_class=? AND NOT EXISTS"
                + " (SELECT 1 FROM attempts WHERE job_id=c.excused_by AND NOT vacated AND NOT settled)",
            device,
            deviceClass)
        .query((row, _) -> row.getInt(1))
        .optional()
        .isPresent();
  }

  /**
   * Returns the confirmations that are due to be checked for a missed challenge.
   *
   * @param nowS the chain's time
   * @param graceSlots the number of slots to wait after a slot's end before checking it
   */
  public static List<Confirmed> due(Transaction tx, long nowS, long graceSlots, int max) {
    return tx.sql(
            "SELECT device, device_class, slot_s, slot, seen_slot FROM confirmed_devices"
                + " WHERE seen_slot < ?/slot_s - 1 - ? ORDER BY device LIMIT ?",
            nowS,
            graceSlots,
            max)
        .query((row, _) ->
            new Confirmed(
                Address.of(row.getBytes(1)),
                Bytes32.of(row.getBytes(2)),
                row.getLong(3),
                row.getLong(4),
                row.getLong(5)))
        .list();
  }

  /** Records that the device missed no challenge up to and including {@code upToSlot}. */
  public static void seen(Transaction tx, Confirmed confirmed, long upToSlot) {
    tx.sql(
            "UPDATE confirmed_devices SET seen_slot=? WHERE device=? AND slot=?",
            upToSlot,
            confirmed.device(),
            confirmed.slot())
        .update();
  }

  /**
   * Renews a confirmation although its device missed a challenge, if the device was rented out at
   * the time. Only one rental is accepted as an excuse per confirmation. Otherwise a provider could
   * keep a device confirmed forever by renting it to itself.
   *
   * @return false if the device had no such rental
   */
  public static boolean excuse(
      Transaction tx, Confirmed confirmed, long upToSlot, long rentedSinceMs) {
    return tx.sql(
                "UPDATE confirmed_devices c SET slot=?, seen_slot=?, excused_by=r.job_id"
                    + " FROM attempts a JOIN rentals r USING (job_id)"
                    + " WHERE c.device=? AND c.slot=? AND a.device=c.device AND r.seen_ms>=?"
                    + " AND r.job_id=coalesce(c.excused_by, r.job_id)",
                upToSlot,
                upToSlot,
                confirmed.device(),
                confirmed.slot(),
                rentedSinceMs)
            .update()
        > 0;
  }

  /** Deletes this confirmation, but not a later one of the same device. */
  public static void drop(Transaction tx, Confirmed confirmed) {
    tx.sql(
            "DELETE FROM confirmed_devices WHERE device=? AND slot=?",
            confirmed.device(),
            confirmed.slot())
        .update();
  }
}
