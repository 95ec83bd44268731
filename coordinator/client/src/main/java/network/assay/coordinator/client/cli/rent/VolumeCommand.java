package network.assay.coordinator.client.cli.rent;

import java.io.IOException;
import java.nio.file.Files;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.CoordinatorApi;
import network.assay.coordinator.client.cli.options.ClientOptions;
import network.assay.coordinator.client.cli.options.Output;
import network.assay.coordinator.client.rental.internal.RentalStore;
import network.assay.coordinator.client.rental.internal.VolumeClient;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code assay rent volume}. */
@Command(
    name = "volume",
    mixinStandardHelpOptions = true,
    description = "Print the variables with which restic reads a volume. They are secrets.")
final class VolumeCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();
  @Mixin private ClientOptions options = new ClientOptions();

  @Parameters(paramLabel = "NAME", description = "The volume.")
  private String name = "";

  @Option(
      names = "--prune",
      description = "Delete all but the newest snapshot instead. It needs restic.")
  private boolean prunes;

  @Option(
      names = "--undo",
      paramLabel = "RENTAL",
      description = "Delete all that the volume's last rental saved instead.")
  private Optional<String> undone = Optional.empty();

  @Override
  public Integer call() throws IOException, InterruptedException {
    RentalStore store = new RentalStore(options.orders());
    if (!Files.exists(store.volumeFile(name))) {
      throw new ConsumerException(
          "NO_SUCH_FILE", "There is no volume " + store.volumeFile(name) + ".");
    }
    try (CoordinatorApi api = new CoordinatorApi(options.coordinator())) {
      VolumeClient volume =
          new VolumeClient(
              options.coordinator(), api, options.signer().address(), store.volume(name));
      if (prunes || undone.isPresent()) {
        change(store, volume);
      } else {
        printVariables(volume);
      }
      return 0;
    }
  }

  private void change(RentalStore store, VolumeClient volume)
      throws IOException, InterruptedException {
    if (undone.isPresent()) {
      volume.undo(store.find(undone.get()));
    }
    if (prunes) {
      volume.prune(spec.commandLine().getErr()::println);
    }
    long freeBytes = volume.freeBytes().orElse(0);
    Output.print(
        spec,
        options.json(),
        Map.of("freeBytes", freeBytes),
        "%d MiB of your storage quota are free.".formatted(freeBytes >> 20));
  }

  private void printVariables(VolumeClient volume) {
    Output.print(
        spec,
        options.json(),
        Map.of("repository", volume.repository(), "password", volume.keys().password()),
        "export RESTIC_REPOSITORY='%s' RESTIC_PASSWORD=%s"
            .formatted(volume.repository().replace("'", "%27"), volume.keys().password()));
  }
}
