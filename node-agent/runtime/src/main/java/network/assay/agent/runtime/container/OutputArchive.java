package network.assay.agent.runtime.container;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import network.assay.agent.execute.container.OutputFile;
import network.assay.agent.execute.container.OutputRule;
import network.assay.agent.execute.container.SandboxException;
import network.assay.agent.runtime.container.host.Commands;
import network.assay.agent.runtime.container.host.RunFolder;
import network.assay.agent.runtime.files.StateFiles;
import network.assay.agent.runtime.files.Utf8Paths;
import network.assay.contracts.protocol.ContainerEvidence;
import network.assay.contracts.protocol.ContainerFeature;

/**
 * Returns an output folder as one tar archive, if a result cannot list it file by file: it has too
 * many files, or links, or names that are not portable. No process of the job is left by then.
 */
final class OutputArchive {
  static final String NAME = "files.tar";

  private static final Duration TIMEOUT = Duration.ofHours(1);

  /** The bytes that the evidence needs for a file, beside its path. */
  private static final int ENTRY_BYTES = 42;

  /** Leaves room for the rest of the evidence, with all its GPUs. */
  private static final int LIST_BYTES_MAX = ContainerEvidence.BYTES_MAX - 8 * 1024;

  private OutputArchive() {}

  /** Like {@link Outputs#collect}, with archives if the plain files do not fit. */
  static List<OutputFile> collect(
      RunFolder folder, List<OutputRule> rules, Set<ContainerFeature> features)
      throws IOException, Outputs.RefusedException, SandboxException, InterruptedException {
    try {
      List<OutputFile> files = Outputs.collect(folder.out(), rules, features, folder.kept());
      if (fits(files)) {
        return files;
      }
    } catch (Outputs.RefusedException _) {
      // If an archive does not help either, the second attempt says why.
    }
    StateFiles.removeAll(folder.kept());
    Path packed = folder.path().resolve("packed");
    StateFiles.removeAll(packed);
    try {
      Files.createDirectories(packed);
      for (OutputRule rule : rules) {
        pack(folder.out().toRealPath(), rule, packed);
      }
      return Outputs.collect(packed, rules, features, folder.kept());
    } finally {
      StateFiles.removeAll(packed);
    }
  }

  private static boolean fits(List<OutputFile> files) {
    int listBytes =
        files.stream()
            .mapToInt(file -> ENTRY_BYTES + file.path().getBytes(StandardCharsets.UTF_8).length)
            .sum();
    return files.size() <= ContainerEvidence.FILES_MAX && listBytes <= LIST_BYTES_MAX;
  }

  private static void pack(Path out, OutputRule rule, Path packed)
      throws IOException, Outputs.RefusedException, SandboxException, InterruptedException {
    Path source = out.resolve(Utf8Paths.of(rule.path())).normalize();
    if (!Files.exists(source, LinkOption.NOFOLLOW_LINKS)) {
      return;
    }
    if (!Files.exists(source) || !source.toRealPath().equals(source)) {
      throw new Outputs.RefusedException("Output " + rule.path() + " is a symbolic link.");
    }
    Path target = packed.resolve(out.relativize(source));
    if (Files.isDirectory(source)) {
      Files.createDirectories(target);
      tar(source, target.resolve(NAME));
    } else if (Files.isRegularFile(source) && Files.size(source) <= rule.bytesMax()) {
      Files.createDirectories(target.getParent());
      Files.copy(source, target);
    } else {
      throw new Outputs.RefusedException(
          "Output %s is not a regular file of at most %d bytes."
              .formatted(rule.path(), rule.bytesMax()));
    }
  }

  /** Sparse files stay sparse, so the job's disk bounds the archive. */
  private static void tar(Path folder, Path archive)
      throws Outputs.RefusedException, SandboxException, InterruptedException {
    List<String> words =
        List.of(
            "tar",
            "--create",
            "--sparse",
            "--sort=name",
            "--owner=0",
            "--group=0",
            "--numeric-owner",
            "--mode=a-s",
            "--file=" + Utf8Paths.text(archive),
            "--directory=" + Utf8Paths.text(folder),
            ".");
    // A job can cause this, for example with very deep folders, so it must not lead to a refund.
    if (!Commands.run(Map.of(), TIMEOUT, words).ok()) {
      throw new Outputs.RefusedException("The outputs cannot be put into an archive.");
    }
  }
}
