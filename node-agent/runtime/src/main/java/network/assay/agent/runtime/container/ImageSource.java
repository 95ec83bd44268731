package network.assay.agent.runtime.container;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import network.assay.agent.execute.container.ContainerSpec;
import network.assay.agent.execute.container.SandboxException;
import network.assay.agent.runtime.container.engine.Engine;
import network.assay.agent.runtime.container.host.ContainerHome;
import network.assay.agent.runtime.files.StateFiles;
import network.assay.agent.runtime.image.ImageRefusedException;
import network.assay.agent.runtime.image.LocalImages;
import network.assay.agent.runtime.image.OciImage;
import network.assay.agent.runtime.image.Registry;
import network.assay.agent.runtime.image.StagingProgress;
import network.assay.contracts.protocol.image.ImageException;
import network.assay.contracts.protocol.image.ImageManifest;
import network.assay.contracts.support.AtomicWriter;

/**
 * Stages images on disk, from the provider's image folders or a registry, and has an engine load
 * them. Only runs of the same image wait for each other.
 */
final class ImageSource {
  private static final long WAIT_MS = 100;

  private final ContainerHome home;
  private final Path staged;
  private final LocalImages local;

  /** The folders of the images that are being prepared. Guarded by this. */
  private final Set<Path> active = new HashSet<>();

  ImageSource(ContainerHome home) {
    this.home = home;
    this.staged = home.state().resolve("staged");
    List<Path> folders = new ArrayList<>(home.imageFolders());
    folders.add(home.controlImages());
    this.local = new LocalImages(folders, home.state().resolve("archive-peek"));
  }

  /** Makes the image ready to run, and returns the engine's name for it. */
  String prepare(ContainerSpec spec, Engine engine, StagingProgress progress)
      throws IOException, ImageRefusedException, SandboxException, InterruptedException {
    claim(folder(spec), progress);
    try {
      Optional<String> cached = engine.cached(spec.image());
      if (cached.isPresent()) {
        authorize(spec, progress);
        return cached.get();
      }
      OciImage image = fetch(spec, progress);
      try {
        progress.begin("Unpacking the image");
        return engine.load(spec.image(), image);
      } finally {
        StateFiles.removeAll(image.folder());
      }
    } finally {
      release(folder(spec));
    }
  }

  private Path folder(ContainerSpec spec) {
    return staged.resolve(spec.image().hex());
  }

  private synchronized void claim(Path folder, StagingProgress progress)
      throws IOException, InterruptedException {
    while (!active.add(folder)) {
      progress.begin("Waiting for another job that prepares the same image");
      wait(WAIT_MS);
    }
  }

  private synchronized void release(Path folder) {
    active.remove(folder);
    notifyAll();
  }

  /** Exists for an image that was pulled with a consumer's login. */
  private Path privateMark(ContainerSpec spec) {
    return home.state().resolve("private-images").resolve(spec.image().hex());
  }

  /**
   * A job's digest is public, so the cache serves a private image only to a job that can pull it.
   */
  private void authorize(ContainerSpec spec, StagingProgress progress)
      throws IOException, ImageRefusedException {
    if (Files.exists(privateMark(spec)) && local.find(spec.image()).isEmpty()) {
      try {
        ImageManifest _ = registry(spec, progress).manifest();
      } catch (ImageException e) {
        throw ImageRefusedException.of(e);
      }
    }
  }

  /** A verified copy of the image, in a folder that the caller removes. */
  OciImage fetch(ContainerSpec spec)
      throws IOException, ImageRefusedException, InterruptedException {
    return fetch(spec, new StagingProgress());
  }

  /** A download that fails for a passing reason stays, so that the next attempt resumes it. */
  private OciImage fetch(ContainerSpec spec, StagingProgress progress)
      throws IOException, ImageRefusedException, InterruptedException {
    Path layout = folder(spec);
    try {
      Optional<LocalImages.Found> found = local.find(spec.image());
      if (found.isEmpty()) {
        return pull(spec, layout, progress);
      }
      open(layout, "", found.get().manifest());
      progress.begin("Copying the image");
      found.get().copyTo(layout);
      return OciImage.check(layout, found.get().manifest(), home.imageBytesMax(), progress);
    } catch (ImageException e) {
      StateFiles.removeAll(layout);
      throw ImageRefusedException.of(e);
    }
  }

  private OciImage pull(ContainerSpec spec, Path layout, StagingProgress progress)
      throws IOException, InterruptedException {
    Registry registry = registry(spec, progress);
    ImageManifest manifest = registry.manifest();
    open(layout, spec.imageName().orElseThrow(), manifest);
    registry.pull(manifest, layout);
    OciImage image = OciImage.check(layout, manifest, home.imageBytesMax(), progress);
    if (spec.options().registryLogin().isPresent()) {
      Files.createDirectories(privateMark(spec).getParent());
      AtomicWriter.STATE.write(privateMark(spec), "");
    }
    return image;
  }

  private Registry registry(ContainerSpec spec, StagingProgress progress) throws ImageException {
    if (spec.imageName().isEmpty()) {
      throw ImageException.missing(
          "Image %s is not in %s, and the job gives no name to pull it by."
              .formatted(spec.image(), home.imageFolders()));
    }
    return new Registry(
        spec.imageName().get(),
        spec.image(),
        spec.options().registryLogin(),
        progress,
        home.pulls());
  }

  /** Prepares the folder. Blobs from another source go, because they may be wrong on purpose. */
  private void open(Path layout, String source, ImageManifest manifest) throws IOException {
    if (manifest.downloadBytes() > home.imageBytesMax()) {
      throw ImageException.invalid(
          "This machine accepts images of at most %s bytes, but this one has %s."
              .formatted(home.imageBytesMax(), manifest.downloadBytes()));
    }
    Files.setPosixFilePermissions(
        Files.createDirectories(staged), PosixFilePermissions.fromString("rwx------"));
    removeAbandoned(layout);
    Path sourceFile = layout.resolve("source");
    if (!StateFiles.read(sourceFile).equals(Optional.of(source))) {
      StateFiles.removeAll(layout);
      if (Files.getFileStore(staged).getUsableSpace() / 2 < manifest.downloadBytes()) {
        throw new IOException("This machine has too little free disk for the image.");
      }
      Files.createDirectories(layout.resolve("blobs/sha256"));
      AtomicWriter.STATE.write(sourceFile, source);
    }
  }

  private synchronized void removeAbandoned(Path except) throws IOException {
    try (Stream<Path> folders = Files.list(staged)) {
      for (Path folder : folders.toList()) {
        if (!folder.equals(except) && !active.contains(folder)) {
          StateFiles.removeAll(folder);
        }
      }
    }
  }
}
