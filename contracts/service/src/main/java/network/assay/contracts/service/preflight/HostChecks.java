package network.assay.contracts.service.preflight;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.rpc.RpcNode;

/** Preflight checks of this machine's free disk space and clock. */
public final class HostChecks {
  private static final long MIB = 1 << 20;

  /** The free space below which the node must not start, because evidence could fill the disk. */
  private static final long DISK_MIB_MIN = 512;

  private static final long DISK_MIB_WANTED = 10_240;

  /** The age of the latest block that causes a warning. It allows several missed 12 s blocks. */
  private static final long HEAD_AGE_S_MAX = 120;

  private static final long BEHIND_S_MAX = 5;

  private HostChecks() {}

  public static Finding disk(Path dataFolder) {
    try {
      Path there = dataFolder.toAbsolutePath();
      while (!Files.exists(there) && there.getParent() != null) {
        there = there.getParent();
      }
      long freeMib = Files.getFileStore(there).getUsableSpace() / MIB;
      String found = freeMib + " MiB are free for " + dataFolder;
      if (freeMib < DISK_MIB_MIN) {
        return Finding.stop(
            "disk", found, "free at least 10 GiB: a node that cannot write stops at once");
      }
      return freeMib < DISK_MIB_WANTED
          ? Finding.look("disk", found, "free at least 10 GiB, or lower retentionS")
          : Finding.good("disk", found);
    } catch (IOException e) {
      return Finding.stop("disk", String.valueOf(e.getMessage()), "make dataFolder writable");
    }
  }

  /** Compares the system clock with the latest block's timestamp, which all nodes share. */
  public static Finding clock(RpcEndpoints rpc) {
    long aheadS =
        System.currentTimeMillis() / 1_000 - rpc.read("the head", RpcNode::head).timestampS();
    if (aheadS < -BEHIND_S_MAX) {
      return Finding.look(
          "clock",
          -aheadS + " s behind the newest block",
          "set it by NTP (systemd-timesyncd or chrony)");
    }
    return aheadS > HEAD_AGE_S_MAX
        ? Finding.look(
            "clock",
            "the newest block is " + aheadS + " s old",
            "set the clock by NTP; if it is correct, the endpoints lag or the chain has stopped")
        : Finding.good("clock", "the newest block is " + aheadS + " s old");
  }
}
