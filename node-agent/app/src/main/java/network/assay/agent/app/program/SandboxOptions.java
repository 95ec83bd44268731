package network.assay.agent.app.program;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Option;

/** Where a command runs programs. */
final class SandboxOptions {
  @Option(
      names = "--images",
      paramLabel = "FOLDER",
      description = "Folder with OCI layouts. Other images are pulled. Can be repeated.")
  List<Path> images = List.of();

  @Option(
      names = "--engine",
      description = "podman, docker, bubblewrap or auto. Default: ${DEFAULT-VALUE}.")
  String engine = "auto";

  @Option(
      names = "--gpu",
      paramLabel = "NAME",
      description = "CDI name of a GPU, such as nvidia.com/gpu=0. Can be repeated.")
  List<String> gpus = List.of();

  @Option(
      names = "--state",
      paramLabel = "FOLDER",
      description = "Folder for images and runs, of this process alone. Default: ${DEFAULT-VALUE}.")
  Path state;

  SandboxOptions(String state) {
    this.state = Path.of(state);
  }

  UnitRunner open() throws IOException, InterruptedException {
    return new UnitRunner(engine, state, images, gpus);
  }
}
