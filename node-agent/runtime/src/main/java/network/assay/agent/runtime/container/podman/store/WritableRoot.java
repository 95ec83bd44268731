package network.assay.agent.runtime.container.podman.store;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import network.assay.agent.execute.container.SandboxException;
import network.assay.agent.runtime.container.host.Commands;
import network.assay.agent.runtime.container.host.ContainerHome;
import network.assay.agent.runtime.container.host.Disk;
import network.assay.agent.runtime.container.host.RunFolder;
import network.assay.agent.runtime.files.StateFiles;
import network.assay.contracts.support.AtomicWriter;

/** Puts the writable layer of a podman container on its run's disk, which limits it. */
public final class WritableRoot {
  /** Docker's defaults, without MKNOD and NET_RAW. A raw socket would bypass the output chain. */
  public static final String CAPABILITIES =
      "CHOWN,DAC_OVERRIDE,FOWNER,FSETID,KILL,SETGID,SETUID,SETPCAP,NET_BIND_SERVICE,SYS_CHROOT,"
          + "AUDIT_WRITE,SETFCAP";

  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private WritableRoot() {}

  /**
   * Moves the layer of a container that has been created, but not initialized.
   *
   * @param upper its upper directory, as podman names it
   */
  public static void move(RunFolder folder, Path upper)
      throws SandboxException, IOException, InterruptedException {
    Path layer = upper.getParent();
    if (layer == null || !upper.isAbsolute()) {
      throw new SandboxException("A writable root needs podman's storage driver overlay.");
    }
    AtomicWriter.STATE.write(
        folder.layers(), StateFiles.read(folder.layers()).orElse("") + layer + "\n");
    Path copy = folder.disk().resolve("layer-" + layer.getFileName());
    String _ = Commands.must(TIMEOUT, "cp", "-a", layer.toString(), copy.toString());
    Disk.bind(copy, layer);
  }

  /** Whether a run has a moved layer. It may be left from before writable roots were turned off. */
  static boolean isInUse(ContainerHome home) {
    String[] runs = home.runs().toFile().list();
    return runs != null
        && Stream.of(runs)
            .anyMatch(run -> Files.exists(home.runs().resolve(run).resolve(RunFolder.LAYERS)));
  }

  /** If another mount hides the moved layer, the job could fill the host's disk. */
  public static void requireLimited(RunFolder folder, long pid) throws SandboxException {
    long root = Path.of("/proc", Long.toString(pid), "root").toFile().getTotalSpace();
    if (root != folder.disk().toFile().getTotalSpace()) {
      throw new SandboxException("The container's root is not on its limited disk.");
    }
  }

  /** Gives podman its own folders back, so that it can remove the containers. */
  public static void release(RunFolder folder)
      throws SandboxException, IOException, InterruptedException {
    for (String layer : StateFiles.read(folder.layers()).orElse("").lines().toList()) {
      Disk.unmount(Path.of(layer, "merged"));
      Disk.unmount(Path.of(layer));
    }
    Files.deleteIfExists(folder.layers());
  }
}
