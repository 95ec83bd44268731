package network.assay.coordinator.client.cli.rent;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import network.assay.contracts.protocol.ContainerJob;
import network.assay.contracts.protocol.admission.Resource;
import network.assay.contracts.protocol.internal.RentalTerms;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.JobRequest;
import network.assay.coordinator.client.cli.job.LogsCommand;
import network.assay.coordinator.client.cli.options.ClientOptions;
import network.assay.coordinator.client.cli.request.ContainerOptions;
import network.assay.coordinator.client.cluster.internal.ClusterFolder;
import network.assay.coordinator.client.rental.internal.RentalClient;
import network.assay.coordinator.client.rental.internal.RentalFile;
import network.assay.coordinator.client.rental.internal.RentalState;
import network.assay.coordinator.client.rental.internal.RentalStore;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.Spec;

/** {@code assay rent}. */
@Command(
    name = "rent",
    mixinStandardHelpOptions = true,
    modelTransformer = MachineOptions.WithoutJobOptions.class,
    subcommands = {
      RentalCommands.ListRentals.class,
      SshCommand.class,
      LogsCommand.class,
      RentalCommands.Stop.class,
      RentalCommands.Extend.class,
      RentalCommands.Resume.class,
      VolumeCommand.class
    },
    description = {
      "Rent a machine with a shell, or a cluster of them, and print how to connect. See docs/buy/rentals.md.",
      "Example: assay rent python:3.12 --max-price 0.50/h --time 2h --volume work",
      "It has 1 core, 1GiB of memory and 2GiB of disk for 1h, unless you ask for more. With GPUs it "
          + "has 4 cores, 16GiB of memory and 40GiB of disk for each."
    })
public final class RentCommand implements Callable<Integer> {
  /** A reference to an image, unless it ends as the name of a specification does. */
  private static final Pattern IMAGE =
      Pattern.compile("(?!.*\\.(ya?ml|json|sdl)$)[a-z0-9][\\w.:/@-]*");

  /** Without --, these begin a command of Vast.ai, and name no program. */
  private static final Set<String> VAST_VERBS = Set.of("search", "show", "create", "destroy");

  @Spec private CommandSpec spec = CommandSpec.create();
  @Mixin private ClientOptions options = new ClientOptions();
  @Mixin private MachineOptions machine = new MachineOptions();
  @Mixin private ClusterOptions cluster = new ClusterOptions();

  @Parameters(
      paramLabel = "IMAGE, FILE or -- COMMAND",
      arity = "0..*",
      description =
          "An image, a Compose file or an Akash SDL. After --, a command with which the rental "
              + "starts and ends. Default: the machine waits for you.")
  private List<String> words = new ArrayList<>();

  @Option(
      names = {"-p", "--port"},
      paramLabel = "[LOCAL:]PORT",
      description = PortForward.HELP)
  private List<String> ports = new ArrayList<>();

  @Override
  public Integer call() throws IOException, InterruptedException {
    ParseResult given = spec.commandLine().getParseResult();
    if (startsWithImage(given)) {
      machine.container().useImage(words.removeFirst());
    }
    MachineOptions.Target target = machine.target(words, spec, RentalTerms.IDLE);
    target.file().ifPresent(RentCommand::requireFile);
    if (words.size() > 1
        && (given.matchedOptions().isEmpty() || VAST_VERBS.contains(words.getFirst()))
        && !given.originalArgs().contains("--")) {
      requireFile(words.getFirst());
    }
    if (cluster.isGiven() && !ports.isEmpty()) {
      throw new ConsumerException(
          "MISSING_OPTION", "--port takes a single machine. For a cluster's node, use ssh -L.");
    }
    return cluster.isGiven() ? rentCluster(target) : rentMachine(target);
  }

  /** Whether the only word before the command names an image. */
  private boolean startsWithImage(ParseResult given) {
    if (words.isEmpty() || machine.container().image().isPresent() || !isImage(given)) {
      return false;
    }
    List<String> all = given.originalArgs();
    if (!all.contains("--") && words.size() > 1 && words.getFirst().contains(":")) {
      throw new ConsumerException(
          "MISSING_OPTION", "Put the command after --: assay rent IMAGE OPTIONS -- COMMAND");
    }
    int commandWords = all.contains("--") ? all.size() - all.indexOf("--") - 1 : 0;
    return words.size() == commandWords + 1;
  }

  /**
   * A mistyped path must not run a stranger's image with the renter's secrets. A plain word without
   * a price is more likely a mistyped subcommand.
   */
  private boolean isImage(ParseResult given) {
    String word = words.getFirst();
    return IMAGE.matcher(word).matches()
        && Files.notExists(Path.of(word).getName(0))
        && (!word.matches("[\\w-]+") || given.hasMatchedOption("--max-price"));
  }

  /** A mistyped subcommand must not be answered with advice on how to order. */
  private static void requireFile(String word) {
    if (Files.notExists(Path.of(word))) {
      throw new ConsumerException(
          "NO_SUCH_FILE",
          word
              + " is not a readable file, and not a command of assay rent: list, ssh, logs, stop, extend, resume or volume."
              + " assay rent stop NAME ends a rental. To rent an image, write: assay rent --image IMAGE --max-price 0.50/h");
    }
  }

  private int rentCluster(MachineOptions.Target target) throws IOException, InterruptedException {
    ClusterFolder folder = ClusterFolder.create(options.orders());
    try {
      new NewCluster(options, machine, cluster, this::say).prepare(folder, target);
      try (ClusterCommands commands = new ClusterCommands(spec, options, folder)) {
        return commands.keep(cluster.exitsWhenReady());
      }
    } finally {
      folder.deleteIfUnused();
    }
  }

  private int rentMachine(MachineOptions.Target target) throws IOException, InterruptedException {
    List<PortForward> forwards = ports.stream().map(PortForward::free).toList();
    MachineRequest wanted = machine.request(options, target, this::say);
    String volume = machine.volume();
    try (RentalClient client = RentalCommands.open(options)) {
      String token = RentalStore.newToken();
      List<JobRequest> forms =
          wanted.forms(
              client.store().publicKey(), Map.of(RentalTerms.ACCESS, RentalTerms.hash(token)));
      ContainerJob job = forms.getFirst().container().orElseThrow();
      say(ContainerOptions.describeLimits(job));
      if (!volume.isEmpty()) {
        VolumeChecks.requireNoService(options.orders(), volume, "");
        new VolumeChecks(client, options.coordinator(), volume, this::say).before(job);
      }
      RentalFile rental =
          client.order(
              forms, token, volume, RentalTerms.TRANCHE_S, this::say, sent -> announce(sent, job));
      int exitCode = RentalCommands.start(spec, options, client, rental);
      return !forwards.isEmpty() && client.status(rental).state() == RentalState.RUNNING
          ? SshCommand.forward(client.store(), rental.name(), forwards, this::say)
          : exitCode;
    }
  }

  private void announce(RentalFile rental, ContainerJob job) {
    say(
        "Ordered %s as %s (%s, disk: %s). Its computation is not verified, and its provider can read its data."
            .formatted(
                rental.name(),
                rental.orderHash(),
                rental.unseen(),
                Resource.DISK.format(job.limits().diskBytes())));
    say("If this command is interrupted, run: assay rent resume " + rental.name());
  }

  private void say(String sentence) {
    spec.commandLine().getErr().println(sentence);
  }
}
