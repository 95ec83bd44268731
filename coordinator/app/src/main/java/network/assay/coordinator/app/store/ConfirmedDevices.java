package network.assay.coordinator.app.store;

import java.util.List;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;

/** Devices whose class oracles confirmed; what is here counts. */
public final class ConfirmedDevices {
  private ConfirmedDevices() {}

  /**
   * A confirmation.
   *
   * @param slotS seconds from one challenge of the class to the next
   * @param slot of the challenge that it rests on
   * @param seenSlot up to here the device was drawn in none since
   */
  public record Confirmed(
      Address device, Bytes32 deviceClass, long slotS, long slot, long seenSlot) {}

  /** Keeps a confirmation, but not in place of a later one. */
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
   * Whether the device is confirmed as one of this class. An excused one is only after its rental.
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
   * Those for which a slot has passed that was not looked at.
   *
   * @param nowS chain time
   * @param graceSlots a slot is looked at so many slots after its end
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

  /** Effects: the confirmation stands, and slots up to this one are not looked at again. */
  public static void seen(Transaction tx, Confirmed confirmed, long upToSlot) {
    tx.sql(
            "UPDATE confirmed_devices SET seen_slot=? WHERE device=? AND slot=?",
            upToSlot,
            confirmed.device(),
            confirmed.slot())
        .update();
  }

  /**
   * Keeps a confirmation whose device has missed a challenge during a rental. One rental can do
   * that for each passed challenge, or a provider could keep any key confirmed by renting from
   * itself.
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

  /** Effects: this confirmation is gone; a later one stays. */
  public static void drop(Transaction tx, Confirmed confirmed) {
    tx.sql(
            "DELETE FROM confirmed_devices WHERE device=? AND slot=?",
            confirmed.device(),
            confirmed.slot())
        .update();
  }
}
