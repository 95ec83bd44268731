package network.assay.oracle.tools.storage;

import java.util.List;
import network.assay.contracts.protocol.Address;
import network.assay.contracts.protocol.telemetry.Schedule;
import network.assay.contracts.service.measure.SponsoredFile;
import network.assay.contracts.service.measure.SponsoredFiles;
import network.assay.contracts.service.wallet.Chain;
import network.assay.oracle.tools.rewards.RewardsCommand;
import picocli.CommandLine.Command;

/** The {@code assay storage} command. */
@Command(
    name = "storage",
    description =
        "Pay devices to keep a file, see which of them pass the oracles' tests, and fetch it back.",
    subcommands = {AddCommand.class, ListCommand.class, FetchCommand.class})
public final class StorageCommand {
  private static final long POLL_MS = 20_000;
  private static final long POLL_MIN_MS = 500;

  /** Returns the files that the sponsor pays for, oldest first. */
  static List<SponsoredFile> filesOf(Chain chain, Address sponsor) {
    SponsoredFiles files = new SponsoredFiles(RewardsCommand.calls(chain));
    files.refresh();
    return files.all().stream()
        .filter(file -> file.sponsorship().sponsor().equals(sponsor))
        .toList();
  }

  /** Waits before the next poll of the oracles or the chain. Returns false if interrupted. */
  public static boolean pause(Schedule schedule) {
    try {
      Thread.sleep(Math.max(POLL_MIN_MS, schedule.scaleMs(POLL_MS)));
      return true;
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
