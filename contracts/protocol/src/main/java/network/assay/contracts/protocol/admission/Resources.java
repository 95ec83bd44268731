package network.assay.contracts.protocol.admission;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import network.assay.contracts.protocol.ContainerFeature;
import network.assay.contracts.protocol.ContainerJob;
import network.assay.contracts.protocol.FilePackage;
import network.assay.contracts.protocol.JobSpec;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.protocol.StoredFile;
import network.assay.contracts.protocol.program.ProgramJob;
import network.assay.contracts.protocol.work.Passages;

/**
 * Amounts of resources: what a job needs, or the most that a device gives to one job. A resource
 * that is absent from a device's limits is unknown and excludes no job.
 */
public record Resources(Map<Resource, Long> amounts) {
  /** No needs, or the limits of an agent that declares none. */
  public static final Resources NONE = new Resources(Map.of());

  public Resources {
    amounts = Map.copyOf(amounts);
    amounts.forEach((resource, amount) -> {
      if (amount < 0) {
        throw new ProtocolException("OUT_OF_RANGE", resource.key() + " of 0 or more", amount);
      }
    });
  }

  /** What a job needs, as far as its specification says. */
  public static Resources of(JobSpec spec) {
    Resources needs = withoutUnits(spec);
    if (spec.container().filter(ContainerRules::overwrites).isPresent()) {
      needs = needs.with(Resource.LOCAL_EDITS, 1);
    }
    if (spec.container().filter(ContainerRules::fundsAhead).isPresent()) {
      return needs.with(Resource.LONG_OUTAGE, 1);
    }
    return spec.isReplayed() ? needs.with(Resource.UNITS, ProgramJob.of(spec).count()) : needs;
  }

  private static Resources withoutUnits(JobSpec spec) {
    Resources builtIn =
        spec.longPassages()
            ? NONE.with(Resource.PASSAGE, Passages.LONG_PASSAGE_CODE_POINTS_MAX)
            : NONE;
    return spec.container()
        .map(job ->
            of(job.limits())
                .with(job.features())
                .with(Resource.GPUS, job.gpus())
                .with(Resource.PORTS, job.serve().size())
                .with(Resource.TRUST, job.paysForUsage() || spec.isDeliveredOncePaid() ? 0 : 1))
        .orElse(builtIn)
        .with(Resource.RESULT, spec.resultBytesMax());
  }

  /**
   * What a job needs with this input. A device takes large input files up to its disk limit.
   *
   * @throws ProtocolException if a container's input is not a file package
   */
  public static Resources of(JobSpec spec, byte[] input) {
    return spec.container()
        .filter(job -> !job.isSealed())
        .map(job -> of(spec).with(Resource.DISK, Math.max(job.limits().diskBytes(), stored(input))))
        .orElseGet(() -> of(spec));
  }

  /** The amounts in a container's limits. */
  public static Resources of(ContainerJob.Limits limits) {
    return new Resources(
        Map.of(
            Resource.CPU, (long) limits.cpuMillis(),
            Resource.MEMORY, limits.memoryBytes(),
            Resource.PROCESSES, (long) limits.pidsMax(),
            Resource.DISK, limits.diskBytes(),
            Resource.FILES, (long) limits.filesMax(),
            Resource.TIME, limits.timeMs(),
            Resource.LOG, (long) limits.logBytesMax()));
  }

  private static long stored(byte[] input) {
    return FilePackage.readInput(input).stored().values().stream()
        .mapToLong(StoredFile::bytes)
        .sum();
  }

  /** Reads amounts by their keys, and ignores those that only a later version knows. */
  public static Resources fromKeys(Map<String, Long> byKey) {
    Map<Resource, Long> known = new HashMap<>();
    for (Resource resource : Resource.values()) {
      Long amount = byKey.get(resource.key());
      if (amount != null) {
        known.put(resource, amount);
      }
    }
    return new Resources(known);
  }

  /** The amounts by {@link Resource#key}. */
  public SortedMap<String, Long> toKeys() {
    SortedMap<String, Long> byKey = new TreeMap<>();
    amounts.forEach((resource, amount) -> byKey.put(resource.key(), amount));
    return byKey;
  }

  public OptionalLong get(Resource resource) {
    Long amount = amounts.get(resource);
    return amount == null ? OptionalLong.empty() : OptionalLong.of(amount);
  }

  /** The amount as a limit, with the default for one that is not declared. */
  public long limit(Resource resource) {
    return get(resource).orElse(resource.defaultLimit());
  }

  public Resources with(Resource resource, long amount) {
    Map<Resource, Long> changed = new HashMap<>(amounts);
    changed.put(resource, amount);
    return new Resources(changed);
  }

  /** The same with 1 for each of these features that a provider must offer. */
  public Resources with(Set<ContainerFeature> features) {
    Map<Resource, Long> changed = new HashMap<>(amounts);
    features.stream()
        .filter(ContainerFeature::isOptIn)
        .forEach(feature -> changed.put(Resource.valueOf(feature.name()), 1L));
    return new Resources(changed);
  }

  /** The larger amount of each resource. */
  public Resources max(Resources other) {
    Map<Resource, Long> larger = new HashMap<>(amounts);
    other.amounts.forEach((resource, amount) -> larger.merge(resource, amount, Math::max));
    return new Resources(larger);
  }

  /** Whether these needs are within the limits. */
  public boolean fits(Resources limits) {
    return amounts.isEmpty() || exceeding(limits).isEmpty();
  }

  /** The resources of which these needs are above the limits. */
  public List<Resource> exceeding(Resources limits) {
    return Arrays.stream(Resource.values())
        .filter(resource -> get(resource).orElse(0) > limits.limit(resource))
        .toList();
  }
}
