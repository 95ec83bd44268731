package network.assay.coordinator.client.cli.serve;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import network.assay.contracts.protocol.internal.RentalTerms;
import network.assay.contracts.protocol.service.internal.ServiceTerms;
import network.assay.contracts.service.cli.CommandLines;
import network.assay.coordinator.client.ConsumerException;
import network.assay.coordinator.client.cli.options.Dollars;
import network.assay.coordinator.client.cli.rent.MachineOptions;
import network.assay.coordinator.client.spec.RunnableSpec;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/**
 * The options that define a service. Its commands extend it, because the help would list a mixin's
 * {@code --port} among the common options.
 */
class ServeOptions {
  /** These change a running service without a new machine. */
  static final Set<String> SETTINGS =
      Set.of("--budget", "--replicas", "--max-price", "--start-timeout", "--unhealthy-after");

  private static final long TIMEOUT_MIN_S = 10;

  @Option(
      names = "--port",
      converter = ContainerPort.class,
      paramLabel = "PORT",
      description =
          "The container's port, which speaks plain HTTP. Default: the one that its file publishes.")
  private @Nullable Integer port;

  @Option(
      names = "--health",
      paramLabel = "PATH",
      description =
          "A path that answers with a status below 400 once the service works. Default: any answer of / below 500.")
  private String health = "";

  @Option(
      names = "--budget",
      paramLabel = "AMOUNT",
      description = "The most that the service may cost, in dollars, since its first start.")
  private @Nullable String budget;

  @Option(
      names = "--public",
      description = "Let anyone in without a token. --public=false undoes that.")
  private boolean isPublic;

  @Option(
      names = "--domain",
      paramLabel = "DOMAIN",
      description =
          "Also answer at your own domain, which needs a proof in DNS. Up to "
              + ServiceTerms.DOMAINS_MAX
              + ".")
  private List<String> domains = new ArrayList<>();

  @Option(
      names = "--replicas",
      paramLabel = "N",
      description =
          "Spread requests over up to "
              + ServiceTerms.REPLICAS_MAX
              + " machines of different providers. Default: 1.")
  private int replicas = 1;

  @Option(
      names = "--start-timeout",
      paramLabel = "TIME",
      description =
          "How long a machine may load its image, and then how long it may take to become healthy. Default: 10m.")
  private String startTimeout = "10m";

  @Option(
      names = "--unhealthy-after",
      paramLabel = "TIME",
      description =
          "How long a machine may fail its health check before it is replaced. Default: 1m.")
  private String unhealthyAfter = "1m";

  @Option(
      names = "--no-volume",
      description = "Save nothing, although the file has volumes or writable local folders.")
  private boolean noVolume;

  @Mixin private MachineOptions machine = new MachineOptions();

  /** A service has no end, so {@code --time} means something else than for a rental. */
  static final class Help implements CommandLine.IModelTransformer {
    @Override
    public CommandSpec transform(CommandSpec command) {
      CommandSpec changed = new MachineOptions.WithoutJobOptions().transform(command);
      var time = changed.findOption("--time");
      changed.remove(time);
      return changed.addOption(
          time.toBuilder()
              .description(
                  "How far ahead each machine is paid for, and so how long it outlives this command. Default: 1h.")
              .build());
    }
  }

  static ServeOptions parse(Map<String, List<String>> options) {
    ServeOptions parsed = new ServeOptions();
    List<String> words = new ArrayList<>();
    options.forEach((name, values) -> values.forEach(value -> words.add(name + "=" + value)));
    CommandLine.ParseResult _ = CommandLines.of(parsed).parseArgs(words.toArray(String[]::new));
    return parsed;
  }

  /** The values of those of these options that a command line has. */
  static Map<String, List<String>> givenIn(CommandLine.ParseResult line) {
    CommandSpec own = CommandLines.of(new ServeOptions()).getCommandSpec();
    Map<String, List<String>> given = new TreeMap<>();
    for (var option : line.matchedOptions()) {
      if (own.findOption(option.longestName()) != null) {
        given.put(option.longestName(), List.copyOf(option.originalStringValues()));
      }
    }
    return given;
  }

  MachineOptions machine() {
    return machine;
  }

  boolean isPublic() {
    return isPublic;
  }

  boolean wantsNoVolume() {
    if (noVolume && !machine.volume().isEmpty()) {
      throw new ConsumerException("INVALID_SERVICE", "Give either --volume or --no-volume.");
    }
    return noVolume;
  }

  BigInteger budget() {
    BigInteger amount = budget == null ? BigInteger.ZERO : Dollars.toBaseUnits(budget);
    if (amount.signum() <= 0) {
      throw new ConsumerException(
          "MISSING_OPTION", "Give the most that the service may cost, such as --budget 100.");
    }
    return amount;
  }

  int replicas() {
    if (replicas < 1 || replicas > ServiceTerms.REPLICAS_MAX) {
      throw new ConsumerException(
          "INVALID_SERVICE", "--replicas must be from 1 to " + ServiceTerms.REPLICAS_MAX + ".");
    }
    if (replicas > 1 && !machine.volume().isEmpty()) {
      throw new ConsumerException(
          "INVALID_SERVICE",
          "Only one machine can write a volume. Leave out --volume or --replicas.");
    }
    return replicas;
  }

  long startTimeoutS() {
    return seconds("--start-timeout", startTimeout);
  }

  long unhealthyMaxS() {
    return seconds("--unhealthy-after", unhealthyAfter);
  }

  private static long seconds(String option, String time) {
    long seconds = RunnableSpec.timeMs(time) / 1_000;
    if (seconds < TIMEOUT_MIN_S) {
      throw new ConsumerException(
          "INVALID_SERVICE", option + " must be at least " + TIMEOUT_MIN_S + "s.");
    }
    return seconds;
  }

  /**
   * The terms that its rentals sign.
   *
   * @param token empty for a public service
   * @param published the ports that its file publishes
   */
  ServiceTerms terms(String name, String token, List<Integer> published) {
    return new ServiceTerms(
        name,
        port(published),
        health,
        Optional.of(token).filter(text -> !text.isEmpty()).map(RentalTerms::hash),
        domains.stream().map(domain -> domain.toLowerCase(Locale.ROOT)).distinct().toList());
  }

  private int port(List<Integer> published) {
    if (port != null) {
      return port;
    }
    if (published.size() == 1) {
      return published.getFirst();
    }
    throw new ConsumerException(
        "MISSING_OPTION",
        published.isEmpty()
            ? "Give the port on which the container listens, such as --port 8000."
            : "A service has one port, but the file publishes %s. Choose with --port."
                .formatted(published));
  }

  /** Users of Docker write HOST:CONTAINER. */
  static final class ContainerPort implements ITypeConverter<Integer> {
    @Override
    public Integer convert(String text) {
      try {
        return Integer.valueOf(text);
      } catch (NumberFormatException _) {
        throw new TypeConversionException(
            "give only the container's port, such as --port 80. The service gets an HTTPS address.");
      }
    }
  }
}
