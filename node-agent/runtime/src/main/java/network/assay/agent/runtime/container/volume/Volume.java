package network.assay.agent.runtime.container.volume;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import network.assay.agent.execute.container.SandboxException;
import network.assay.agent.runtime.container.host.Commands;
import network.assay.agent.runtime.container.host.RunFolder;
import network.assay.contracts.protocol.internal.RentalTerms;
import network.assay.contracts.support.AtomicWriter;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Takes the snapshots of a rental's volume, and prunes those that the same rental has replaced. */
final class Volume {
  private static final Logger LOG = LoggerFactory.getLogger(Volume.class);

  /** restic's exit code for a snapshot from which files vanished while it ran. */
  private static final int INCOMPLETE = 3;

  /** The store's answer to a file that does not fit. Up to release 0.5.0, it is 409. */
  private static final Pattern NO_ROOM = Pattern.compile("\\((403|409)\\)");

  /** A snapshot of a running machine may hold a half-written file, so the one before it stays. */
  private static final int KEPT_WHILE_RUNNING = 2;

  private final Restic restic;
  private final RunFolder folder;

  Volume(Restic restic) {
    this.restic = restic;
    this.folder = restic.folder();
  }

  /** Takes a snapshot in each interval, until the returned thread is interrupted. */
  Thread follow(Duration interval) {
    return Thread.ofVirtual().name("volume-" + folder.run()).start(() -> repeat(interval));
  }

  private void repeat(Duration interval) {
    Thread gauge = Thread.ofVirtual().name("volume-size").start(new VolumeGauge(folder)::repeat);
    try {
      long nextNs = System.nanoTime() + interval.toNanos();
      while (!Thread.interrupted()) {
        TimeUnit.NANOSECONDS.sleep(nextNs - System.nanoTime());
        nextNs = System.nanoTime() + interval.toNanos();
        Optional<String> _ = snapshot(KEPT_WHILE_RUNNING);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } finally {
      gauge.interrupt();
    }
  }

  /**
   * Takes one snapshot.
   *
   * @param kept how many of this rental's snapshots stay
   * @return why that failed; empty if it worked
   */
  Optional<String> snapshot(int kept) throws InterruptedException {
    try {
      Commands.Answer answer = locking("backup", "--quiet", "--host=assay", tag(), ".");
      Optional<String> failure = failure(answer);
      AtomicWriter.STATE.write(folder.snapshots(), failure.orElse(RentalTerms.SAVED));
      if (restic.access().prunable() && failure.isEmpty()) {
        // The next rental waits for the last snapshot, so that one repacks nothing.
        prune(
            "forget",
            tag(),
            "--keep-last=" + kept,
            "--prune",
            kept == 1 ? "--max-repack-size=1" : "--max-unused=5%");
      } else if (restic.access().prunable() && lacksRoom(answer)) {
        makeRoom();
      }
      return failure;
    } catch (SandboxException | IOException e) {
      LOG.warn("The volume of run {} was not saved: {}", folder.run(), e.getMessage());
      return Optional.of(RentalTerms.CANNOT_SAVE + "the provider's sandbox failed.");
    }
  }

  private String tag() {
    return "--tag=" + folder.run();
  }

  private Optional<String> failure(Commands.Answer answer) {
    if (answer.ok() || answer.exitCode() == INCOMPLETE) {
      return Optional.empty();
    }
    return Optional.of(
        lacksRoom(answer)
            ? RentalTerms.CANNOT_SAVE
                + "it exceeds the storage quota. See assay rent volume --help."
            : RentalTerms.CANNOT_SAVE + restic.cause(answer));
  }

  private static boolean lacksRoom(Commands.Answer answer) {
    return NO_ROOM.matcher(answer.err()).find();
  }

  /** Removes the failed upload and all but one snapshot. Repacking would need room itself. */
  private void makeRoom() throws SandboxException, IOException, InterruptedException {
    prune("forget", tag(), "--keep-last=1");
    prune("prune", "--max-repack-size=1");
  }

  private void prune(String... arguments)
      throws SandboxException, IOException, InterruptedException {
    Commands.Answer answer = locking(arguments);
    if (!answer.ok()) {
      LOG.warn("The volume of run {} was not pruned: {}", folder.run(), restic.cause(answer));
    }
  }

  /** A restic that failed or was killed may have left its lock, which would stop all later ones. */
  private Commands.Answer locking(String... arguments)
      throws SandboxException, IOException, InterruptedException {
    if (Files.exists(folder.resticLock())) {
      Commands.Answer _ = restic.run("unlock", "--remove-all");
    }
    AtomicWriter.STATE.write(folder.resticLock(), "");
    Commands.Answer answer = restic.run(arguments);
    if (answer.ok()) {
      Files.delete(folder.resticLock());
    }
    return answer;
  }
}
