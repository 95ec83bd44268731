package network.assay.coordinator.client.cli.rent;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import network.assay.contracts.protocol.Bytes32;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.backup.internal.WalletCipher;
import network.assay.coordinator.client.cli.options.ClientOptions;
import network.assay.coordinator.client.cli.options.Output;
import network.assay.coordinator.client.cli.request.Inputs;
import network.assay.coordinator.client.rental.internal.RentalStore;
import network.assay.coordinator.client.rental.internal.VolumeClient;
import network.assay.coordinator.client.rental.internal.VolumeKeyring;
import network.assay.coordinator.client.spec.RunnableSpec;
import network.assay.coordinator.client.wallet.internal.WalletIndex;
import picocli.CommandLine;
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
    description =
        "List your volumes, delete one, or print the secret variables with which restic reads one.")
final class VolumeCommand implements Callable<Integer> {
  private static final Set<String> DELETE = Set.of("delete", "rm", "remove");
  private static final Set<String> LIST = Set.of("list", "ls");

  @Spec private CommandSpec spec = CommandSpec.create();
  @Mixin private ClientOptions options = new ClientOptions();

  @Parameters(
      paramLabel = "[delete] NAME",
      arity = "0..2",
      hideParamSyntax = true,
      description = "The volume. With delete, its files are deleted for good. Default: list all.")
  private List<String> words = new ArrayList<>();

  private String name = "";

  @Option(
      names = "--prune",
      description = "Delete all but the newest snapshot instead. It needs restic.")
  private boolean prunes;

  @Option(
      names = "--undo",
      paramLabel = "RENTAL",
      description =
          "Delete all that the volume's last rental saved instead. Give its name or order hash.")
  private Optional<String> undone = Optional.empty();

  @Option(
      names = "--size",
      paramLabel = "SIZE",
      description = "Reserve space for this size instead, for the rental or service that has it.")
  private Optional<String> size = Optional.empty();

  @Override
  public Integer call() throws IOException, InterruptedException {
    boolean changes = prunes || undone.isPresent() || size.isPresent();
    // Not a subcommand, because a volume may be called delete.
    boolean deletes = words.size() == 2;
    if (deletes && (changes || !DELETE.contains(words.getFirst()))) {
      throw new CommandLine.ParameterException(
          spec.commandLine(),
          "Write assay rent volume NAME, or assay rent volume delete NAME. The first rental with --volume NAME creates it.");
    }
    name = words.isEmpty() ? "" : words.getLast();
    if (name.isEmpty() && changes) {
      throw new CommandLine.ParameterException(spec.commandLine(), "Give the volume's NAME.");
    }
    try (VolumeKeyring keyring = keyring(options)) {
      if (deletes) {
        delete(keyring);
      } else if (name.isEmpty()
          || (!changes && LIST.contains(name) && keyring.find(name).isEmpty())) {
        printList(keyring.list());
      } else if (changes) {
        change(find(keyring));
      } else {
        printVariables(find(keyring));
      }
      return 0;
    }
  }

  /** A volume of the orders folder can be opened without naming the network. */
  static VolumeKeyring keyring(ClientOptions options) throws IOException {
    Optional<WalletCipher> cipher =
        options.namesNetwork()
            ? WalletCipher.of(options.signer(), options.addressBook())
            : Optional.empty();
    List<Path> folders =
        options.namesNetwork() ? options.index().folders(WalletIndex.Kind.ORDERS) : List.of();
    return new VolumeKeyring(
        options.coordinator(),
        options.signer().address(),
        cipher,
        options.orders(),
        folders,
        options.backup());
  }

  private VolumeClient find(VolumeKeyring keyring) throws IOException {
    return keyring
        .find(name)
        .orElseThrow(() ->
            new ConsumerException(
                "NO_SUCH_FILE",
                "There is no volume %s in %s, and no backup was found. A backup needs --key and --network."
                    .formatted(name, options.orders())));
  }

  private void delete(VolumeKeyring keyring) throws IOException {
    VolumeClient volume = find(keyring);
    VolumeChecks.requireNoService(options.orders(), name, "");
    if (options.namesNetwork()) {
      for (Path other : options.index().folders(WalletIndex.Kind.ORDERS)) {
        VolumeChecks.requireNoService(other, name, "");
      }
    }
    keyring.delete(name, volume);
    Output.print(spec, options.json(), Map.of("deleted", name), "Deleted the volume " + name + ".");
  }

  private void printList(List<VolumeKeyring.Listed> volumes) {
    String lines =
        volumes.stream()
            .map(volume ->
                volume.name()
                    + volume
                        .storedBytes()
                        .map(bytes -> "  " + Inputs.size(bytes) + " saved")
                        .orElse("")
                    + (volume.recoverable()
                        ? "  opens with the wallet's key"
                        : "  needs its orders folder"))
            .collect(Collectors.joining("\n"));
    Output.print(
        spec,
        options.json(),
        Map.of("volumes", volumes),
        volumes.isEmpty() ? "No volumes." : lines);
  }

  private Bytes32 orderOf(String rental) throws IOException {
    return Bytes32.fromHex(
        rental.startsWith("0x")
            ? rental
            : new RentalStore(options.orders()).find(rental).orderHash());
  }

  private void change(VolumeClient volume) throws IOException, InterruptedException {
    if (undone.isPresent()) {
      volume.undo(orderOf(undone.get()));
    }
    if (prunes) {
      volume.prune(spec.commandLine().getErr()::println);
    }
    size.map(RunnableSpec::size).ifPresent(volume::resize);
    long freeBytes = volume.freeBytes().orElse(0);
    Output.print(
        spec,
        options.json(),
        Map.of("freeBytes", freeBytes),
        size.map(given -> "Space is reserved for a volume of " + given + ".")
            .orElse("%d MiB of your storage quota are free.".formatted(freeBytes >> 20)));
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
