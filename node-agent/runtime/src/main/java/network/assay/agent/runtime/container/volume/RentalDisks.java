package network.assay.agent.runtime.container.volume;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Base64;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import network.assay.agent.execute.container.ContainerSpec;
import network.assay.agent.execute.container.RentalStorage;
import network.assay.agent.execute.container.RunId;
import network.assay.agent.execute.container.RunOptions;
import network.assay.agent.execute.container.SandboxException;
import network.assay.agent.execute.container.VolumeAccess;
import network.assay.agent.runtime.container.host.ContainerHome;
import network.assay.agent.runtime.container.host.Disk;
import network.assay.agent.runtime.container.host.RunFolder;
import network.assay.agent.runtime.container.podman.store.PodmanSetup;
import network.assay.agent.runtime.files.StateFiles;
import network.assay.contracts.protocol.ContainerFeature;
import network.assay.contracts.protocol.internal.RentalTerms;
import network.assay.contracts.support.AtomicWriter;

/** The volumes of rentals, from their restore to their last snapshot, and their stored inputs. */
public record RentalDisks(ContainerHome home, PodmanSetup setup, URI store)
    implements RentalStorage {
  private static final Duration TIMEOUT = Duration.ofHours(6);

  public static boolean hasVolume(ContainerSpec spec) {
    return spec.options().has(ContainerFeature.RENTAL)
        && !spec.options().setup().volumeKey().isEmpty();
  }

  /** Returns why that failed; empty if it worked. */
  public Optional<String> restore(ContainerSpec spec)
      throws SandboxException, IOException, InterruptedException {
    return new VolumeRestore(restic(spec), spec.limits().diskBytes()).run();
  }

  /** Takes snapshots until the returned thread is interrupted. */
  public Thread follow(ContainerSpec spec) throws IOException {
    AtomicWriter.STATE.write(folder(spec.run()).unsaved(), "");
    return new Volume(restic(spec)).follow(Duration.ofSeconds(spec.options().setup().snapshotS()));
  }

  /** Ends a restore or a snapshot that is under way. */
  public void cancel(RunId run) throws SandboxException, InterruptedException {
    Restic.cancel(setup, folder(run));
  }

  private Restic restic(ContainerSpec spec) {
    RunOptions options = spec.options();
    return new Restic(
        setup, store, folder(spec.run()), options.setup().volumeKey(), options.volume(), TIMEOUT);
  }

  @Override
  public Optional<String> save(RunId run, String password, VolumeAccess access, Duration timeout)
      throws InterruptedException {
    RunFolder folder = folder(run);
    try {
      // An empty or damaged snapshot would hide the last good one.
      if (!Disk.remount(folder)) {
        Files.delete(folder.unsaved());
        return Optional.of("The provider's host crashed. " + RentalTerms.NOT_SAVED);
      }
      Optional<String> failure =
          new Volume(new Restic(setup, store, folder, password, access, timeout)).snapshot(1);
      if (failure.isEmpty()) {
        Files.delete(folder.unsaved());
      }
      return failure;
    } catch (SandboxException | IOException e) {
      return Optional.of(RentalTerms.CANNOT_SAVE + "the provider's disk failed.");
    }
  }

  @Override
  public boolean isUnsaved(RunId run) {
    return Files.exists(folder(run).unsaved());
  }

  @Override
  public boolean blocksHost(RunId run) {
    return home.runs().toFile().getUsableSpace() < folder(run).diskImage().toFile().length();
  }

  @Override
  public void keepInput(RunId run, byte[] input) throws IOException {
    Files.createDirectories(
        inputs(),
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    AtomicWriter.STATE.write(
        inputs().resolve(run.text()), Base64.getEncoder().encodeToString(input));
  }

  @Override
  public Optional<byte[]> input(RunId run) throws IOException {
    return StateFiles.read(inputs().resolve(run.text())).map(Base64.getDecoder()::decode);
  }

  public void eraseInput(RunId run) throws IOException {
    Files.deleteIfExists(inputs().resolve(run.text()));
  }

  public void eraseInputsExcept(Set<RunId> wanted) throws IOException {
    Set<String> names = wanted.stream().map(RunId::text).collect(Collectors.toSet());
    for (String name : Objects.requireNonNullElse(inputs().toFile().list(), new String[0])) {
      if (!names.contains(name)) {
        Files.delete(inputs().resolve(name));
      }
    }
  }

  /** Outside the run's folder, which is removed whenever a start is repeated. */
  private Path inputs() {
    return home.state().resolve("rentals");
  }

  private RunFolder folder(RunId run) {
    return RunFolder.of(home.runs(), run);
  }
}
