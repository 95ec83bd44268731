package network.assay.contracts.cli.network;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import network.assay.contracts.service.AssayVersion;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.compose.ComposeProject;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code assay network update}. */
@Command(
    name = "update",
    description = "Use this version's image, and replace the shipped alert rules and dashboards.")
final class UpdateCommand implements Callable<Integer> {
  /** Its group is the image without its tag or digest. */
  private static final Pattern IMAGE =
      Pattern.compile(
          "(?m)(?<=^ {2,4}image: )[\"']?([^\\s\"'@]+?)(:[\\w.-]+)?(@[\\w:]+)?[\"']?(?=\\s)");

  @Option(
      names = "--image",
      paramLabel = "NAME",
      description = "Another image, with its tag. Default: the current one, with this version.")
  private Optional<String> image = Optional.empty();

  @Mixin private FolderOptions options = new FolderOptions();

  @Override
  public Integer call() throws IOException {
    TeamServices services = new TeamServices(options.open());
    FileEdits edits = new FileEdits();
    String compose = edits.text(services.file());
    int shared = compose.indexOf("x-assay:");
    Matcher current = IMAGE.matcher(compose);
    if (shared < 0 || !current.find(shared)) {
      throw new ConfigProblem(services.file() + " names no image under x-assay.");
    }
    String tag = Objects.requireNonNullElse(current.group(2), ":").substring(1);
    if (image.isEmpty() && AssayVersion.isOlderThan(tag)) {
      throw new ConfigProblem(
          "The roles use %s, and there is no downgrade. Run this from that release's package, or a later one."
              .formatted(tag));
    }
    String wanted = image.orElse(current.group(1) + ":" + AssayVersion.NUMBER);
    if (!wanted.matches("\\w[\\w./:@-]*\\w")) {
      throw new ConfigProblem("Give --image as a name and tag, such as localhost/assay:1.0.0.");
    }
    compose = compose.substring(0, current.start()) + wanted + compose.substring(current.end());
    for (ComposeProject.Service role : services.roles()) {
      String block = TeamServices.service(compose, role.name()).orElse("");
      compose = compose.replace(block, IMAGE.matcher(block).replaceFirst(wanted));
    }
    replaceShippedFiles(services.folder().root().resolve("config"), edits);
    services.refresh(compose);
    services.report(
        options,
        "done",
        "The roles now use the image %s, which you must load first. The alert rules and dashboards are those of %s."
            .formatted(wanted, AssayVersion.NUMBER));
    return 0;
  }

  /** A file that the team has deleted stays deleted. */
  private static void replaceShippedFiles(Path config, FileEdits edits) throws IOException {
    try (Stream<Path> files = Files.walk(config)) {
      for (Path file : files.toList()) {
        Path shipped = ComposeProject.shippedMonitoring().resolve(file.getFileName());
        if (Files.isRegularFile(shipped)) {
          edits.put(file, Files.readString(shipped));
        }
      }
    }
    edits.save();
  }
}
