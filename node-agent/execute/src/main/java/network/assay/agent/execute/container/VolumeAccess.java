package network.assay.agent.execute.container;

/**
 * What the coordinator tells a rental about its volume.
 *
 * @param token the rental's password at the store
 * @param snapshot the one that the store received last; empty for a new volume. A snapshot's own
 *     time is not used, because an earlier provider could have set it in the future.
 * @param prunable whether the store lets a device delete its own uploads, and skip damaged ones
 */
public record VolumeAccess(String token, String snapshot, boolean prunable) {
  public static final VolumeAccess NONE = new VolumeAccess("", "", false);

  public VolumeAccess {
    if (!token.matches("([0-9a-f]{64})?") || !snapshot.matches("([0-9a-f]{64})?")) {
      throw new IllegalArgumentException("A volume's token and snapshot must be hexadecimal.");
    }
  }

  @Override
  public String toString() {
    return "VolumeAccess[" + snapshot + "]";
  }
}
