package network.assay.coordinator.app.offers;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.ClassProfile;
import network.assay.contracts.protocol.Committee;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.Secp256k1;
import network.assay.contracts.protocol.challenge.ChallengeDraws;
import network.assay.coordinator.app.chain.Chain;
import network.assay.coordinator.app.store.ConfirmedDevices;
import network.assay.coordinator.app.store.ConfirmedDevices.Confirmed;
import network.assay.coordinator.app.store.Database;
import network.assay.oracle.verify.Finding;
import network.assay.oracle.verify.challenge.ClassConfirmation;
import network.assay.oracle.verify.challenge.ClassConfirmation.SignedResult;

/**
 * Which devices a quorum of oracles found to be of their class. A device that is drawn again must
 * answer again: its confirmation ends with the slot after the one that drew it, and in any case
 * with the 18th slot after its challenge. So one card cannot stand for two keys for long: half of
 * the slots in which one of them is drawn draw the other, too, at the same moment.
 */
public final class DeviceConfirmations {
  /** Slots that a device has after the one that draws it, to answer and to tell. */
  private static final long GRACE_SLOTS = 1;

  /** An honest device is drawn in none of so many slots once in 65,536 times. */
  private static final long SLOTS_MAX = 16;

  /** Devices of one round; more wait for the next. */
  private static final int ROUND_MAX = 1_000;

  private final Database database;
  private final Chain chain;
  private final Consumer<Collection<Address>> changed;

  /**
   * @param changed is told whose confirmation came or went
   */
  public DeviceConfirmations(
      Database database, Chain chain, Consumer<Collection<Address>> changed) {
    this.database = database;
    this.chain = chain;
    this.changed = changed;
  }

  /**
   * Takes the oracles' results about a device.
   *
   * @throws ProtocolException naming why they confirm nothing now
   */
  public void take(Address device, ClassProfile profile, List<SignedResult> results) {
    Committee committee = chain.committee(chain.currentEpoch());
    if (results.size() > committee.n()) {
      throw new ProtocolException("TOO_MANY", committee.n() + " results", results.size());
    }
    Finding finding =
        ClassConfirmation.judge(
            committee, chain.deployment().committeeDomain(), profile, device, results);
    if (!finding.holds()) {
      throw new ProtocolException(
          "NOT_CONFIRMED", "results of this committee that confirm a class", finding);
    }
    results.forEach(this::requireSigner);
    Chain.Device known = chain.device(device);
    if (!known.active() || !known.deviceClass().equals(profile.deviceClass())) {
      throw new ProtocolException(
          "WRONG_CLASS",
          "class " + profile.deviceClass() + " of an active device",
          known.deviceClass());
    }
    long slot = results.getFirst().result().slot();
    requireFresh(slot, profile.slotS());
    database.run(tx ->
        ConfirmedDevices.put(
            tx, new Confirmed(device, profile.deviceClass(), profile.slotS(), slot, slot)));
    changed.accept(List.of(device));
  }

  private void requireSigner(SignedResult one) {
    Address signer =
        Secp256k1.recover(
                one.result().digest(chain.deployment().committeeDomain()), one.signature())
            .orElseThrow();
    if (chain.isRemoved(signer)) {
      throw new ProtocolException("REMOVED_ORACLE", "oracles that still sign", signer);
    }
  }

  /** An old word is none: since then the device may have been drawn, and silent. */
  private void requireFresh(long slot, long slotS) {
    long now = slotS == 0 ? Long.MAX_VALUE : chain.nowS() / slotS;
    if (slot < now - GRACE_SLOTS || slot > now + 1) { // our endpoint may be a block behind
      throw new ProtocolException("STALE_CONFIRMATION", "a challenge of slot " + now, slot);
    }
  }

  /** One round: what is not answered for any more is gone. */
  public void step() {
    long nowS = chain.nowS();
    List<Confirmed> due =
        database.transaction(tx -> ConfirmedDevices.due(tx, nowS, GRACE_SLOTS, ROUND_MAX));
    Beacons beacons = new Beacons();
    List<Address> gone = new ArrayList<>();
    for (Confirmed one : due) {
      long last = nowS / one.slotS() - 1 - GRACE_SLOTS;
      boolean stands = last - one.slot() <= SLOTS_MAX && !beacons.isDrawn(one, last);
      database.run(tx -> {
        if (stands) {
          ConfirmedDevices.seen(tx, one, last);
        } else if (!ConfirmedDevices.excuse(tx, one, last, last * one.slotS() * 1_000)) {
          ConfirmedDevices.drop(tx, one);
        }
      });
      if (!stands) {
        gone.add(one.device());
      }
    }
    if (!gone.isEmpty()) {
      changed.accept(gone);
    }
  }

  /** First blocks of slots, each asked for once a round. */
  private final class Beacons {
    private record Slot(long slotS, long number) {}

    private final Map<Slot, Optional<Bytes32>> known = new HashMap<>();

    /** Whether the device was drawn in a slot since, up to the last one. */
    boolean isDrawn(Confirmed one, long last) {
      for (long slot = one.seenSlot() + 1; slot <= last; slot++) {
        long number = slot;
        if (known
            .computeIfAbsent(new Slot(one.slotS(), slot), this::ask)
            .filter(beacon -> ChallengeDraws.isDrawn(beacon, number, one.device()))
            .isPresent()) {
          return true;
        }
      }
      return false;
    }

    /** Empty where the slot had no block: nobody was drawn in it. */
    private Optional<Bytes32> ask(Slot slot) {
      return chain
          .firstBlockFrom(slot.number() * slot.slotS())
          .filter(block -> block.timeS() / slot.slotS() == slot.number())
          .map(Chain.Block::hash);
    }
  }
}
