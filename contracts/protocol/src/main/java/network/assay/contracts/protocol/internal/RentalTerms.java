package network.assay.contracts.protocol.internal;

import java.math.BigInteger;
import java.util.List;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.PersonalMessage;

/**
 * What a rental's consumer, coordinator and device agree on. See docs/design/protocol/rentals.md.
 */
public final class RentalTerms {
  /** The variable with the hash of the token that controls the rental. */
  public static final String ACCESS = "ASSAY_ACCESS";

  /** The variable with the hash of the token that controls its volume. */
  public static final String VOLUME = "ASSAY_VOLUME";

  /** The variable with the bytes of files for which the coordinator must reserve space. */
  public static final String VOLUME_SIZE = "ASSAY_VOLUME_SIZE";

  /** The lead of the tranches of a rental that funds ahead, and so the outage that it outlasts. */
  public static final int FUNDED_AHEAD_S = 7_200;

  /** How long after its job's close a device keeps a last snapshot that it could not send. */
  public static final int UNSENT_KEPT_S = 24 * 3_600;

  /** Each voucher pays for this much more time than the one before. */
  public static final int VOUCHER_S = 60;

  /** The escrow grows by at most this much time at once. */
  public static final int TRANCHE_S = 3_600;

  /** A tranche can be paid in this long before the escrow runs out. */
  public static final int TRANCHE_LEAD_S = 900;

  public static final int TIME_MAX_S = 31 * 24 * 3_600;

  /** The most vouchers, and the most tranches, in one request. */
  public static final int BATCH_MAX = 1_000;

  /** A client signs for this long before it has logged in and seen the machine. */
  public static final int UNSEEN_S = 300;

  /** How long a rental's programs have after SIGTERM. */
  public static final int GRACE_S = 30;

  /** What a device reports after a snapshot that worked. */
  public static final String SAVED = "The volume is saved.";

  /** How a device's report of a failed snapshot begins. */
  public static final String CANNOT_SAVE = "The volume cannot be saved: ";

  /** What a device reports when it has given up the last snapshot. */
  public static final String NOT_SAVED =
      "The changes since the volume's last snapshot were not saved.";

  /** What a device reports when a rental's escrow has run out. */
  public static final String TIME_OVER = "Its paid time is over.";

  /** What a device reports while interruptible rentals make room for this one. */
  public static final String WAITING =
      "Waiting for an interruptible rental to end. This time is not billed.";

  /**
   * The command of a rental that has none of its own. The shell waits for every orphan, as the
   * first process of a container must.
   */
  public static final List<String> IDLE =
      List.of("/bin/sh", "-c", "while :; do sleep 3600 & wait; done");

  /** Begins a local folder's name in a volume. In Compose, data and ./data are two places. */
  public static final String FOLDER_PREFIX = "folder.";

  private RentalTerms() {}

  /** How long before the escrow runs out its next tranche can be paid in. */
  public static int leadS(boolean fundsAhead) {
    return fundsAhead ? FUNDED_AHEAD_S : TRANCHE_LEAD_S;
  }

  /** What vouchers pay for a second. The escrow is always funded at the offer's price. */
  public static BigInteger paidPerSecond(BigInteger offered, boolean interruptible) {
    return interruptible ? offered.add(BigInteger.ONE).divide(BigInteger.TWO) : offered;
  }

  /** The highest price of an offer for which vouchers pay no more than this for a second. */
  public static BigInteger offeredMax(BigInteger paidMax, boolean interruptible) {
    return interruptible ? paidMax.multiply(BigInteger.TWO) : paidMax;
  }

  /** What a device reports when a rental's command has ended by itself. */
  public static String exited(int code) {
    return "Its command exited with " + code + ".";
  }

  /** The warning for a volume whose files exceed its reserved size. */
  public static String outgrown(long bytes, long sizeBytes) {
    return ("The volume has %d MiB of files, but space is reserved for %d MiB, so its snapshots can fail. "
            + "Delete files, or run: assay rent volume NAME --size SIZE")
        .formatted(Math.ceilDiv(bytes, 1 << 20), sizeBytes >> 20);
  }

  /** What a specification says of a token. */
  public static String hash(String token) {
    return Keccak.hashUtf8(token).hex();
  }

  /** What a device signs to vouch for a rental's SSH host key. */
  public static Bytes32 hostKeyDigest(Bytes32 orderHash, String hostKey) {
    return PersonalMessage.digest(
        "Assay: the order %s has the SSH host key %s".formatted(orderHash.hex(), hostKey));
  }

  public static boolean isHostKey(String text) {
    return text.matches("ssh-ed25519 [A-Za-z0-9+/]{68}");
  }
}
