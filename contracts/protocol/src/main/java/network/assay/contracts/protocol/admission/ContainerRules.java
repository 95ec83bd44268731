package network.assay.contracts.protocol.admission;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import network.assay.contracts.protocol.ContainerFeature;
import network.assay.contracts.protocol.ContainerJob;
import network.assay.contracts.protocol.FileNames;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.cluster.internal.ClusterTerms;
import network.assay.contracts.protocol.image.ImageReference;
import network.assay.contracts.protocol.service.internal.ServiceTerms;

/** What every container must meet, whichever device runs it. */
public final class ContainerRules {
  private static final long MIB = 1 << 20;
  private static final long TIB = MIB << 20;
  private static final int PORT_MAX = 65_535;

  private static final Pattern ENV_NAME = Pattern.compile("[A-Za-z_][A-Za-z0-9_]{0,127}");
  private static final Pattern EGRESS_TARGET =
      Pattern.compile("[a-z0-9]([a-z0-9.-]{0,251}[a-z0-9])?:[1-9][0-9]{0,4}");

  /** The amounts that a sandbox can enforce. */
  private record Range(Resource resource, long min, long max) {}

  private static final List<Range> RANGES =
      List.of(
          new Range(Resource.MEMORY, 16 * MIB, 64 * TIB),
          new Range(Resource.CPU, 10, 1_024_000),
          new Range(Resource.DISK, MIB, 64 * TIB),
          new Range(Resource.TIME, 1, 31L * 24 * 3_600_000),
          new Range(Resource.PROCESSES, 16, 32_768),
          new Range(Resource.FILES, 1, 100_000_000),
          new Range(Resource.LOG, 0, 64 * MIB));

  /** The variable of a rental whose escrow stays two hours ahead. */
  public static final String FUND_AHEAD = "ASSAY_FUND_AHEAD";

  /** Names the mounts, with commas, in which a rental's local edits replace a machine's changes. */
  public static final String OVERWRITE = "ASSAY_OVERWRITE";

  private ContainerRules() {}

  /** Whether it is a rental that needs {@link Resource#LOCAL_EDITS}. */
  static boolean overwrites(ContainerJob job) {
    return job.has(ContainerFeature.RENTAL) && job.env().containsKey(OVERWRITE);
  }

  /** Whether it is a rental that needs {@link Resource#LONG_OUTAGE}. */
  public static boolean fundsAhead(ContainerJob job) {
    return job.has(ContainerFeature.RENTAL) && job.env().containsKey(FUND_AHEAD);
  }

  /** The first thing in the job that no device would take. */
  static Optional<Refusal> check(ContainerJob job) {
    return Stream.of(
            limits(job), imageName(job), environment(job), arguments(job), egress(job), terms(job))
        .flatMap(problems -> problems)
        .findFirst()
        .map(problem -> new Refusal("INVALID_SPEC", problem));
  }

  private static Stream<String> terms(ContainerJob job) {
    try {
      if (job.has(ContainerFeature.HTTP_SERVICE)) {
        ServiceTerms _ = ServiceTerms.of(job.env());
      }
      if (job.has(ContainerFeature.CLUSTER)) {
        ClusterTerms _ = ClusterTerms.of(job.env());
      }
      return Stream.empty();
    } catch (ProtocolException e) {
      return Stream.of(String.valueOf(e.getMessage()));
    }
  }

  public static boolean isEnvName(String name) {
    return ENV_NAME.matcher(name).matches();
  }

  /** Whether this is {@code host:port}. */
  public static boolean isEgressTarget(String target) {
    return EGRESS_TARGET.matcher(target).matches()
        && Integer.parseInt(target.substring(target.indexOf(':') + 1)) <= PORT_MAX;
  }

  private static Stream<String> limits(ContainerJob job) {
    Resources needs = Resources.of(job.limits());
    return RANGES.stream()
        .flatMap(range -> outside(range, needs.get(range.resource()).orElseThrow()).stream());
  }

  private static Optional<String> outside(Range range, long amount) {
    Resource resource = range.resource();
    return amount >= range.min() && amount <= range.max()
        ? Optional.empty()
        : Optional.of(
            "The job asks for %s, but a container takes %s to %s."
                .formatted(
                    resource.describe(amount),
                    resource.format(range.min()),
                    resource.format(range.max())));
  }

  private static Stream<String> imageName(ContainerJob job) {
    return Stream.of(job.imageName())
        .filter(name -> !name.isEmpty() && !ImageReference.isName(name))
        .map(name ->
            FileNames.quoted(name)
                + " is not an image name. Write the registry and repository in lower case and"
                + " without a tag, such as docker.io/library/busybox.");
  }

  private static Stream<String> environment(ContainerJob job) {
    Stream<String> names =
        job.env().keySet().stream()
            .filter(name -> !isEnvName(name))
            .map(name ->
                FileNames.quoted(name)
                    + " is not the name of an environment variable. Use at most 128 letters, digits"
                    + " and underscores, and no digit first.");
    Stream<String> values =
        job.env().entrySet().stream()
            .filter(variable -> hasNul(variable.getValue()))
            .map(variable ->
                "The value of " + FileNames.quoted(variable.getKey()) + " has a NUL character.");
    return Stream.concat(names, values);
  }

  private static Stream<String> arguments(ContainerJob job) {
    return job.argv().stream()
        .filter(ContainerRules::hasNul)
        .map(_ -> "An argument of the command has a NUL character.");
  }

  private static Stream<String> egress(ContainerJob job) {
    return job.egress().stream()
        .filter(target -> !isEgressTarget(target))
        .map(target ->
            FileNames.quoted(target)
                + " is not an egress target. Write a host in lower case and a port, such as"
                + " example.org:443.");
  }

  private static boolean hasNul(String text) {
    return text.indexOf('\0') >= 0;
  }
}
