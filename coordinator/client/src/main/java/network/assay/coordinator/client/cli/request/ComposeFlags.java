package network.assay.coordinator.client.cli.request;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import network.assay.contracts.service.cli.OptionHeading;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.spec.ComposeOptions;
import network.assay.coordinator.client.spec.JobFile;
import picocli.CommandLine.Option;

/** The options of commands that read a Compose file. */
@OptionHeading("Compose files")
public final class ComposeFlags {
  @Option(
      names = "--override",
      paramLabel = "FILE",
      description = "Merge this Compose file over the first. Repeatable.")
  private List<Path> overrides = new ArrayList<>();

  @Option(
      names = "--profile",
      paramLabel = "NAME",
      description = "Also start the Compose services of this profile.")
  private List<String> profiles = new ArrayList<>();

  @Option(
      names = "--env-file",
      paramLabel = "FILE",
      description = "Read a Compose file's variables from this file instead of .env.")
  private List<Path> envFiles = new ArrayList<>();

  @Option(
      names = "--allow-outside",
      description = "Let a Compose file read and upload paths outside its folder.")
  private boolean allowOutside;

  public JobFile read(
      Path file, Map<String, String> shell, Predicate<Path> isPrivate, Consumer<String> say) {
    return JobFile.read(
        file,
        new ComposeOptions(overrides, profiles, envFiles, allowOutside, shell, isPrivate, say));
  }

  /** Refuses these options where no Compose file is read. */
  public void requireUnused() {
    if (!overrides.isEmpty() || !profiles.isEmpty() || !envFiles.isEmpty()) {
      throw new ConsumerException(
          "MISSING_OPTION",
          "--override, --profile and --env-file need a Compose file. With an image, use --env NAME=VALUE.");
    }
  }
}
