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
 * Tracks the devices whose GPU class a quorum of oracles has confirmed with a GPU challenge, which
 * is a timed test. In each slot (a fixed period), devices are drawn at random to repeat the test.
 *
 * <p>A confirmation expires one slot after a missed challenge, or at the latest after 18 slots,
 * unless the device was busy with a rental. So one GPU cannot pose as two devices for long: in half
 * of the slots in which one device is challenged, the other is challenged too.
 */
public final class DeviceConfirmations {
  /** The extra time slots in which a challenged device may answer and report the results. */
  private static final long GRACE_SLOTS = 1;

  /**
   * A confirmation's maximum age in slots. The chance that a device is not drawn for a new
   * challenge in this many slots is 1 in 65,536.
   */
  private static final long SLOTS_MAX = 16;

  /** The most devices checked in one step. The rest wait for the next step. */
  private static final int ROUND_MAX = 1_000;

  private final Database database;
  private final Chain chain;
  private final Consumer<Collection<Address>> changed;

  public DeviceConfirmations(
      Database database, Chain chain, Consumer<Collection<Address>> changed) {
    this.database = database;
    this.chain = chain;
    this.changed = changed;
  }

  /**
   * Verifies the oracles' challenge results for a device, and stores the confirmation.
   *
   * @throws ProtocolException if the results are invalid or stale, or do not confirm the class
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

  /** Rejects old results, because the device may have ignored a challenge since then. */
  private void requireFresh(long slot, long slotS) {
    long now = slotS == 0 ? Long.MAX_VALUE : chain.nowS() / slotS;
    // Allow the next slot too, because our RPC node may be a block behind.
    if (slot < now - GRACE_SLOTS || slot > now + 1) {
      throw new ProtocolException("STALE_CONFIRMATION", "a challenge of slot " + now, slot);
    }
  }

  /** Ends the confirmations that are too old, or whose device missed a later challenge. */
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

  /** Caches the hash of each slot's first block for the duration of one step. */
  private final class Beacons {
    private record Slot(long slotS, long number) {}

    private final Map<Slot, Optional<Bytes32>> known = new HashMap<>();

    /**
     * Returns whether the device was drawn for a challenge in any slot after its {@code seenSlot},
     * up to and including {@code last}.
     */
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

    /** Reads the hash of the slot's first block, or returns empty if the slot has no block. */
    private Optional<Bytes32> ask(Slot slot) {
      return chain
          .firstBlockFrom(slot.number() * slot.slotS())
          .filter(block -> block.timeS() / slot.slotS() == slot.number())
          .map(Chain.Block::hash);
    }
  }
}
