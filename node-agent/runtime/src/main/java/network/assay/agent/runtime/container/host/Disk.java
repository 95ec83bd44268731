package network.assay.agent.runtime.container.host;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import network.assay.agent.execute.container.ContainerLimits;
import network.assay.agent.execute.container.SandboxException;
import network.assay.contracts.support.AtomicWriter;

/**
 * A run's disk: a preallocated file with its own file system, so that the container cannot exceed
 * its limits on bytes and inodes. On a host without loop devices, it is a tmpfs with the same
 * limits.
 */
public final class Disk {
  private static final Duration COMMAND_TIMEOUT = Duration.ofMinutes(1);
  private static final int INODES_RESERVED = 16;
  private static final long METADATA_BYTES = 1 << 20;
  private static final int INODE_BYTES = 256;

  private Disk() {}

  /**
   * Creates and mounts the disk, with folders {@code out} and {@code tmp} owned by that user id.
   */
  public static void mount(RunFolder folder, ContainerLimits limits, int owner)
      throws SandboxException, InterruptedException, IOException {
    if (isMounted(folder.disk())) {
      return;
    }
    Files.createDirectories(folder.disk());
    if (Files.exists(Path.of("/dev/loop-control"))) {
      mountImage(folder, limits);
    } else {
      String options =
          "size=%d,nr_inodes=%d,nosuid,nodev,mode=711"
              .formatted(limits.diskBytes(), limits.filesMax() + INODES_RESERVED);
      String _ =
          Commands.must(
              COMMAND_TIMEOUT,
              "mount",
              "-t",
              "tmpfs",
              "-o",
              options,
              "assay",
              folder.disk().toString());
    }
    for (Path inner : List.of(folder.out(), folder.tmp())) {
      share(inner, owner);
    }
  }

  private static void mountImage(RunFolder folder, ContainerLimits limits)
      throws SandboxException, InterruptedException, IOException {
    Files.deleteIfExists(folder.diskImage());
    String image = folder.diskImage().toString();
    long inodes = limits.filesMax() + (long) INODES_RESERVED;
    // Add room for the file system's metadata, so that the container can use its whole limit.
    long bytes = limits.diskBytes() + METADATA_BYTES + inodes * INODE_BYTES;
    // Preallocate the file, so that the run cannot fail later because the host's disk is full.
    String _ = Commands.must(COMMAND_TIMEOUT, "fallocate", "-l", Long.toString(bytes), image);
    String _ =
        Commands.must(
            COMMAND_TIMEOUT,
            program("mkfs.ext4"),
            "-q",
            "-F",
            "-m",
            "0",
            "-O",
            "^has_journal,^resize_inode",
            "-E",
            "nodiscard,lazy_itable_init=1,root_owner=0:0",
            "-I",
            Integer.toString(INODE_BYTES),
            "-N",
            Long.toString(inodes),
            image);
    String _ =
        Commands.must(
            COMMAND_TIMEOUT, "mount", "-o", "loop,nosuid,nodev", image, folder.disk().toString());
  }

  /**
   * Mounts a disk again after a reboot, and returns whether it is mounted. The file system has no
   * journal, so it is mounted only if it was unmounted cleanly.
   */
  public static boolean remount(RunFolder folder)
      throws SandboxException, InterruptedException, IOException {
    String image = folder.diskImage().toString();
    if (!isMounted(folder.disk())
        && Commands.run(
                Map.of("LC_ALL", "C"), COMMAND_TIMEOUT, List.of(program("dumpe2fs"), "-h", image))
            .out()
            .lines()
            .anyMatch(line -> line.matches("Filesystem state: +clean"))) {
      String _ =
          Commands.must(
              COMMAND_TIMEOUT, "mount", "-o", "loop,nosuid,nodev", image, folder.disk().toString());
    }
    return isMounted(folder.disk());
  }

  private static String program(String name) {
    return Commands.find(name).map(Path::toString).orElse(name);
  }

  public static boolean isMounted(Path folder) throws IOException {
    if (!Files.exists(folder)) {
      return false;
    }
    // The kernel writes a space in a mount point as an octal escape.
    String real = folder.toRealPath().toString().replace(" ", "\\040");
    try (var mounts = Files.lines(Path.of("/proc/self/mounts"))) {
      return mounts.anyMatch(line -> line.split(" ", -1)[1].equals(real));
    }
  }

  /** Returns whether the disk has run out of bytes or inodes. */
  public static boolean isFull(RunFolder folder) throws SandboxException, InterruptedException {
    Commands.Answer inodes =
        Commands.run(
            Map.of(), COMMAND_TIMEOUT, List.of("stat", "-f", "-c", "%d", folder.disk().toString()));
    return lacksBytes(folder) || (inodes.ok() && inodes.out().strip().equals("0"));
  }

  /** Writes a marker file if the disk is full now, since the job may free space before it ends. */
  public static void noteIfFull(RunFolder folder) throws IOException {
    if (lacksBytes(folder) && !Files.exists(folder.diskWasFull())) {
      AtomicWriter.STATE.write(folder.diskWasFull(), "");
    }
  }

  /** Returns whether the disk is almost full. ext4 can refuse a write with 2 MiB still free. */
  private static boolean lacksBytes(RunFolder folder) {
    File disk = folder.disk().toFile();
    return disk.getUsableSpace() < Math.min(disk.getTotalSpace() / 8, 2 << 20);
  }

  /** Creates a folder that belongs to the container's root, and that all its users can write. */
  public static void share(Path folder, int owner) throws IOException {
    Files.createDirectories(folder);
    own(folder, owner, "rwxrwxrwx");
  }

  public static void own(Path path, int owner, String permissions) throws IOException {
    Files.setAttribute(path, "unix:uid", owner);
    Files.setAttribute(path, "unix:gid", owner);
    Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(permissions));
  }

  public static void unmount(RunFolder folder)
      throws SandboxException, InterruptedException, IOException {
    unmount(folder.disk());
    Files.deleteIfExists(folder.disk());
    Files.deleteIfExists(folder.diskImage());
  }

  public static void unmount(Path path) throws SandboxException, InterruptedException, IOException {
    if (isMounted(path)
        && !Commands.run(Map.of(), COMMAND_TIMEOUT, List.of("umount", path.toString())).ok()) {
      String _ = Commands.must(COMMAND_TIMEOUT, "umount", "-l", path.toString());
    }
  }

  public static void bind(Path source, Path target) throws SandboxException, InterruptedException {
    String _ =
        Commands.must(COMMAND_TIMEOUT, "mount", "--bind", source.toString(), target.toString());
  }
}
