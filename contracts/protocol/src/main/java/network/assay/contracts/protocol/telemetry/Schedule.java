package network.assay.contracts.protocol.telemetry;

import network.assay.contracts.protocol.ProtocolException;

/**
 * Divides chain time into slots and hours, both numbered from the Unix epoch. A development network
 * shortens them, and every other interval then shrinks with the slot.
 */
public record Schedule(long slotS, long hourS) {
  private static final long DEFAULT_SLOT_S = 300;
  private static final long PERIOD_MIN_MS = 1000;

  public static final Schedule DEFAULT = new Schedule(DEFAULT_SLOT_S, 3600);

  public Schedule {
    if (slotS < 1 || hourS < slotS || hourS % slotS != 0) {
      throw new ProtocolException(
          "OUT_OF_RANGE", "an hour of whole slots", hourS + " s in slots of " + slotS + " s");
    }
  }

  public int slotsPerHour() {
    return Math.toIntExact(hourS / slotS);
  }

  public long slotAt(long timeS) {
    return Math.floorDiv(timeS, slotS);
  }

  public long hourAt(long timeS) {
    return Math.floorDiv(timeS, hourS);
  }

  public long hourOf(long slot) {
    return Math.floorDiv(slot, slotsPerHour());
  }

  public long firstSlot(long hour) {
    return hour * slotsPerHour();
  }

  public long lastSlot(long hour) {
    return firstSlot(hour + 1) - 1;
  }

  public long slotStartS(long slot) {
    return slot * slotS;
  }

  /** The first second after the slot. */
  public long slotEndS(long slot) {
    return slotStartS(slot + 1);
  }

  public long hourStartS(long hour) {
    return hour * hourS;
  }

  /** The first second after the hour. */
  public long hourEndS(long hour) {
    return hourStartS(hour + 1);
  }

  /** Oracles accept a slot's batch until one slot after its end. */
  public long deadlineS(long slot) {
    return slotEndS(slot) + slotS;
  }

  public long hourDeadlineS(long hour) {
    return deadlineS(lastSlot(hour));
  }

  public long beaconAgeMaxS() {
    return 3 * slotS;
  }

  /** The length on this schedule of an interval that is defined for the default one. */
  public long scaleMs(long defaultMs) {
    return Math.max(1, defaultMs * slotS / DEFAULT_SLOT_S);
  }

  /** The inverse of {@link #scaleMs}. */
  public long unscaleMs(long elapsedMs) {
    return elapsedMs * DEFAULT_SLOT_S / slotS;
  }

  /** How often a device of the class must take a reading. */
  public long periodMs(DeviceClass deviceClass) {
    return Math.clamp(scaleMs(deviceClass.periodS() * 1000), PERIOD_MIN_MS, hourS * 1000);
  }
}
